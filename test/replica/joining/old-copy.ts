/** A backup from before a group grew. */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../../cluster/support.js';
import type { Processes } from '../processes.js';

/**
 * Founds a group with a as sole voter, adds b and c, and stops a. Resolves with a copy of the directory of a from
 * before the group grew.
 * @param others the options of b and c
 */
export async function growPastCopy(
  processes: Processes,
  others: Parameters<Processes['start']>[1] = {},
): Promise<string> {
  const copy = join(processes.path, 'copy');
  await processes.start('a', { members: processes.addressesOf(['a']) });
  await processes.leading();
  await processes.end('a');
  await cp(join(processes.path, 'a'), copy, { recursive: true });
  // Replica a asks b and c, which know of no later configuration, and becomes leader.
  await Promise.all([processes.start('a'), processes.start('b', others), processes.start('c', others)]);
  await processes.changeMembers('a', processes.ids);
  for (const id of ['b', 'c'])
    await eventually(async () => {
      const { node } = await processes.status(id);
      return node?.configuration.voters.length === 3 && node.configuration.oldVoters === null;
    });
  await processes.end('a');
  return copy;
}

/**
 * Starts replica a from the copy, then stops it. Resolves with the reason why it was excluded, or with `it took part`.
 */
export async function startWithCopy(processes: Processes, dataDir: string): Promise<string> {
  // The long timeout gives the peers enough time to respond.
  await processes.start('a', { dataDir, electionTimeoutMs: 20_000 });
  await eventually(async () => !/asks whether/u.test((await processes.status('a')).waitsFor ?? ''));
  const { waitsFor, node } = await processes.status('a');
  await processes.end('a');
  return node === null && waitsFor !== null ? waitsFor : 'it took part';
}
