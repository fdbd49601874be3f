/** Real replica processes with T = 150 ms keep writing whenever a quorum can work. */
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import type { Fault } from '../child-programs/partial-faults.js';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';
import { placesIn } from './faulty-places.js';
import { Processes } from './processes.js';

const test = testRequiring('posix').serial;
const limitMs = 40_000;

for (const [service, options] of [
  ['with a lead callback', { shutdownMs: 0 }],
  ['without a lead callback', { onlyVotes: true }],
] as const) {
  for (const role of ['follower', 'leader']) {
    test(`one of 3 is killed and the ${role}'s disk takes 400 ms: writes go on ${service}`, async (t) => {
      await using folder = await temporaryFolder();
      await using group = await Processes.create(options, await placesIn(folder.path, 3));
      const leader = await start(group, group.ids, group.ids);
      const [killed = '', follower = ''] = group.ids.filter((id) => id !== leader);
      await group.kill(killed);
      const occurrences = inject(folder.path, role === 'leader' ? leader : follower, 'slow-disk');
      await checkWrites(t, group, follower, 8);
      t.true(occurrences() >= 4);
    });
  }

  test(`two preferred replicas of 5 lose the entries that they send: writes go on ${service}`, async (t) => {
    await using folder = await temporaryFolder();
    // The priorities make each of the two the other's first successor.
    await using group = await Processes.create(
      { ...options, priorities: { a: 1, b: 1 } },
      await placesIn(folder.path, 5),
    );
    await start(group, ['e'], ['a', 'b']);
    const faults = ['a', 'b'].map((id) => inject(folder.path, id, 'entries-lost'));
    await eventually(async () => faults.some((occurrences) => occurrences() > 0));
    await checkWrites(t, group, 'e', 20);
  });
}

/** Starts the replicas, and resolves with the leader once the `writers` write and one of `wanted` leads. */
async function start(
  group: Processes,
  writers: readonly string[],
  wanted: readonly string[],
): Promise<string> {
  await Promise.all(group.ids.map((id) => group.start(id, { counts: writers.includes(id) })));
  await Promise.all(writers.map((id) => group.writes(id)));
  let leader = '';
  await eventually(async () => wanted.includes((leader = (await group.status('a')).node?.leaderId ?? '')));
  return leader;
}

/** Begins a fault, and returns a function that counts its occurrences. */
function inject(path: string, id: string, fault: Fault): () => number {
  const file = join(path, id, fault);
  writeFileSync(file, '');
  return () => statSync(file).size;
}

/** Checks that a replica gets `count` more writes, that none is lost, and that leader leases do not overlap. */
async function checkWrites(t: ExecutionContext, group: Processes, id: string, count: number): Promise<void> {
  const { node: before } = await group.status(id);
  const beganMs = performance.now();
  let written = 0;
  await Promise.race([
    group.until((who, [word]) => who === id && word === 'acknowledged' && (written += 1) === count),
    sleep(limitMs, null, { ref: false }),
  ]);
  const terms = ((await group.status(id)).node?.term ?? 0) - (before?.term ?? 0);
  t.log(
    `${written} writes and ${terms} new terms in ${Math.round(performance.now() - beganMs)} ms; ${group.summary}`,
  );
  t.is(written, count);
  t.deepEqual(await group.wrongWrites(id), []);
  t.deepEqual(group.overlaps, []);
}
