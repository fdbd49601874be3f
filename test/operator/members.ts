/**
 * The procedures of docs/replicas/operating.md, except for backups. Each begins with a group that has converged; the
 * round waits for that again.
 */
import { addressesOf } from './group.js';
import { History } from './history.js';
import type { Host } from './host.js';
import type { Operator } from './operator.js';
import { within } from './waiting.js';

export const ids: readonly string[] = ['a', 'b', 'c', 'd', 'e'];

/**
 * Forms a group from empty folders. If there is a group already, it is switched off and its addresses are
 * reused.
 */
export async function form(operator: Operator, size: number): Promise<void> {
  const { group, dice } = operator;
  const earlier = group.members;
  await operator.stop(...group.hosts);
  group.history = new History();
  group.lastLeader = null;
  group.alsoListed = [];
  operator.earlierLists.length = 0;
  const members: Host[] = [];
  for (const id of ids.slice(0, size))
    members.push(await group.newHost(id, earlier.find((host) => host.id === id)?.address));
  group.members = members;
  for (const host of dice.shuffle(members)) await operator.start(host);
}

export async function restart(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  const hosts = dice.chance(0.3) ? group.members : [pickMember(operator)];
  await operator.stop(...hosts);
  await operator.start(...hosts);
}

/** The call may be refused, or another member may be elected: the operator goes on either way. */
export async function transferLeadership(operator: Operator, successor?: Host): Promise<void> {
  const { group, dice } = operator;
  const caller = operator.errs('transfers leadership on any member', 0.2)
    ? dice.pick(group.members)
    : group.lastLeader;
  const to = successor?.id ?? dice.pick([null, ...group.members.map(({ id }) => id)]);
  operator.maybeFault();
  if (caller === null) return;
  group.log(`${caller.name}.transferLeadership(${to ?? ''})`);
  const error = (await within(3_000, caller.call('transferLeadership', to)))?.error;
  if (error !== undefined && error.code !== 'processEnded')
    operator.refused(`transferLeadership: ${error.code}`, error.message);
}

export async function add(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  if (group.members.length === ids.length) await removeAndStop(operator, pickMember(operator));
  const free = ids.filter((id) => !group.members.some((host) => host.id === id));
  const newcomers: Host[] = [];
  for (const id of free.slice(0, dice.chance(group.members.length < 3 ? 0.6 : 0.1) ? 2 : 1))
    newcomers.push(await group.newHost(id));
  await join(operator, newcomers);
}

/** Starts the hosts that are not running, and adds them. */
export async function join(operator: Operator, newcomers: readonly Host[]): Promise<void> {
  const { group, dice } = operator;
  const callers = group.members;
  const stopped = newcomers.filter((host) => !host.isStarted);
  group.members = [...callers, ...newcomers];
  const lone = group.members.filter((host) => host.isStarted && group.listingOnlyItself.has(host));
  if (lone.length > 0) {
    await operator.stop(...lone);
    await operator.start(...lone);
  }
  if (stopped.length > 0 && operator.errs('adds a member before starting it', 0.25))
    await operator.callOnce(dice.pick(callers), addressesOf(group.members), 300);
  await operator.start(...stopped);
  if (operator.errs('adds a member on that member', 0.15))
    await operator.callOnce(dice.pick(newcomers), addressesOf(group.members), 300);
  await operator.changeMembers(group.members, callers);
}

export async function remove(operator: Operator): Promise<void> {
  await growTo(operator, 2);
  const host = pickMember(operator);
  if (operator.errs('leaves a removed member running', 0.3)) await leave(operator, host);
  else await removeAndStop(operator, host);
}

/** Removes a member, and adds it again with its folder. The group may change in between. */
export async function addAgain(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  await growTo(operator, 2);
  const host = pickMember(operator);
  await (dice.chance(0.5) ? leave(operator, host) : removeAndStop(operator, host));
  if (dice.chance(0.3)) {
    await operator.converge();
    await (group.members.length > 1 ? replaceDisk(operator) : restart(operator));
  }
  await join(operator, [host]);
}

/** Moves one member or all of them, to new addresses or to each other's. */
export async function move(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  const hosts = dice.shuffle(group.members).slice(0, dice.pick([1, 1, 2, 2, ids.length]));
  const swaps = dice.chance(0.5) && hosts.length > 1;
  const logged = dice.pick(['before', 'after', 'never']);
  const addresses: string[] = [];
  for (const at of hosts.keys())
    addresses.push(swaps ? (hosts.at(at - 1)?.address ?? '') : await group.newAddress());
  for (const [at, host] of hosts.entries()) host.address = addresses[at] ?? '';
  if (logged === 'before') await operator.changeMembers(group.members, group.members);
  for (const batch of swaps || dice.chance(0.5) ? [hosts] : hosts.map((host) => [host])) {
    await operator.stop(...batch);
    await operator.start(...batch);
  }
  if (logged === 'after') await operator.changeMembers(group.members, group.members);
}

/**
 * Gives a member's name to an empty folder, at the same or a new address, with the old process stopped or
 * running.
 */
export async function replaceDisk(operator: Operator, chosen?: Host): Promise<void> {
  const { group, dice } = operator;
  const old = chosen ?? pickMember(operator);
  await growTo(operator, 2);
  const others = group.members.filter((host) => host !== old);
  // One of two members is no majority, so the old process has to take part in its own removal.
  const keepsRunning = old.isStarted && (dice.chance(0.6) || others.length === 1);
  const isSameAddress = dice.chance(keepsRunning ? 0.25 : 0.6);
  const fresh = await group.newHost(old.id, isSameAddress ? old.address : undefined);
  // A member that misses the whole replacement has to accept a leader whose store it has never heard of.
  const absent = dice
    .shuffle(others)
    .slice(0, dice.chance(0.6) && others.length >= (keepsRunning ? 3 : 4) ? 1 : 0);
  await operator.stop(...absent, ...(keepsRunning ? [] : [old]));
  if (dice.chance(0.7) && !(keepsRunning && isSameAddress)) {
    await operator.start(fresh);
    if (operator.errs('adds an emptied member without removing it', 0.3)) {
      await operator.callOnce(dice.pick(others), addressesOf([...others, fresh]), 3_000);
      await operator.expectWaiting(fresh, 'emptied disk', /`changeMembers`, after removing/u);
    }
  }
  await leave(operator, old);
  if (isSameAddress) await operator.stop(old);
  if (old.isStarted && operator.errs('adds a member on the replica that it replaces', 0.15))
    await operator.callOnce(old, addressesOf([...others, fresh]), 300);
  await join(operator, [fresh]);
  if (dice.chance(0.5)) await transferLeadership(operator, fresh);
  await operator.start(...absent);
  if (dice.chance(0.4)) await operator.stop(old);
}

/**
 * Replaces the disk of the member that once was the whole group. Its successor reads that old configuration.
 */
export async function replaceFounder(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  if (group.members.length > 1) {
    await form(operator, 1);
    await operator.converge();
  }
  const founder = dice.pick(group.members);
  // The log has to be long enough for a fault to hit the successor while it catches up.
  const padding = 'x'.repeat(20_000);
  await Promise.all(Array.from({ length: 150 }, () => founder.call('write', { padding })));
  await growTo(operator, dice.pick([2, 3, 3]));
  const stallMs = dice.between(1_000, 4_000);
  const stallLeader = (host: Host): void => {
    if (host.id !== founder.id || host === founder || group.lastLeader === null) return;
    group.events.off('reconfigured', stallLeader);
    void operator.faults.stall(group.lastLeader, stallMs);
  };
  group.events.on('reconfigured', stallLeader);
  await replaceDisk(operator, founder);
  group.events.off('reconfigured', stallLeader);
}

/** Repeats a `changeMembers` call of an earlier procedure, as from a shell's history. */
export async function repeatOldChange(operator: Operator): Promise<void> {
  const { group, dice, earlierLists } = operator;
  if (earlierLists.length === 0) await add(operator);
  await operator.converge();
  operator.maybeFault();
  await operator.callOnce(dice.pick(group.members), dice.pick(earlierLists), 2_000);
}

export async function growTo(operator: Operator, size: number): Promise<void> {
  while (operator.group.members.length < size) {
    await add(operator);
    await operator.converge();
  }
}

/** The leader is chosen more often than the others. */
export function pickMember({ group, dice }: Operator): Host {
  const leaders = group.members.filter((host) => host === group.lastLeader);
  return dice.pick([...group.members, ...leaders]);
}

export async function removeAndStop(operator: Operator, host: Host): Promise<void> {
  // Without it the others must still be a majority of the group that includes it.
  const isSpare = operator.group.members.length > 2;
  if (isSpare && operator.errs('stops a member before removing it', 0.3)) await operator.stop(host);
  await leave(operator, host);
  await operator.converge();
  await operator.stop(host);
}

export async function leave(operator: Operator, host: Host): Promise<void> {
  const { group, dice } = operator;
  const callers = group.members.filter((member) => member.isStarted);
  if (dice.chance(0.5) && host.isStarted && host === group.lastLeader) await transferLeadership(operator);
  group.members = group.members.filter((member) => member !== host);
  if (dice.chance(0.5)) group.alsoListed = [host, ...group.alsoListed];
  await operator.changeMembers(group.members, callers);
}
