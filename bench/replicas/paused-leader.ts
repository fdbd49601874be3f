/**
 * Checks the timeout that `stress` names for a pause against real replicas. It suspends the leading process of three
 * replicas, and counts how often that ends its job: idle and with writes, with TLS and without. The named timeout allows
 * for a leader that resumes 50 ms late, so a job that ends after a longer delay is listed, but blamed on the machine.
 *
 *   node dist/bench/replicas/paused-leader.js [--suspensions N] [PAUSE_MS...]
 */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { sharedNowMs } from '../../src/base/time/clock.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { checkTarget, isSmoke, printHeader, size } from '../support/harness.js';
import { sendReport, serveCalls } from '../support/replica-child.js';
import { ReplicaGroup, type JobReport } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';

const ids = ['n1', 'n2', 'n3'];
const allowedDelayMs = 50;

interface Calls {
  /** Returns the number of this replica's writes that have committed. */
  written(): number;
}

interface Case {
  readonly pauseMs: number;
  readonly hasWrites: boolean;
  readonly hasTls: boolean;
}

if (process.argv[2] === 'replica') await serve(JSON.parse(process.argv[3] ?? ''), process.argv[4] === 'true');
else await measure();

/** Runs one replica in a child process. */
async function serve(options: ReplicaOptions, hasWrites: boolean): Promise<void> {
  const { Replica } = await import('../../src/replica/replica.js');
  const replica = await Replica.start(options);
  const leading = replica.lead(async ({ signal }) => {
    sendReport<JobReport>({ type: 'leads', atMs: sharedNowMs() });
    if (!signal.aborted) await once(signal, 'abort');
    sendReport<JobReport>({ type: 'ended', atMs: sharedNowMs() });
  });
  await replica.waitForLeader();
  let written = 0;
  serveCalls({ written: () => written } satisfies Calls);
  if (!hasWrites) return await leading;
  for (; ; written += 1) {
    await replica.propose(written);
    await setTimeout(100);
  }
}

async function measure(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { smoke: { type: 'boolean' }, suspensions: { type: 'string' } },
    allowPositionals: true,
  });
  const suspensions = Number(values.suspensions ?? size(25, 1));
  const usualMs = isSmoke ? [400] : [400, 1_000, 2_000, 6_000];
  const pausesMs = positionals.length > 0 ? positionals.map(Number) : usualMs;
  printHeader(
    `Jobs of three replicas that ${suspensions} suspensions of the leader end, at the named timeout`,
  );
  let ended = 0;
  const measureInTurn = async (turnsMs: readonly number[]): Promise<void> => {
    for (const pauseMs of turnsMs) {
      const cases = [false, true].flatMap((hasWrites) =>
        [false, true].map((hasTls) => ({ pauseMs, hasWrites, hasTls })),
      );
      for (const count of await Promise.all(cases.map((each) => countEndedJobs(each, suspensions))))
        ended += count;
    }
  };
  // The last pause takes as long as all others together.
  await Promise.all([measureInTurn(pausesMs.slice(0, -1)), measureInTurn(pausesMs.slice(-1))]);
  checkTarget('ended jobs whose leader resumed in time', ended, '≤', 0, '');
}

/** Prints the result of a case. Returns the number of jobs that ended although their leader resumed in time. */
async function countEndedJobs(measured: Case, suspensions: number): Promise<number> {
  const { resolveClusterOptions } = await import('../../src/base/options/cluster-options.js');
  const { timeoutFor } = await import('../../src/lab/result/cases/timeout-margin.js');
  const { pauseMs, hasWrites, hasTls } = measured;
  const timeoutMs = timeoutFor({ pauseMs }, (electionTimeoutMs) =>
    resolveClusterOptions({ electionTimeoutMs }),
  );
  if (timeoutMs === null) throw new Error(`No timeout outlasts a pause of ${pauseMs} ms`);
  const { heartbeatMs } = resolveClusterOptions({ electionTimeoutMs: timeoutMs });
  await using group = await startGroup(measured, timeoutMs);
  await group.firstJob();
  // The replicas warm up a second after their start.
  await setTimeout(size(5000, 0));
  const jobs = { ended: 0, isRunning: true };
  for (const id of ids)
    group.process(id).onReport(({ type }) => {
      jobs.isRunning = type === 'leads';
      if (type === 'ended') jobs.ended += 1;
    });
  /** For each job that ended, how late its leader resumed. */
  const delaysMs: number[] = [];
  for (let suspension = 0; suspension < suspensions; suspension += 1) {
    if (!jobs.isRunning) await group.nextJob();
    const endedBefore = jobs.ended;
    const leader = group.process(group.leader);
    const dueMs = sharedNowMs() + pauseMs;
    leader.signal('SIGSTOP');
    await setTimeout(pauseMs);
    leader.signal('SIGCONT');
    await leader.call('written');
    const delayMs = Math.round(sharedNowMs() - dueMs);
    // The next suspension begins at another point between two heartbeats.
    await setTimeout(1_000 + heartbeatMs * ((suspension * 0.618) % 1));
    if (jobs.ended > endedBefore) delaysMs.push(delayMs);
  }
  const written = await Promise.all(ids.map((id) => group.process(id).call('written')));
  const load = hasWrites ? `${written.reduce((sum, count) => sum + count)} writes` : 'idle';
  const delays = delaysMs.length > 0 ? `, resumed ${delaysMs.join(', ')} ms late` : '';
  console.log(
    `pause ${pauseMs} ms, timeout ${timeoutMs} ms, ${hasTls ? 'TLS' : 'no TLS'}, ${load}: ${delaysMs.length}${delays}`,
  );
  return delaysMs.filter((delayMs) => delayMs <= allowedDelayMs).length;
}

async function startGroup(
  { hasWrites, hasTls }: Case,
  electionTimeoutMs: number,
): Promise<ReplicaGroup<Calls>> {
  const { makeAuthority, makeCredentials } = await import('../../src/runtime/network/tls/certificates.js');
  const authority = await makeAuthority('bench', 365);
  const credentials = await Promise.all(
    ids.map((id) => makeCredentials(authority, { group: 'bench', id, days: 365 })),
  );
  return await ReplicaGroup.start<Calls>(ids, (options) => {
    const tls = hasTls ? credentials[ids.indexOf(options.id)] : null;
    const json = JSON.stringify({ ...options, electionTimeoutMs, tls });
    return new ForkedReplica(import.meta.url, ['replica', json, String(hasWrites)]);
  });
}
