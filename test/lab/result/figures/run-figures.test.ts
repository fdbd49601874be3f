/** Tests that each figure of a contention run reaches every output that its entry names. */
import test from 'ava';
import { compareCases } from '../../../../src/lab/comparison/compare.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import { runFigures } from '../../../../src/lab/result/figures/run-figures.js';
import { csvOf } from '../../../../src/report/render/csv.js';
import { reportOf } from '../../../../src/report/report.js';
import { clientsOf, needlessOf, resultOf, unwon } from '../../../report/fixture.js';
import { caseOf, gate, pause } from '../../../report/stress-cases.js';

const lateness = { p50Ms: 1, p99Ms: 2, maxMs: 3 };
const clients = { ...clientsOf(5, 7, 11), sent: 4, outageMs: 200, failedAttempts: 6, lateness };
const elections = [
  needlessOf('runQueue'),
  needlessOf('runQueue', { ...unwon, outcome: 'saved' }),
  ...[25_000, 26_000].map((atMs) => needlessOf('runQueue', { atMs })),
  needlessOf('runQueue', { ...unwon, outcome: 'saved', atMs: 27_000 }),
];
const cluster = caseOf(pause, { clients, handovers: 1, elections, cell: { recovery: true } });
const system = caseOf(pause, {
  clients,
  cell: { system: { name: 'etcd', about: '', askEveryMs: 250 } },
  system: {
    startMs: 900,
    stoppedServing: null,
    interruptions: { count: 2, exact: true },
    members: [{ id: 'n1', cpuMs: 400, throttledMs: 2000 }],
  },
});

function rowOf(result: Parameters<typeof csvOf>[0]): Record<string, string> {
  const [head = [], row = []] = [...csvOf(result)].join('').split('\n').map((line) => line.split(',')); // prettier-ignore
  return Object.fromEntries(head.map((name, at) => [name, row[at] ?? '']));
}

for (const { column, source, only, table, limit, compared } of runFigures)
  test(`${column} reaches the reader, the CSV, the report, the gate and the comparison`, (t) => {
    const measured = only === 'system' ? system : cluster;
    const text = JSON.stringify(resultOf('stress', [measured]));
    const result = parseResult(text, 'a.json');
    const value = rowOf(result)[column];
    t.regex(String(value), column === 'electedP50Ms' ? /^$/u : /^\d/u);
    if (typeof source === 'string') {
      const altered = JSON.parse(text);
      const path = source.split('.');
      path.slice(0, -1).reduce((part, name) => part[name], altered.cells[0].runs[0])[path.at(-1) ?? ''] = '1';
      t.throws(() => parseResult(JSON.stringify(altered), 'a.json'), { message: new RegExp(source, 'u') });
    }
    if (table !== null) t.true(JSON.stringify(reportOf(result).blocks).includes(`"${table.head}"`));
    if (limit !== null) {
      const complete = caseOf(pause, { clients: { ...clientsOf(5, 7, 11), sent: 300, acknowledged: 300 } });
      const ms = Number(rowOf(resultOf('stress', [complete]))[column]);
      t.deepEqual([ms, ms - 1].map((max) => gate(`${limit.word}=${max}`, complete).passed), [true, false]); // prettier-ignore
    }
    const figures = compareCases([result], [result], 0).cells.flatMap((each) => each.figures);
    if (compared !== null) t.true(figures.some(({ figure }) => figure === compared.figure));
  });

test('each latency that the client measures is a figure', (t) => {
  const fields = Object.keys(clients.latency ?? {}).map((name) => `clients.latency.${name}`);
  t.deepEqual(
    fields.filter((field) => !runFigures.some(({ source }) => source === field)),
    [],
  );
});

test('regression: one run has one count of false elections, and those of its recovery are named beside it', (t) => {
  const result = resultOf('stress', [cluster]);
  t.like(cluster.summary, { falseElections: 1, saved: 1, recoveryFalseElections: 2 });
  t.like(rowOf(result), {
    falseElections: '1',
    falseElectionsPerMinute: '3',
    saved: '1',
    recoveryFalseElections: '2',
  });
  t.like(compareCases([result], [result], 0).cells[0]?.figures[0], { figure: 'needless', a: 3 });
  t.regex(
    JSON.stringify(reportOf(result).blocks),
    /1 false election in 20 s.*recovery after the load had 2 false/u,
  );
  t.regex(gate('false-elections=2/min', cluster).text, /rate of 3 per minute \(1 in 20 s\) exceeds/u);
  t.deepEqual([2, 3].map((max) => gate(`false-elections=${max}`, cluster).passed), [false, true]); // prettier-ignore
});

test('a new column of the CSV goes last', (t) => {
  const released =
    'case,contention,run,status,exerted,measuredMs,falseElections,falseElectionsPerMinute,saved,nearMisses,withoutLeaderMs,longestWaitMs,outageMs,longestGapShare,longestStallMs,faults,unelected,electedP50Ms,violations,reason,handovers,writeP50Ms,writeP99Ms,writeMaxMs,writesSent,writesAcknowledged';
  const [ofCluster, ofSystem] = [cluster, system].map((each) =>
    Object.keys(rowOf(resultOf('stress', [each]))).join(),
  );
  t.true(ofCluster?.startsWith(`${released},recoveryFalseElections`), ofCluster);
  t.true(
    ofSystem?.startsWith(
      `${released},writesFailed,interruptions,interruptionsExact,cpuPercent,throttledPercent,startMs,stoppedServing,failedAttempts,clientLateP99Ms,severalLeaders,notTested`,
    ),
    ofSystem,
  );
});
