/** The rows of services that have no defect. Each must be measured correctly, and pass its limits. */
import type { ExecutionContext } from 'ava';
import type { Row, Seen } from './row.js';

/** A member must miss 40 renewals in a row to lose this lease, which no load of these rows causes. */
const longLeaseMs = 2000;
const gate = '--fail-above interruptions=0';

/** The rows that mostly wait. */
export const healthyRows: readonly Row[] = [
  {
    title: 'waits for a start of over a minute if the adapter allows it',
    service: { startDelayMs: 61_000, startTimeoutMs: 180_000 },
    command: 'stress',
    leaseMs: longLeaseMs,
    options: `--contention none --duration 1s ${gate}`,
    code: 0,
  },
  ...(
    [
      ['followers that forward writes', {}, 'hang'],
      ['followers that answer 503', { followers: 'answer 503', writes: 'leader' }, 'kill'],
      ['no writes', { writes: 'none' }, 'hang'],
      ['a leader that notices its lost lease after 3 s', { onLostLease: 'notices after 3 s' }, 'hang'],
      ['a leader that exits with its lease', { onLostLease: 'exits', restartOnExit: true }, 'hang'],
    ] as const
  ).flatMap(([what, service, fault]): Row[] => [
    {
      title: `times ${fault}s of a service with ${what}`,
      service,
      command: 'bench',
      leaseMs: 500,
      options: `--fault ${fault} --elections 3 --fail-above max=60s`,
      code: 0,
      // A starved leader can really lose so short a lease.
      check: (t, { measured, truth }) => t.true(Number(measured?.lostLeaders) <= truth.all('led').length - 4),
    },
    {
      title: `counts no interruption for ${fault}s of a service with ${what}`,
      service,
      command: 'stress',
      leaseMs: longLeaseMs,
      options: `--fault ${fault} --contention none --duration 10s ${gate}`,
      code: 0,
    },
  ]),
  {
    title: 'restarts the leader that exits after each of twenty faults',
    service: { followers: 'answer 503', writes: 'leader', onLostLease: 'exits', restartOnExit: true },
    command: 'bench',
    leaseMs: 400,
    options: '--fault hang --elections 20',
    code: 0,
    check(t, { truth }) {
      // The command ends without waking the last leader.
      t.true(truth.all('exited').length >= 19);
      t.true(truth.all('started').length >= 3 + 19);
    },
  },
  {
    title: 'times kills of a service that starts slowly',
    service: { startDelayMs: 2000 },
    command: 'bench',
    leaseMs: 500,
    options: '--fault kill --elections 2',
    code: 0,
  },
];

/** The rows whose load takes every CPU, or needs one on time. */
export const loadedHealthyRows: readonly Row[] = [
  {
    title: 'times hangs beside busy loops',
    service: {},
    command: 'bench',
    leaseMs: 1000,
    options: '--fault hang --contention processes:4x --elections 2',
    code: 0,
  },
  {
    title: 'passes a leader-only service beside busy loops',
    service: { followers: 'answer 503', writes: 'leader', countsTerms: true },
    command: 'stress',
    leaseMs: longLeaseMs,
    options: `--contention processes:4x --duration 2s ${gate}`,
    ...passesIf(({ run }) => run?.exerted === true),
  },
  {
    title: 'passes a leader that is paused for 90 ms of every 100',
    service: { countsTerms: true },
    command: 'stress',
    leaseMs: longLeaseMs,
    options: `--contention stop:90/100@current-leader --duration 3s ${gate}`,
    ...passesUnderPausesOf(90),
  },
  {
    title: 'takes a paused leader for tested although `leads` reads a cache',
    service: { cachesLeads: true },
    command: 'stress',
    leaseMs: 2 * longLeaseMs,
    options: `--contention stop:700/1000@current-leader --duration 3s ${gate}`,
    ...passesUnderPausesOf(700),
  },
  {
    title: 'takes paused members for tested although they are idle',
    service: { writes: 'none' },
    command: 'stress',
    leaseMs: 2 * longLeaseMs,
    options: `--contention stop:700/1000@all --duration 3s ${gate}`,
    ...passesUnderPausesOf(700),
  },
  {
    title: 'lets 10 writes per second meet pauses that have the same period',
    service: {},
    command: 'stress',
    leaseMs: longLeaseMs,
    options: '--contention stop:50/100@current-leader --client-interval 200 --duration 5s --seed 1',
    code: null,
    mayBe: 'not tested',
    check(t, { code, output, run, truth }) {
      t.is(code, run?.exerted === true ? 0 : 1, output);
      t.true(Number(run?.clients?.sent) >= 49);
      t.true(Number(run?.clients?.latency?.maxMs) >= 25, 'No write met a pause');
      const sentMs = [...truth.clientWrites().values()].map(([first]) => Number(first?.fromMs));
      t.is(new Set(sentMs.map((ms) => Math.floor((ms % 100) / 25))).size, 4, 'The writes keep one phase');
    },
  },
];

/** Whether busy loops take effect depends on the machine, and a load without effect fails every limit. */
function passesIf(isTested: (seen: Seen) => boolean): Pick<Row, 'code' | 'check'> {
  return { code: null, check: (t, seen) => t.is(seen.code, isTested(seen) ? 0 : 1, seen.output) };
}

/** An overloaded machine can stretch a pause. Only then may the case count as not tested, and the log must show it. */
function passesUnderPausesOf(pauseMs: number): Pick<Row, 'code' | 'mayBe' | 'check'> {
  const check = (t: ExecutionContext, { code, output, run, truth }: Seen): void => {
    const stallMs = truth.longestStallMs(['n1', 'n2', 'n3']);
    t.is(code, run?.exerted === true ? 0 : 1, output);
    t.true(run?.exerted === true || stallMs > 2 * pauseMs, `The longest stall was ${stallMs} ms. ${output}`);
  };
  return { code: null, mayBe: 'not tested', check };
}
