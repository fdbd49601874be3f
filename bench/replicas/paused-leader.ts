/**
 * Checks the timeout that `stress` names for a pause against real replicas. It suspends the leading process of three idle
 * replicas, and counts how often that ends its job. The same pause also meets timeouts of which it is 0.7 and 0.85.
 *
 *   node dist/bench/replicas/paused-leader.js [PAUSE_MS] [SUSPENSIONS]
 */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { sharedNowMs } from '../../src/base/time/clock.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { checkTarget, printHeader, size } from '../support/harness.js';
import { sendReport, serveCalls } from '../support/replica-child.js';
import { ReplicaGroup, type JobReport } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';

const ids = ['n1', 'n2', 'n3'];

if (process.argv[2] === 'replica') await serve(JSON.parse(process.argv[3] ?? ''));
else await measure();

/** Runs one replica in a child process. */
async function serve(options: ReplicaOptions): Promise<void> {
  const { Replica } = await import('../../src/replica/replica.js');
  const replica = await Replica.start(options);
  const leading = replica.lead(async ({ signal }) => {
    sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
    if (!signal.aborted) await once(signal, 'abort');
    sendReport<JobReport>({ type: 'ended', atMs: sharedNowMs() });
  });
  await replica.waitForLeader();
  serveCalls({});
  await leading;
}

async function measure(): Promise<void> {
  const { resolveClusterOptions } = await import('../../src/base/options/cluster-options.js');
  const { withTimeoutFor } = await import('../../src/lab/result/margin.js');
  const numbers = process.argv.slice(2).map(Number).filter(Number.isInteger);
  const [pauseMs = 400, suspensions = size(50, 1)] = numbers;
  const namedMs = Number(withTimeoutFor(pauseMs, resolveClusterOptions())?.electionTimeoutMs);
  printHeader(
    `Jobs of three idle replicas that ${suspensions} suspensions of the leader for ${pauseMs} ms end`,
  );
  const timeoutsMs = [namedMs, Math.round(pauseMs / 0.7), Math.round(pauseMs / 0.85)];
  const counts = await Promise.all(timeoutsMs.map((ms) => countEndedJobs(ms, pauseMs, suspensions)));
  for (const [at, timeoutMs] of timeoutsMs.entries())
    console.log(
      `timeout ${timeoutMs} ms, of which the pause is ${(pauseMs / timeoutMs).toFixed(2)}: ${counts[at]}`,
    );
  checkTarget(`ended jobs at the named timeout of ${namedMs} ms`, Number(counts[0]), '≤', 0, '');
}

async function countEndedJobs(
  electionTimeoutMs: number,
  pauseMs: number,
  suspensions: number,
): Promise<number> {
  await using group = await ReplicaGroup.start<object>(ids, (options) => {
    return new ForkedReplica(import.meta.url, ['replica', JSON.stringify({ ...options, electionTimeoutMs })]);
  });
  await group.firstJob();
  // The replicas warm up a second after their start.
  await setTimeout(size(5000, 0));
  let hasEnded = false;
  for (const id of ids) group.process(id).onReport(({ type }) => (hasEnded ||= type === 'ended'));
  let count = 0;
  for (let suspension = 0; suspension < suspensions; suspension += 1) {
    hasEnded = false;
    const leader = group.process(group.leader);
    leader.signal('SIGSTOP');
    await setTimeout(pauseMs);
    leader.signal('SIGCONT');
    // The next suspension begins at another point between two heartbeats.
    await setTimeout(electionTimeoutMs * (2 + ((suspension * 0.618) % 1)));
    if (hasEnded) count += 1;
  }
  return count;
}
