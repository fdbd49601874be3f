/**
 * The section "Backups" of docs/replicas/operating.md. It makes only those old copies that the page says are
 * detected.
 */
import { cp } from 'node:fs/promises';
import { findIdentity } from '../../src/runtime/data-dir/identity.js';
import { addressesOf } from './group.js';
import type { Host } from './host.js';
import { growTo, join, leave, pickMember, replaceDisk } from './members.js';
import type { Operator } from './operator.js';

/**
 * Starts a member from a backup that the others can tell from its newest folder, and follows one of the
 * remedies.
 */
export async function restoreBackup(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  const original = pickMember(operator);
  const copy = await backUp(operator, original);
  await growTo(operator, 2);
  await waitUntilRemembered(operator, original);
  await operator.stop(original);
  for (let starts = dice.pick([1, 1, 2]); starts > 0; starts -= 1) {
    await group.stop([copy], 'SIGTERM');
    operator.maybeFault();
    // A sole voter asks the others for one election timeout only. It leads if they are slower: a documented
    // limit.
    await group.start(copy, { electionTimeoutMs: 10_000 });
    await operator.expectWaiting(copy, 'old copy', /old copy.*Bring back the newest one; or check.*aside/u);
  }
  const remedy = group.members.length > 2 ? dice.pick(['newest', 'replace', 'addCopy']) : 'newest';
  if (remedy === 'addCopy') {
    await leave(operator, original);
    await operator.expectRejection(addressesOf([...group.members, copy]), dice.pick(group.members), /empt/iu);
  }
  await operator.stop(copy);
  if (remedy === 'newest') await operator.start(original);
  else if (remedy === 'replace') await replaceDisk(operator, original);
  else await join(operator, [await group.newHost(copy.id, copy.address)]);
}

/** Stops a member, copies its folder, and starts it again. Returns a host for the copy. */
export async function backUp(operator: Operator, host: Host): Promise<Host> {
  const copy = await operator.group.newHost(host.id, host.address);
  await operator.stop(host);
  operator.group.log(`copy ${host.name} to ${copy.name}`);
  await cp(host.folder, copy.folder, { recursive: true });
  copy.isOldCopy = true;
  copy.heldPosition = host.heldPosition;
  await operator.start(host);
  await operator.converge();
  return copy;
}

/** A copy is only found by members that have the later life of its store on their disks. */
function waitUntilRemembered({ group }: Operator, host: Host): Promise<void> {
  return group.until(`the others remember the newest life of ${host.name}`, async () => {
    const lives = findIdentity(host.folder)?.replica?.lives;
    const unaware = group.members.find((other) => {
      const sightings = findIdentity(other.folder)?.replica?.sightings ?? [];
      return (
        other !== host && !sightings.some((seen) => seen.store === host.store && seen.incarnation === lives)
      );
    });
    return unaware === undefined ? null : `${unaware.name} does not`;
  });
}
