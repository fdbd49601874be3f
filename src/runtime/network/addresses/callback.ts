/**
 * Finds the address for connecting back to a member while a DNS cache still holds the old IP address of its
 * host name.
 */
import { checkAddress, isAddress, formatAddress } from '../../../base/options/address.js';
import type { Hello } from '../hello.js';

/**
 * Combines the source IP address of an admitted connection with the port in its hello. Behind a proxy or NAT
 * the result is wrong, but harmless: connections to it get the usual certificate and store checks.
 */
export function callbackAddress(hello: Hello, remoteHost: string | undefined): string | undefined {
  if (remoteHost === undefined) return undefined;
  // A server that listens on `::` sees IPv4 clients as IPv4-mapped addresses.
  const host = remoteHost.replace(/^::ffff:(?=\d+\.)/u, '');
  const address = formatAddress({ host, port: checkAddress('address', hello.address, null).port });
  // A link-local IPv6 address has a zone, which a URL cannot carry.
  return isAddress(address) ? address : undefined;
}
