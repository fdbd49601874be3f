/** Binds a server to its port. The port can be reserved before that server exists. */
import { createServer, type AddressInfo, type Server } from 'node:net';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { formatAddress, type Address } from '../../base/options/address.js';

/** The errors of binding an IPv6 address if the kernel lacks IPv6, or has it disabled. */
const withoutIpv6: ReadonlySet<unknown> = new Set(['EAFNOSUPPORT', 'EPROTONOSUPPORT', 'EADDRNOTAVAIL']);

/** The IPv4 equivalents of the hosts that mean all interfaces or this machine. */
const ipv4Hosts: ReadonlyMap<string, string> = new Map([
  ['::', '0.0.0.0'],
  ['::1', '127.0.0.1'],
  ['localhost', '127.0.0.1'],
]);

/** The servers that hold this thread's reserved ports, by {@link keyOf}. */
const reserved = new Map<string, Server>();

/**
 * Starts listening and returns the port. Port 0 picks a free one. On a machine without IPv6, `::` and `::1`
 * fall back to their IPv4 equivalents.
 *
 * @param option The option that the address came from, for the error message.
 * @throws {ElectorateError} `startFailed` if the address cannot be bound.
 */
export async function listen(server: Server, address: Address, option: string): Promise<number> {
  const key = keyOf(address, option);
  const holder = reserved.get(key);
  reserved.delete(key);
  return await open(server, address, option, holder);
}

/**
 * Holds a port until this thread calls {@link listen} with the same arguments, which takes over the socket.
 * Disposing of the result before that call frees the port.
 *
 * @throws {ElectorateError} `startFailed` if the address cannot be bound.
 */
export async function reservePort(address: Address, option: string): Promise<Disposable> {
  const key = keyOf(address, option);
  const holder = createServer((socket) => socket.destroy());
  await open(holder, address, option);
  reserved.set(key, holder);
  return {
    [Symbol.dispose]() {
      if (reserved.delete(key)) holder.close();
    },
  };
}

function keyOf(address: Address, option: string): string {
  return `${option} ${formatAddress(address)}`;
}

async function open(server: Server, address: Address, option: string, holder?: Server): Promise<number> {
  let error = await bind(server, holder ?? address);
  const ipv4Host = ipv4Hosts.get(address.host);
  if (ipv4Host !== undefined && withoutIpv6.has(error?.code))
    error = await bind(server, { host: ipv4Host, port: address.port });
  if (error === null) return (server.address() as AddressInfo).port;
  const remedy = withoutIpv6.has(error.code)
    ? `this machine has no such address, so set \`${option}\` to one that it has`
    : `check whether another process uses the port, or set \`${option}\``;
  const why = `Cannot listen on ${formatAddress(address)} (${messageOf(error)}): ${remedy}`;
  throw new ElectorateError('startFailed', why, { details: { ...address }, cause: error });
}

/** Resolves with null once the server is listening, or with the system's error. */
function bind(server: Server, to: Address | Server): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    // Keep this listener after the start, because the server also emits `error` when it cannot accept a
    // connection.
    server.on('error', resolve);
    server.listen(to, () => resolve(null));
  });
}
