/** Validates the addresses in the options of a replica. */
import { checkAddress, formatAddress, isLoopback, overlap, type Address } from '../base/options/address.js';
import { resolveMembers } from '../base/options/members.js';
import { refuseOption } from '../base/options/option-table.js';
import { warn } from '../base/warn.js';

/**
 * Validates `members` and returns the parsed address of each member.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function checkMemberAddresses(members: unknown, hasTls: boolean): ReadonlyMap<string, Address> {
  if (
    typeof members !== 'object' ||
    members === null ||
    Array.isArray(members) ||
    Object.keys(members).length === 0
  )
    return refuseOption(
      'members',
      members,
      "to be an object that maps each replica id to its address, e.g. { a: 'a.internal:7400' }",
    );
  const { voters } = resolveMembers({ voters: Object.keys(members), learners: [] }, 'members');
  const entries = Object.entries(members);
  const twice = entries.find(([, address], at) => entries.findIndex(([, other]) => other === address) !== at);
  if (twice !== undefined)
    refuseOption(`members.${twice[0]}`, twice[1], 'to differ from the address of every other member');
  return new Map(
    voters.map((id, at) => {
      const text = entries[at]?.[1];
      const address = checkAddress(`members.${id}`, text, elsewhere(hasTls));
      if (address.port === 0 && voters.length > 1)
        refuseOption(
          `members.${id}`,
          text,
          'to have a port other than 0, so that the other members can connect',
        );
      return [id, address];
    }),
  );
}

/**
 * Warns when `members` mixes loopback and external addresses. The mix is allowed, because all replicas may run on
 * one machine or be reached through tunnels.
 */
export function warnOfLoopback(members: ReadonlyMap<string, Address>): void {
  const local = [...members].filter(([, address]) => isLoopback(address)).map(([id]) => id);
  if (local.length === 0 || local.length === members.size) return;
  warn(
    `\`members\` mixes loopback addresses (${local.join(', ')}) with external ones. Other machines cannot connect to a loopback address. ` +
      'Give each replica the address at which the others reach it, and use `listen` if it binds to a different one',
  );
}

/**
 * Returns the address to bind to. Without `listen`, that is all interfaces unless the replica's own address is local,
 * because a host name may resolve to an IP address that this machine does not own.
 */
export function checkListen(listen: string | null, own: Address, hasTls: boolean): Address {
  if (listen !== null) return checkAddress('listen', listen, elsewhere(hasTls));
  return isLoopback(own) ? own : { host: '::', port: own.port };
}

/** @param taken The addresses of this machine at which this replica or another member listens for peers. */
export function checkMonitorAt(text: string, taken: readonly Address[]): Address {
  const address = checkAddress('monitorAt', text, null);
  const other = taken.find((each) => overlap(address, each));
  if (other === undefined) return address;
  return refuseOption(
    'monitorAt',
    text,
    `to have a port of its own, but ${formatAddress(other)} is for peers`,
  );
}

function elsewhere(hasTls: boolean): string | null {
  return hasTls ? null : '`tls` to be set: without it, any host could vote';
}
