/**
 * A deterministic state machine never halts, whatever happens to its cluster. `PROPERTY_SEED` selects other histories,
 * and `PROPERTY_TIMES` more of them.
 */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { createRandom, drawUint32 } from '../../../src/raft/random.js';
import { Outcomes } from '../../../src/runtime/machine/outcomes.js';
import { kinds } from '../../state-machines/varied.js';
import { seeded } from '../../support/seeded.js';
import { fakeRealLimits } from '../fake-limits.js';

const stateMachine = new URL('../../state-machines/varied.js', import.meta.url);

/** Runs writes between random faults, and counts the events of each type. */
async function runHistory(seed: number, counts: Map<string, number>): Promise<void> {
  const random = createRandom(seed);
  const pick = <T>(list: readonly T[]): T => list[drawUint32(random) % list.length] as T;
  await using cluster = await Cluster.start(
    { engine: 'simulation', seed, stateMachine, nodes: 3, snapshotAfter: pick([2, 5, 100]), audit: false },
    { onEvent: ({ type }) => void counts.set(type, (counts.get(type) ?? 0) + 1) },
  );
  const write = (): Promise<unknown> => Promise.allSettled([1, 2, 3].map(() => cluster.propose(pick(kinds))));
  await write();
  for (let round = 0; round < 2; round += 1) {
    const id = pick(cluster.nodeIds);
    // These writes are in flight during the fault, so that some are retried and come from the session's cache.
    const pending = write();
    await cluster.sleep(pick([0, 1, 2]));
    const isCrash = pick([true, false]);
    const fault = isCrash ? await cluster.crash(id) : await cluster.isolate(id);
    await Promise.all([pending, write()]);
    await cluster.heal(fault);
  }
  await cluster.settle();
  await write();
  // A follower learns of the commit, asks for a checksum and receives it, each with another heartbeat.
  await cluster.sleep(3 * cluster.options.heartbeatMs);
}

test.serial(
  'a deterministic state machine never halts through crashes, partitions and snapshots',
  async (t) => {
    const { seed, numRuns } = seeded(400);
    fakeRealLimits(t);
    const counts = new Map<string, number>();
    let checksums = 0;
    const compare = Reflect.get(Outcomes.prototype, 'compare');
    t.teardown(() => void (Outcomes.prototype.compare = compare));
    Outcomes.prototype.compare = function (message) {
      if (message.type === 'appendEntries' && message.outcomes?.told) checksums += 1;
      return compare.call(this, message);
    };
    for (let run = 0; run < numRuns; run += 1) {
      await runHistory(seed + run, counts);
      if (counts.has('outcomesDiffer') || counts.has('machineHalted')) return t.fail(`seed ${seed + run}`);
    }
    const { snapshotInstalled = 0, restarted = 0, elected = 0 } = Object.fromEntries(counts);
    t.log({ histories: numRuns, checksums, snapshotInstalled, restarted, elected });
    t.true(checksums > 2 * numRuns && snapshotInstalled > 0 && restarted > 0 && elected > numRuns);
  },
);
