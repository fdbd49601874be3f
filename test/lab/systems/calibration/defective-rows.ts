/** The rows of services and adapters with a known defect. The command must name it, and no gate may pass it. */
import type { ExecutionContext } from 'ava';
import { electorate } from '../../../cli/electorate.js';
import { exitCodeOf } from '../run-command.js';
import type { Row, Seen } from './row.js';

const gate = '--fail-above interruptions=0';

/** The rows that mostly wait. */
export const defectiveRows: readonly Row[] = [
  ...['--elections 2', '--elections 2 --contention none'].flatMap((options): Row[] => [
    {
      title: `counts a second leader that resigns and wins again, with ${options}`,
      service: { secondLeader: 'resigns' },
      command: 'bench',
      leaseMs: 1000,
      options: `--fault hang ${options}`,
      code: 0,
      check: (t, { measured }) => t.is(measured?.lostLeaders, 1),
    },
    {
      title: `keeps the exception of a second leader that is restarted, with ${options}`,
      service: { secondLeader: 'crashes', restartOnExit: true },
      command: 'bench',
      leaseMs: 1000,
      options,
      code: 0,
      says: [/exited with code 1 in run 1\. Its last output: .*the database is locked/u],
      check: (t, { measured }) =>
        t.like(measured, { lostLeaders: 1, exits: { count: 1, last: [{ code: 1, afterFault: false }] } }),
    },
  ]),
  {
    title: 'fails a leader that never notices its lost lease',
    service: { onLostLease: 'never notices' },
    command: 'bench',
    leaseMs: 500,
    options: '--fault hang --elections 3 --fail-above max=60s',
    code: 1,
    says: [/claimed to lead/u],
    mayBe: 'several leaders',
    async check(t, seen) {
      t.regex(seen.measured?.failure?.message ?? '', /claimed to lead/u);
      await failsComparison(t, seen);
    },
  },
  ...(
    [
      ['stress', 'after a hang', {}, `--fault hang --contention none --duration 6s ${gate}`],
      ['stress', 'without writes', { writes: 'none' }, '--fault hang --contention none --duration 6s'],
      ['stress', 'after a long pause', {}, '--contention stop:3000/5000@leader --duration 5s'],
      ['bench', 'under load', {}, '--fault hang --contention processes:1 --elections 3'],
    ] as const
  ).map(([command, when, service, options]): Row => ({
    title: `reports two lasting leaders ${when}`,
    service: { ...service, onLostLease: 'never notices' },
    command,
    leaseMs: 500,
    options,
    code: 1,
    says: [command === 'stress' ? /Several leaders/u : /had several leaders/u],
    mayBe: 'several leaders',
    check: showsSeveralLeaders,
  })),
  ...(
    [
      ['that it polls', {}],
      ['that the adapter counts', { countsTerms: true }],
      ['that ends in an exit, once', { onLostLease: 'exits', restartOnExit: true }],
    ] as const
  ).map(([which, service]): Row => ({
    title: `counts an interruption ${which}`,
    service,
    command: 'stress',
    leaseMs: 500,
    options: `--contention stop:3000/4000@leader --duration 6s ${gate}`,
    code: 1,
    says: [/exceeds the limit/u],
    check: (t, { run }) => t.true(Number(run?.system?.interruptions?.count) >= 1),
  })),
  {
    title: 'does not pass a service whose pauses hit only the client of an engine',
    service: { hasEngine: true },
    command: 'stress',
    leaseMs: 1000,
    options: `--contention stop:1800/2000@current-leader --duration 4s ${gate}`,
    code: 1,
    mayBe: 'not tested',
    check: isNotTested,
  },
  {
    title: 'does not pass a service whose hang hits only the client of an engine',
    service: { hasEngine: true },
    command: 'stress',
    leaseMs: 1000,
    options: `--fault hang --contention none --duration 6s ${gate}`,
    code: 1,
    isUnmeasurable: true,
    check: isNotTested,
  },
  {
    title: 'does not pass a service whose hang hits only the client of an engine',
    service: { hasEngine: true },
    command: 'bench',
    leaseMs: 1000,
    options: '--fault hang --elections 1 --fail-above max=60s',
    code: 1,
    says: [/docker/iu],
    isUnmeasurable: true,
  },
  {
    title: 'counts the replies with HTTP 500 as one error, whatever the number of each write',
    service: { followers: 'answer 500 to every other write' },
    command: 'stress',
    leaseMs: 2000,
    options: '--contention none --duration 3s',
    code: 0,
    check(t, { run, truth }) {
      const writes = truth.clientWrites();
      const refused = truth.all('refused').filter(({ write, status }) => status === 500 && writes.has(write));
      t.is(run?.clients?.commonestError?.count, refused.length);
    },
  },
  ...(['bench', 'stress'] as const).flatMap(failuresOf),
];

/** The rows in which the adapter blocks the command's thread. */
export const costlyRows: readonly Row[] = (['at once', 'after an await'] as const).map((costlyWrite) => ({
  title: `names its own lateness if each write blocks ${costlyWrite}`,
  service: { costlyWrite },
  command: 'stress',
  leaseMs: 2000,
  options: '--contention stop:90/100@current-leader --duration 3s',
  code: null,
  says: [/a client that fell behind/u],
  mayBe: 'not tested',
  check(t, { code, json, run, truth }) {
    t.is(code, exitCodeOf(json));
    // The first write was due before it was sent, and one more was due every 10 ms.
    const sentMs = [...truth.clientWrites().values()].map(([first]) => Number(first?.fromMs));
    const lateMs = Number(sentMs.at(-2)) - Number(sentMs[0]) - 10 * (sentMs.length - 1);
    t.true(Number(run?.clients?.lateness?.maxMs) >= lateMs, `The last write was ${lateMs} ms late or more`);
    // What also stalled the followers was the machine, and not the load.
    const leader = truth.all('led')[0]?.id as string;
    const followers = ['n1', 'n2', 'n3'].filter((id) => id !== leader);
    const pauseMs = truth.longestStallMs([leader]) - truth.longestStallMs(followers);
    t.true(pauseMs < 1000 || run?.exerted === false, `A pause of 90 ms lasted ${pauseMs} ms`);
  },
}));

/** Returns the rows in which a command cannot measure, and must say why. */
function failuresOf(command: Row['command']): Row[] {
  const typo = /the adapter has a typo/u;
  const failures: readonly (readonly [string, Row['service'], ...RegExp[]])[] = [
    [
      'followers refuse writes',
      { followers: 'answer 503', startTimeoutMs: 20_000 },
      // The note after 10 s shows the reply, and the error repeats it.
      /HTTP 503 "not the leader".* error: .*HTTP 503 "not the leader"/u,
      /writes: 'leader'/u,
      /'none'/u,
    ],
    ['a leader exits', { onLostLease: 'exits' }, /exited unexpectedly with 1/u, /lost its lease/u],
    ['a member crashes', { atStart: 'crashes' }, /the database is locked at openDatabase/u, /n\d\.log/u],
    ['a member daemonizes', { atStart: 'daemonizes' }, /foreground/u, /daemon/u],
    [
      'the start takes too long',
      { startDelayMs: 600_000, startTimeoutMs: 3000 },
      /within 3 s|after 3000 ms/u,
    ],
    ['the adapter throws in start()', { adapterBug: 'throws in start' }, typo, /at failInAdapter/u],
    ['the adapter has an uncaught error', { adapterBug: 'uncaught error' }, typo, /failInAdapter/u],
    ['the adapter has an unhandled rejection', { adapterBug: 'unhandled rejection' }, typo, /failInAdapter/u],
  ];
  return failures.map(([why, service, ...says]) => ({
    title: `fails with the cause if ${why}`,
    service,
    command,
    leaseMs: 500,
    options: `--fault hang ${command === 'bench' ? '--elections 3' : '--contention none --duration 60s'}`,
    code: 1,
    says,
    isUnmeasurable: true,
  }));
}

async function showsSeveralLeaders(t: ExecutionContext, seen: Seen): Promise<void> {
  const { members = [], forMs = 0 } = seen.run?.system?.severalLeaders ?? {};
  const terms = seen.truth.all('led');
  t.true(members.length >= 2 && members.every((member) => terms.some(({ id }) => id === member)));
  // The overlap began with the second term, and no member was polled after the last entry.
  const maxMs = Number(seen.truth.all('polled').at(-1)?.atMs) - Number(terms[1]?.atMs);
  t.true(forMs >= 10_000 && forMs <= maxMs, `The claims overlapped for ${maxMs} ms at most, not ${forMs}`);
  await failsComparison(t, seen);
}

async function isNotTested(t: ExecutionContext, seen: Seen): Promise<void> {
  t.false(seen.run?.exerted);
  t.regex(seen.run?.system?.notTested ?? '', /docker/iu);
  await failsComparison(t, seen);
}

/** A single run fails a comparison anyway, so the report must also name the side that has the defect. */
async function failsComparison(t: ExecutionContext, { json }: Seen): Promise<void> {
  const { code, stdout, stderr } = await electorate(['compare', json, json, '--max-regression', '10']);
  t.is(code, 1, stdout + stderr);
  t.regex(stdout, /in\sthe\sfirst\sresult/u);
}
