/** Parses and formats network addresses: a host and a port, as in `db-1.internal:7400` or `[::1]:7400`. */
import { isIPv4 } from 'node:net';
import { refuseOption } from './option-table.js';

/** A parsed network address. */
export interface Address {
  /** A host name or an IP address, without brackets. */
  readonly host: string;
  /** The TCP port. */
  readonly port: number;
}

/**
 * Parses an option that holds an address.
 *
 * @param remoteRequirement The unmet requirement for a non-loopback address, quoted in the error. Null allows
 *   any address.
 * @throws ElectorateError `invalidOption`
 */
export function checkAddress(option: string, text: unknown, remoteRequirement: string | null): Address {
  const address = typeof text === 'string' ? parseAddress(text) : null;
  if (address === null)
    return refuseOption(
      option,
      text,
      "to be a host and a port up to 65535, e.g. 'a.internal:7400', '127.0.0.1:7400' or '[::1]:7400'",
    );
  if (remoteRequirement !== null && !isLoopback(address))
    return refuseOption(option, text, `to be on this machine (127.0.0.1), or ${remoteRequirement}`);
  return address;
}

export function formatAddress({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Whether the address is reachable only from this machine. */
export function isLoopback({ host }: Address): boolean {
  return host === 'localhost' || host === '::1' || /^127(?:\.\d{1,3}){3}$/u.test(host);
}

/** Whether a server at one address keeps another from listening at the other. With port 0, the system picks a free one. */
export function overlap(a: Address, b: Address): boolean {
  return a.port !== 0 && a.port === b.port && (includes(a.host, b.host) || includes(b.host, a.host));
}

/** `::` stands for every address of the machine, and `0.0.0.0` for those of IPv4. */
function includes(host: string, other: string): boolean {
  return host === other || host === '::' || (host === '0.0.0.0' && isIPv4(other));
}

/** Whether the value is a valid `host:port` string. */
export function isAddress(value: unknown): value is string {
  return typeof value === 'string' && parseAddress(value) !== null;
}

/** Returns null if the string is not a valid address. */
export function parseAddress(text: string): Address | null {
  const found = /^(?:\[(?<six>[\da-f:.]+)\]|(?<name>[\w.-]+)):(?<port>\d{1,5})$/iu.exec(text)?.groups;
  // The URL parser rejects numeric hosts that are not valid IP addresses.
  if (found === undefined || !URL.canParse(`ws://${text}`)) return null;
  const port = Number(found['port']);
  return port > 65_535 ? null : { host: found['six'] ?? found['name'] ?? '', port };
}
