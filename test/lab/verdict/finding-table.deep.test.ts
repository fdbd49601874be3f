/** Crosses every finding with every kind of run, and checks what each output makes of it. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { fixedDelay } from '../../../src/base/options/delay.js';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import { hasPassed } from '../../../src/lab/comparison/outcome.js';
import { caseDefaults } from '../../../src/lab/model/case-defaults.js';
import type { Cell } from '../../../src/lab/model/cell.js';
import { stressRunsOf } from '../../../src/lab/result/figures/completed-runs.js';
import { expectsIdleMachine } from '../../../src/lab/result/figures/machine-stalls.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { Run } from '../../../src/lab/result/format/run.js';
import { warningOfFailures } from '../../../src/lab/run/failure-warnings.js';
import { checkResult, judgeResult } from '../../../src/lab/verdict/check-result.js';
import { findingRules } from '../../../src/lab/verdict/finding-table.js';
import { caseFindings } from '../../../src/lab/verdict/findings.js';
import { holds as hasHeld, judgeCase } from '../../../src/lab/verdict/case-verdict.js';
import { awaitsWrites } from '../../../src/lab/verdict/unanswered.js';
import { isAlert } from '../../../src/report/findings/findings.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import type { TroubleClass } from '../../../src/runtime/supervision/event-classes.js';
import { clientsOf, needlessOf, throughputOf } from '../../report/fixture.js';
import { watchWarnings } from '../warnings.js';
import {
  kinds,
  leaderless,
  resultWith,
  withElections,
  withKeptLeader,
  withLoad,
  withRuns,
  withSystemRuns,
} from './kinds.js';

/**
 * One column per kind, in the order of `kinds`. An outcome has a letter for each effect: the Exit code is 1, no Limit
 * is met, a Comparison with the sound case fails, a script gets a Warning, the case is not Ranked, and the Stress test
 * confirms no timeout. `ok` is none of these. Any other word is a key of `impossible`.
 */
const outcomes = `
                      bench   simul.  writes  loaded  stress  fault   system: loaded  stress  fault   loaded simul.
unsafe                ELCWR   ELCWR   ELCWR   ELCWR   ELCWRS  ELCWRS  inside  inside  inside  inside  ELCWR
severalLeaders        runs    runs    runs    system  system  system  runs    ELCWR   ELCWRS  ELCWRS  runs
failed                ELCWR   ELCWR   ELCWR   ELCWR   ELCWRS  ELCWRS  ELCWR   ELCWR   ELCWRS  ELCWRS  ELCWR
neverElected          bench   bench   speed   bench   ELCWRS   ELCWRS   inside  inside  inside  inside  bench
skipped               runs    runs    runs    ELCW    ELCWS   ELCWS   runs    ELCW    ELCWS   ELCWS   runs
runFailed             runs    runs    runs    ELCWR   ELCWRS  ELCWRS  runs    ELCWR   ELCWRS  ELCWRS  runs
stoppedServing        runs    runs    runs    system  system  system  runs    ELCWR   ELCWRS  ELCWRS  runs
notTested             runs    runs    runs    LCWR    ELCWRS  ELCWRS  runs    LCWR    ELCWRS  ELCWRS  runs
keptLeader            LCR     LCR     LCR     LCR     faults  ELCRS   inside  inside  inside  inside  LCR
noLeader              ELC     ELC     faults  ELC     faults  ELCS    ELC     ELC     faults  ELCS    ELC
unelected             L       L       faults  L       faults  ES      L       L       faults  ES      L
noWrite               C       C       faults  C       faults  wait    C       C       faults  ECS     C
unstable              R       R       R       R       ERS     ERS     R       R       ERS     ERS     R
droppedTrials         ok      ok      faults  ok      faults  ok      ok      ok      faults  ok      ok
missedFault           runs    runs    runs    ELC     faults  ELCS    runs    ELC     faults  ELCS    runs
notMeasured           ELC     ELC     LC      ELC     ELCS    ELCS    ELC     ELC     ELCS    ELCS    ELC
partial               runs    runs    runs    ELCWR   ES      ES      runs    ELCWR   ES      ES      runs
suspended             ok      ok      ok      ok      ok      ok      ok      ok      ok      ok      ok
noEffect              runs    runs    runs    LC      ELCS    ELCS    runs    LC      ELCS    ELCS    LC
uncounted             runs    runs    runs    system  system  system  runs    count   ELCS    ELCS    runs
idleRun               runs    runs    runs    ok      ES      ES      runs    ok      ES      ES      LC
savedByClients        runs    runs    runs    bench   ELS     faulted runs    inside  inside  inside  runs
sharedPause           runs    runs    runs    ok      S       S       runs    ok      S       S       ok
commandQuota          runs    runs    runs    ok      S       S       runs    ok      S       S       runs
leftLeader            runs    runs    runs    ok      S       S       runs    ok      S       S       ok
followersOnly         runs    runs    runs    ok      S       S       runs    ok      S       S       ok
missedLongestPause    file    file    file    file    file    file    file    file    file    file    ok
unrecordedLoad        runs    runs    runs    ok      S       S       runs    newer   newer   newer   runs
endedEarly            ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC
noCases               ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC     ELC
noLatency             ELC     ELC     faults  ELC     faults  search  ELC     ELC     faults  search  ELC
adviceRefuted         EL      EL      advise  EL      EL      EL      advise  advise  advise  advise  EL
nodeFailed            ELC     ELC     ELC     ELC     ELCS    ELCS    inside  inside  inside  inside  ELC
nodeStuck             ELCW    ELCW    ELCW    ELCW    ELCWS   ELCWS   inside  inside  inside  inside  ELCW
diverged              ELC     ELC     ELC     ELC     ELCS    ELCS    inside  inside  inside  inside  ELC
halted                ELC     ELC     ELC     ELC     ELCS    ELCS    inside  inside  inside  inside  ELC
allRejected           LC      LC      LC      LC      ELCS    ELCS    inside  inside  inside  inside  LC
clusterStoppedServing runs    runs    runs    ELC     ELCS    ELCS    inside  inside  inside  inside  runs
snapshotFailed        ELC     ELC     ELC     ELC     ELCS    ELCS    inside  inside  inside  inside  ELC
mostWritesFailed      runs    runs    runs    L       ELS     ELS     runs    L       ELCS    ELCS    runs
noProgress            runs    runs    runs    faulted ELCS    faulted runs    faulted ELCS    faulted runs
failedWrites          runs    runs    runs    ok      ES      ES      runs    ok      ECS     ECS     runs
nodeTrouble           ok      ok      ok      ok      ok      ok      inside  inside  inside  inside  ok
rejectedWrites        ok      ok      ok      ok      ok      ok      inside  inside  inside  inside  ok
haltedAtPlaceholder   ok      ok      map     ok      ok      ok      inside  inside  inside  inside  ok
memberExited          system  system  system  system  system  system  ok      ok      ok      ok      system
interrupted           system  system  system  system  system  system  runs    ok      stress  stress  system
unstableRecovery      runs    runs    runs    bench   ES      ES      inside  inside  inside  inside  runs
unworkableTiming      L       L       faults  L       faults  ES      inside  inside  inside  inside  L
unusedQuota           runs    runs    runs    ok      S       S       runs    ok      S       S       runs
retriedWrites         runs    runs    runs    faulted ok      faulted runs    faulted ok      faulted runs
lateClient            runs    runs    runs    ok      ok      ok      runs    ok      ok      ok      runs
pausedRun             writes  writes  ok      writes  writes  writes  writes  writes  writes  writes  writes
drifted               ok      load    faults  load    load    load    inside  inside  inside  inside  load
adviceUnconfirmed     ok      ok      advise  ok      ok      ok      advise  advise  advise  advise  ok
mixedPlacement        ok      virtual map     ok      ok      ok      inside  inside  inside  inside  virtual
logsInMemory          L       virtual L       L       L       L       L       L       L       L       virtual
unequalFlushes        system  system  system  system  system  system  C       C       C       C       system
throttled             ok      ok      ok      ok      ok      ok      ok      ok      ok      ok      ok
stolenCpu             ok      ok      ok      ok      ok      ok      ok      ok      ok      ok      ok
busyMachine           ok      ok      ok      ok      ok      ok      ok      ok      ok      ok      ok
machineStalls         ok      load    faults  load    load    load    ok      load    load    load    load
`;

/** Why a finding cannot occur, and the test that the reason holds for a kind. */
const impossible: Record<string, readonly [reason: string, holds: (of: CellResult) => boolean]> = {
  runs: ['only a case with a contention in real time has runs', ({ runs }) => runs.length === 0],
  faults: ['the case times no faults', ({ elections }) => elections.length === 0],
  system: ['only a system is observed from outside', ({ cell }) => cell.system === undefined],
  inside: ['the terms and events of a system are not visible', ({ cell }) => cell.system !== undefined],
  newer: ['every release that loads a system records its loads', ({ cell }) => cell.system !== undefined],
  wait: ['the run does not wait for a write', (of) => !awaitsWrites(of)],
  count: ['a benchmark has no limit on interruptions', ({ cell }) => cell.runs === null],
  search: ['a stress test looks for loads that break a cluster', ({ cell }) => cell.runs !== null],
  map: ['a throughput case has the built-in map and no load', ({ cell }) => cell.writes !== null],
  writes: ['the case measures no throughput', ({ cell }) => cell.writes === null],
  stress: ['a stress test counts interruptions', ({ cell }) => cell.runs !== null],
  bench: ['a benchmark has no recovery and no default clients', ({ cell }) => cell.runs === null],
  speed: ['a throughput case is no stress test', ({ cell }) => cell.writes !== null],
  faulted: ['the fault explains it', ({ cell }) => cell.fault !== null],
  load: ['the case does not expect an idle machine', (of) => !expectsIdleMachine(of)],
  virtual: ['a simulation uses no thread and no disk', ({ cell }) => cell.engine === 'simulation'],
  file: [
    'only a simulation under a load replays a file',
    ({ cell }) => cell.engine !== 'simulation' || cell.contention === null,
  ],
  advise: ['advice has no such case', ({ cell }) => cell.system !== undefined || cell.writes !== null],
};

const reason = 'a planted reason';
const failed = (of: CellResult): CellResult => ({
  ...of,
  failure: { code: 'trialTimedOut', message: reason },
});
const withoutEffect = (of: CellResult, from: number): CellResult =>
  of.stability === undefined ? withRuns(of, { exerted: false }, from) : withLoad(of, { exerted: false });

const withCell = (of: CellResult, changes: Partial<Cell>): CellResult => ({
  ...of,
  cell: { ...of.cell, ...changes },
});
const withFileThatMissedLeader = (of: CellResult): CellResult => {
  const text = 'hog:pauses.csv@all';
  const file = { name: 'pauses.csv', digest: '0', count: 9, durationMs: 9000, longestMs: 90, meanMs: 20 };
  const pauseCounts = { all: 45, onLeader: 8, longestMs: 30 };
  return withLoad(withCell(of, { contention: text, pauseFiles: [file] }), { text, pauseCounts });
};
const withCommands = (of: CellResult): CellResult => withCell(of, { clientCommands: [1] });
const reporting =
  (kind: TroubleClass) =>
  (of: CellResult): CellResult => ({
    ...of,
    trouble: [{ type: 'planted', class: kind, node: 'n2', count: 1, message: reason }],
  });
const rejecting = (of: CellResult): CellResult => ({
  ...of,
  rejectedWrites: { count: 5, applied: 5, firstError: reason },
});
const onMachine =
  (changes: Partial<Result['machine']>) =>
  (of: CellResult): Result => ({ ...resultWith(of), machine: { ...resultWith(of).machine, ...changes } });
const withClients = (of: CellResult, changes: Partial<NonNullable<Run['clients']>>): CellResult =>
  withRuns(of, { clients: { ...clientsOf(5, 6), ...changes } });

/** How to plant each finding and, if it must be in every report, the words that show it. */
const defects: Record<string, readonly [plant: (of: CellResult) => CellResult | Result, words?: RegExp]> = {
  unsafe: [reporting('unsafe'), /^SAFETY VIOLATION.*planted/u],
  nodeFailed: [reporting('failure'), /planted/u],
  nodeStuck: [
    (of) => ({
      ...of,
      trouble: [{ type: 'nodeStuck', class: 'failure', node: 'n2', count: 1, message: reason }],
    }),
    /planted/u,
  ],
  diverged: [reporting('divergence'), /planted/u],
  halted: [(of) => reporting('halt')(withCommands(of)), /planted/u],
  haltedAtPlaceholder: [reporting('halt'), /planted.*`clientCommands`/u],
  nodeTrouble: [reporting('trouble'), /planted/u],
  snapshotFailed: [
    (of) => ({
      ...withCommands(of),
      trouble: [
        {
          type: 'snapshotFailed',
          class: 'trouble',
          source: 'stateMachine',
          node: 'n2',
          count: 1,
          message: reason,
        },
      ],
    }),
    /`snapshot` failed.*planted/u,
  ],
  neverElected: [
    (of) => failed({ ...withCell(of, { linkDelay: fixedDelay(5_000) }), runs: [], elections: [] }),
    /planted/u,
  ],
  mostWritesFailed: [(of) => withClients(of, { sent: 304, acknowledged: 49 }), /255 of 304 writes/u],
  noProgress: [
    (of) => withClients(withCell(of, { contention: 'stop:99/100@all' }), { longestWaitMs: 11_000 }),
    /no write was acknowledged for 11,?000 ms/u,
  ],
  failedWrites: [(of) => withClients(of, { sent: 300, acknowledged: 299 }), /2 of 600 writes/u],
  allRejected: [(of) => rejecting(withCommands(of)), /5 of 5 writes.*planted/u],
  rejectedWrites: [rejecting, /5 of 5 writes.*planted.*`clientCommands`/u],
  clusterStoppedServing: [(of) => withRuns(of, { stoppedServing: true }, 1), /Stopped serving/u],
  memberExited: [
    (of) => ({
      ...of,
      exits: {
        count: 1,
        last: [{ run: 1, member: 'n2', code: 7, signal: null, afterFault: false, output: '' }],
      },
    }),
    /n2 with code 7/u,
  ],
  interrupted: [
    (of) => withSystemRuns(of, { interruptions: { count: 1, exact: true } }),
    /at least 2 times/u,
  ],
  unstableRecovery: [
    (of) => ({ ...of, elections: [...of.elections, needlessOf('runQueue', { atMs: 30_000 })] }),
    /recovery after the load had 1/u,
  ],
  unworkableTiming: [
    (of) => withCell(withElections(of, leaderless, 5), { linkDelay: fixedDelay(500) }),
    /no stable leader/u,
  ],
  unusedQuota: [
    (of) => withRuns(withLoad(of, { isLimit: true }), { exerted: false }),
    /To use the quota up/u,
  ],
  retriedWrites: [
    (of) => withClients(of, { failedAttempts: 1, commonestError: { message: reason, count: 1 } }),
    /planted/u,
  ],
  lateClient: [
    (of) =>
      withClients(withCell(of, { contention: 'none' }), { lateness: { p50Ms: 50, p99Ms: 50, maxMs: 50 } }),
    /fell behind/u,
  ],
  pausedRun: [
    (of) => ({ ...of, throughput: of.throughput.with(0, { ...throughputOf(1000), longestStallMs: 900 }) }),
    /up to 900 ms/u,
  ],
  drifted: [
    (of) =>
      withElections(
        { ...of, elections: Array.from({ length: 10 }, () => of.elections).flat() },
        { phases: { detect: 100, lostRounds: 0, preVote: 1, vote: 1, establish: 2, ready: 0.5 } },
        30,
      ),
    /drifted/u,
  ],
  adviceUnconfirmed: [
    (of) => ({ ...resultWith(of), advice: { holds: true } as Result['advice'] }),
    /too few/u,
  ],
  mixedPlacement: [
    (of) =>
      resultWith(
        of,
        withCell(of, {
          contention: 'stop:9/100@n3',
          cluster: { ...of.cell.cluster, placement: 'processes' },
        }),
      ),
    /in processes under stop.*`cluster.placement`/u,
  ],
  logsInMemory: [onMachine({ fileSystem: { type: 'tmpfs', inMemory: true } }), /no flush reached a disk/u],
  // Its comparison fails because of the version, and not because of the finding.
  unequalFlushes: [
    (of) => ({
      ...onMachine({ platform: 'darwin arm64' })(
        withCell(of, { system: { name: 'etcd', about: '', askEveryMs: 5 } }),
      ),
      version: '0.1.0',
    }),
    /F_FULLFSYNC/u,
  ],
  throttled: [onMachine({ cpuQuota: { cpus: 1, throttled: 0.5 } }), /quota of 1 CPU throttled/u],
  stolenCpu: [onMachine({ stolen: 0.2 }), /hypervisor withheld 20 %/u],
  busyMachine: [onMachine({ busy: 0.9 }), /other programs used 90 %/u],
  machineStalls: [(of) => withElections(of, { lateMs: { host: 30 } }), /too busy.*6 of 6/u],
  severalLeaders: [
    (of) => withSystemRuns(of, { severalLeaders: { members: ['n1', 'n2'], forMs: 10_000 } }),
    /both claimed to lead/u,
  ],
  failed: [failed, /planted/u],
  skipped: [(of) => withRuns({ ...of, elections: [] }, { missing: { type: 'skipped', reason } }), /planted/u],
  runFailed: [(of) => withRuns(of, { missing: { type: 'failed', reason } }, 1), /planted/u],
  stoppedServing: [(of) => withSystemRuns(of, { stoppedServing: reason }), /planted/u],
  notTested: [
    (of) =>
      of.cell.system === undefined
        ? withLoad(of, { died: reason })
        : withSystemRuns(of, { notTested: reason }),
    /not tested.*planted/u,
  ],
  keptLeader: [withKeptLeader, /this design keeps a leader whose disk hangs/u],
  noLeader: [(of) => withElections(of, leaderless), /No leader was elected/u],
  unelected: [(of) => withElections(of, leaderless, 5), /After 1 of 6 injected faults/u],
  noWrite: [(of) => withElections(of, { outageMs: null }), /no write was acknowledged after [56] of 6/u],
  unstable: [withLostLeader, /unstable|false election|interruption|further|new term/u],
  droppedTrials: [(of) => ({ ...of, droppedTrials: 2 }), /before the fault in 2 of 8 trials/u],
  missedFault: [(of) => ({ ...of, elections: [] }), /No fault was injected|No election latency/u],
  notMeasured: [(of) => ({ ...of, elections: [], runs: [], throughput: [] }), /was not measured/u],
  partial: [(of) => (of.cell.runs === null ? failed(of) : { ...of, runs: of.runs.slice(0, 1) })],
  suspended: [(of) => ({ ...of, suspensionsMs: [20_000, 7000] }), /was suspended.*2 pauses.* 27\.0 s/u],
  noEffect: [(of) => withoutEffect(of, 0), /too light to slow the \w+\.|load had no effect/u],
  uncounted: [(of) => withSystemRuns(of, { interruptions: null })],
  idleRun: [(of) => withoutEffect(of, 1), /too light to slow the \w+ in 1 of 2|load had no effect/u],
  savedByClients: [
    (of) => {
      const contention = 'hog:130/500@current-leader';
      const paused = withCell(of, { contention, clients: caseDefaults.stressClients });
      return withLoad(paused, { text: contention });
    },
    /writes act as heartbeats/u,
  ],
  sharedPause: [(of) => withLoad(of, { pauses: 'together' })],
  commandQuota: [(of) => withRuns(of, { commandQuota: { cpus: 1, throttled: 0.5 } })],
  leftLeader: [(of) => withLoad(of, { nodes: ['n1'], othersLedMs: 500 }), /left the leader/u],
  followersOnly: [(of) => withLoad(of, { selector: 'follower' })],
  missedLongestPause: [withFileThatMissedLeader, /longest pause of pauses.csv hit no leader/u],
  unrecordedLoad: [(of) => withRuns(of, { loads: undefined }), /no record of which nodes/u],
  endedEarly: [(of) => ({ ...resultWith(of), complete: false }), /Ended early/u],
  noCases: [() => resultWith(), /Nothing was measured/u],
  noLatency: [(of) => withElections(of, leaderless), /No leader was elected/u],
  adviceRefuted: [(of) => ({ ...resultWith(of), advice: { holds: false } as Result['advice'] })],
};

const rows = outcomes.split('\n').map((line) => line.split(/ +/u));

for (const type of Object.keys(findingRules))
  test.serial(`the finding ${type} has its outcome in every kind of run`, async (t) => {
    const warnings = watchWarnings(t);
    const expected = rows.find(([name]) => name === type)?.slice(1) ?? [];
    const [plant, words] = defects[type] ?? t.fail(`Add ${type} to \`defects\` and \`outcomes\`.`);
    const found: string[] = [];
    for (const [at, [kind, sound]] of Object.entries(kinds).entries()) {
      const entry = expected[at] ?? t.fail(`Add the outcome for ${kind}.`);
      const [why, holds] = impossible[entry] ?? [];
      if (holds !== undefined) {
        t.true(holds(sound), `${kind}: ${why}`);
        found.push(entry);
        continue;
      }
      const planted = plant(sound);
      const result = 'cells' in planted ? planted : resultWith(planted);
      t.true(
        checkResult(result).findings.some((finding) => finding.type === type),
        kind,
      );
      if (words !== undefined) t.regex(sentencesOf(result), words, kind);
      for (const alert of reportOf(result).blocks.filter(isAlert)) {
        const text = renderText({ blocks: [alert] });
        t.true(text.split('\n').length <= 3, text);
      }
      found.push(await outcomeOf(result, sound, warnings));
    }
    t.is(found.join(' '), expected.join(' '));
  });

test.serial('a sound case of every kind has no finding, and fails nothing', async (t) => {
  const warnings = watchWarnings(t);
  for (const [kind, sound] of Object.entries(kinds)) {
    t.deepEqual(checkResult(resultWith(sound)).findings, [], kind);
    t.is(await outcomeOf(resultWith(sound), sound, warnings), 'ok', kind);
  }
});

test('the manual lists every finding with what it fails', (t) => {
  const page = readFileSync(new URL('../../../../docs/reference/verdicts.md', import.meta.url), 'utf8');
  const listedRows = [...page.matchAll(/^\| `(\w+)` *\|[^|\n]*\|([^|\n]*)\|([^|\n]*)\|/gmu)];
  t.deepEqual(
    listedRows.map((row) => row.slice(1).map((text) => text.trim())),
    Object.entries(findingRules).map(([type, { fails, warns }]) => [
      type,
      fails.join(', '),
      warns ? 'yes' : '',
    ]),
  );
});

async function outcomeOf(result: Result, sound: CellResult, warnings: string[]): Promise<string> {
  const isStress = stressRunsOf(sound).length > 0;
  const limit = isStress ? 'false-elections=9' : sound.cell.writes === null ? 'p50=9s' : undefined;
  await warningOfFailures(() => Promise.resolve(result))();
  const comparison = compareCases([resultWith(sound, ...result.cells.slice(1))], [result], null);
  // The two runs of a stress test without a fault are too few to pass, whatever their findings.
  const problems = comparison.problems.filter(({ type }) => type !== 'unjudged' || sound.cell.fault !== null);
  const effects = {
    E: !judgeResult(result, []).passed,
    L: !checkResult(result, limit).passed,
    C: !hasPassed({ ...comparison, problems }),
    W: warnings.splice(0).length > 0,
    R: result.cells.some((each) => caseFindings(each, 'ranking').length > 0),
    S:
      isStress &&
      result.cells.some((each) => !hasHeld(judgeCase(each)) || caseFindings(each, 'timeout').length > 0),
  };
  return (
    Object.entries(effects)
      .flatMap(([letter, applies]) => (applies ? letter : []))
      .join('') || 'ok'
  );
}

function sentencesOf(result: Result): string {
  return reportOf(result)
    .blocks.flatMap((block) => (block.type === 'sentence' ? block.text : []))
    .join(' ');
}

function withLostLeader(of: CellResult): CellResult {
  const { system, runs, writes, engine } = of.cell;
  if (system !== undefined)
    return runs === null
      ? { ...of, lostLeaders: 1 }
      : withSystemRuns(of, { interruptions: { count: 1, exact: true } });
  if (writes !== null)
    return { ...of, throughput: of.throughput.with(0, { ...throughputOf(1000), newTerms: 1 }) };
  if (engine === 'simulation')
    return { ...of, stability: { ...of.stability, durationMs: 60_000, falseElections: 1 } };
  return { ...of, elections: [...of.elections, needlessOf('runQueue')] };
}
