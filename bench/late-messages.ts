/**
 * Searches for delays of single kinds of message with which a new, lagging or diverged follower does not catch up.
 * Whole clusters run in virtual time, so a seed repeats its case exactly.
 *
 * Each kind of message gets a constant or varying delay, and the follower has 40 election timeouts. Round trips take up
 * to 0.9 election timeouts, and those of heartbeats up to 0.75, because slower ones repeat elections.
 *
 * `late-messages.js [--seed FIRST] [--cases 2000] [--trace] [FOLDER]`. `--trace` prints the events, and FOLDER is
 * another built checkout to measure instead. The exit code is 1 if a case fails.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ElectorateError } from '../src/base/errors.js';
import type { Cluster } from '../src/cluster/cluster.js';
import { describeDelayCase, drawDelayCase, type DelayCase } from './support/delay-cases.js';
import { checkTarget, figure, ownBuild, printHeader } from './support/harness.js';
import { T } from './support/partial-cases.js';
import { readSearch } from './support/search.js';

const { folder = ownBuild, seeds, isSet } = await readSearch();
const entryPoint = pathToFileURL(resolve(folder, 'dist/src/index.js')).href;
const build = (await import(entryPoint)) as {
  Cluster: typeof Cluster;
  ElectorateError: typeof ElectorateError;
};

/** The limit of each call. A call may need an election and a dozen round trips of nearly T. */
const limit = { timeoutMs: 40 * T };
const snapshots = {
  stateMachine: new URL('./support/large-state-machine.js', import.meta.url),
  snapshotAfter: 8,
};
const stateBytes = 600_000;
const write = { set: 'key', to: 1 };

printHeader(`Late messages in ${seeds.length} cases from seed ${seeds[0]}`);
const timesMs: number[] = [];
for (const one of seeds.map(drawDelayCase)) {
  try {
    timesMs.push(await timeCatchUp(one));
  } catch (error) {
    if (!(error instanceof build.ElectorateError)) throw error;
    console.log(`  ${describeDelayCase(one)}\n    ${error.code}: ${error.message.split('\n')[0]}`);
    console.log(`    node dist/bench/late-messages.js --seed ${one.seed} --cases 1 --trace`);
    process.exitCode = 1;
  }
}
checkTarget('followers that do not catch up', seeds.length - timesMs.length, '≤', 0, `of ${seeds.length}`);
if (timesMs.length > 0) console.log(`The slowest catch-up took ${figure(Math.max(...timesMs))} ms.`);

/** Returns the time from the start of the delays until a write has committed and every running node has it. */
async function timeCatchUp(one: DelayCase): Promise<number> {
  await using cluster = await build.Cluster.start({
    engine: 'simulation',
    seed: one.seed,
    nodes: one.voters,
    electionTimeoutMs: T,
    maxAppendEntries: one.maxAppendEntries,
    ...(one.hasSnapshots && snapshots),
  });
  if (isSet('trace')) cluster.subscribe((event) => console.log(JSON.stringify(event)));
  const catchUp = await leaveFollowerBehind(cluster, one);
  for (const { kind, minMs, maxMs } of one.delays) {
    const delay = { type: 'uniform', minMs, maxMs } as const;
    await cluster.setLink('*', '*', { messages: kind, delay });
  }
  const startMs = cluster.now();
  await (one.isBusy ? writeDuring(cluster, catchUp()) : catchUp());
  await cluster.propose(write, limit);
  await cluster.settle(limit);
  return cluster.now() - startMs;
}

/** Commits writes without the follower, and returns the action that needs the follower to catch up. */
async function leaveFollowerBehind(cluster: Cluster, one: DelayCase): Promise<() => Promise<unknown>> {
  await cluster.propose({ grow: stateBytes });
  const { id: behind } = await cluster.settle();
  const cut = one.follower === 'new' ? null : await cluster.isolate(behind);
  // The isolated leader appends this write, but cannot commit it.
  if (one.follower === 'diverged') await Promise.allSettled([cluster.node(behind).propose(write)]);
  else if (cut !== null) await cluster.sleep(4 * T);
  for (let done = 0; done < one.missedWrites; done += 1) await cluster.propose(write);
  if (cut === null) return () => cluster.addNode(`n${one.voters + 1}`, limit);
  return async () => {
    // The next leader does not know the follower's log, and has no quorum without the follower.
    const { id: leader } = await cluster.waitForLeader();
    const others = cluster.nodeIds.filter((id) => id !== leader && id !== behind);
    for (const id of [leader, ...others].slice(0, Math.floor(one.voters / 2))) await cluster.crash(id);
    await cluster.heal(cut);
    return cluster.propose(write, limit);
  };
}

/** Starts five writes in each T until `action` settles, and rejects if the action or a write does. */
async function writeDuring(cluster: Cluster, action: Promise<unknown>): Promise<void> {
  const calls = [Promise.allSettled([action])];
  while ((await Promise.race([calls[0], cluster.sleep(T / 5)])) === undefined)
    calls.push(Promise.allSettled([cluster.propose(write, limit)]));
  for (const [result] of await Promise.all(calls)) if (result.status === 'rejected') throw result.reason;
}
