/** Warns when `members` mixes loopback and external addresses. */
import { warn } from '../base/warn.js';
import { isLoopback, type Address } from '../base/options/address.js';

/**
 * Emits a process warning. The mix is allowed, because all replicas may run on one machine or be reached
 * through tunnels.
 */
export function warnOfLoopback(members: ReadonlyMap<string, Address>): void {
  const local = [...members].filter(([, address]) => isLoopback(address)).map(([id]) => id);
  if (local.length === 0 || local.length === members.size) return;
  warn(
    `\`members\` mixes loopback addresses (${local.join(', ')}) with external ones. Other machines cannot connect to a loopback address. ` +
      'Give each replica the address at which the others reach it, and use `listen` if it binds to a different one',
  );
}
