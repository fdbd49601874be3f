/** Reading the log of a JVM as a file of pauses, and refusing the GC logs that give no stops. */
import { truncateSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import test, { type ExecutionContext } from 'ava';
import type { ReadPauseFile } from '../../../src/lab/load/pause-file.js';
import { checkLoads } from '../../../src/lab/load/check.js';
import { PauseFileReader } from '../../../src/lab/pause-file/read.js';
import { savedVariants } from '../../support/saved-variants.js';
import { pauseFile } from './pause-files.js';

function load(path: string): ReadPauseFile {
  return new PauseFileReader().filesOf(checkLoads(`stop:${path}@current-leader`, 2))[0] as ReadPauseFile;
}

function read(t: ExecutionContext, content: string | Buffer): ReadPauseFile {
  return load(pauseFile(t, content, 'gc.log'));
}

const table = '10s,80ms\n12.5s,1500ms\n20s,20ms\n';
/** The pauses of `table`. A JVM stamps each at its end. */
const stops = [
  { endMs: 10_080, lengthMs: 80 },
  { endMs: 14_000, lengthMs: 1500 },
  { endMs: 20_020, lengthMs: 20 },
];
const bootMs = Date.UTC(2027, 3, 3, 10, 15);

const seconds = (ms: number): string => (ms / 1000).toFixed(3);
const date = (ms: number): string => new Date(bootMs + ms).toISOString().replace('Z', '+0000');
const uptime = (ms: number): string => `[${seconds(ms)}s][info][gc] `;
const young = (ms: number): string =>
  `GC(7) Pause Young (Normal) (G1 Evacuation Pause) 24M->11M(256M) ${ms.toFixed(3)}ms`;
const stall = (ms: number): string => `Allocation Stall (pool (1) thread-2) ${ms.toFixed(3)}ms`;
const stopped = (ms: number): string =>
  `Total time for which application threads were stopped: ${seconds(ms)}0000 seconds, Stopping threads took: 0.0000590 seconds`;

function logOf(decorators: typeof uptime, message: typeof young, listed = stops): string {
  return listed.map(({ endMs, lengthMs }) => `${decorators(endMs)}${message(lengthMs)}\n`).join('');
}

const plainLog = logOf(uptime, young);

for (const [kind, message] of Object.entries<typeof young>({
  'a pause of G1': young,
  'a pause of Shenandoah': (ms) => `GC(3) Pause Init Mark (unload classes) ${ms}.000ms`,
  'a pause of generational ZGC': (ms) => `GC(3) Y: Pause Mark Start (Major) ${ms}.000ms`,
  'an allocation stall': stall,
  'a relocation stall': (ms) => `Relocation Stall (main) ${ms}.000ms`,
  'a safepoint': (ms) =>
    `Safepoint "ThreadDump", Time since last: 9 ns, Reaching safepoint: 4 ns, At safepoint: 7 ns, Total: ${ms * 1e6} ns, Threads: 0 runnable, 11 total`,
  'a line on stopped threads': stopped,
}))
  test(`${kind} is a stop that ends at the time of its line`, (t) => {
    t.like(read(t, logOf(uptime, message)), { format: 'jvm', digest: read(t, table).digest });
  });

for (const [form, log, clock] of [
  ['time', logOf((ms) => `[${date(ms + 7_200_000).replace('+0000', '+0200')}] `, young), 'utc'],
  ['timemillis', logOf((ms) => `[${bootMs + ms}ms][info][gc] `, young), 'utc'],
  ['uptimemillis', logOf((ms) => `[${ms}ms][4711][gc     ] `, young), 'elapsed'],
  ['timenanos and uptimenanos', logOf((ms) => `[${ms * 1e6 + 9e12}ns][${ms * 1e6}ns] `, stall), 'elapsed'],
  ['several times', logOf((ms) => `[${date(ms)}][${seconds(ms)}s][${ms}ms][host] `, young), 'utc'],
  ['no-break spaces', plainLog.replaceAll(' ', '\u00A0'), 'elapsed'],
  ['decimal commas', plainLog.replaceAll('.', ','), 'elapsed'],
  ['the prefix of a container', logOf((ms) => `web-1  | ${uptime(ms)}`, young), 'elapsed'],
  ["JDK 8's uptime", logOf((ms) => `${seconds(ms)}: `, stopped).replaceAll('.', ','), 'elapsed'],
  ["JDK 8's date", logOf((ms) => `${date(ms)}: ${seconds(ms)}: `, stopped), 'utc'],
] as const)
  test(`a JVM's log may have ${form}`, (t) => {
    const longestStartMs = clock === 'utc' ? bootMs + 12_500 : 12_500;
    t.like(read(t, log), { digest: read(t, table).digest, clock, longestStartMs });
  });

test("a JVM's log is read however an editor or a shell has saved it", (t) => {
  const { digest } = read(t, table);
  for (const [variant, save] of Object.entries(savedVariants))
    t.is(read(t, save(plainLog)).digest, digest, variant);
});

test('lines that only have the words of a stop are skipped', (t) => {
  const others = [
    '[30.000s][info][gc,start] GC(8) Pause Full (System.gc())',
    '[31.000s][info][gc,stats] Pause Init Mark (G)  = 0.02 s (a = 300 us) (n = 61)',
    '[32.000s][info][gc,stats]   Phase: Pause Mark End   0.010 / 0.020   0.010 / 0.020   ms',
    '[33.000s][info][gc,stats]   Critical: Allocation Stall   9.000 / 90.000   ms',
    '[34.000s][info][gc,mmu] GC(8) MMU target violated: 201.0ms (200.0ms/201.0ms)',
    '[35.000s][info][gc] GC(8) Garbage Collection (Allocation Stall) 32M(100%)->9M(28%) 900.000ms',
    '[36.000s][info][gc] GC(8) Concurrent Mark Cycle 700.000ms',
    '[37.000s][INFO] Pause Consumer for 5000ms',
    `# ${uptime(38_000)}${young(900)}`,
  ];
  t.like(read(t, plainLog + others.join('\n')), { digest: read(t, table).digest, damagedLines: 0 });
});

test("a JVM's log is found among the application's output", (t) => {
  const { digest } = read(t, table);
  t.is(read(t, 'Starting the service\n'.repeat(20_000) + plainLog).digest, digest);
  t.is(read(t, '.'.repeat(100_000) + plainLog).digest, digest);
  t.is(read(t, `${plainLog}time,duration\n1,5\n2,7\n`).digest, digest);
  t.is(read(t, `${plainLog}time_s,duration_ms\n1,5\n2,7\n`).digest, digest);
  t.is(read(t, `timestamp,message\n${logOf((ms) => `${date(ms)},${uptime(ms)}`, young)}`).digest, digest);
});

test('no stop is lost between the pieces in which a log is read', (t) => {
  const many = Array.from({ length: 5000 }, (_, at) => ({ endMs: 100 * (at + 1), lengthMs: 5 }));
  const log = logOf(uptime, young, many).replaceAll('\n', '\r\n');
  t.like(read(t, log), { count: 5000, meanMs: 5 });
  t.like(read(t, Buffer.from(`\uFEFF${log}`, 'utf16le')), { count: 5000, meanMs: 5 });
});

test('a table with Windows line ends keeps its line numbers across pieces', (t) => {
  const rows = `${'10s,80ms\r\n'.repeat(40_000)}20s,-1ms`;
  t.throws(() => read(t, rows), { message: /line 40001: /u });
});

test('a table that quotes a log stays a table', (t) => {
  const { digest } = read(t, table);
  const line = uptime(5000) + young(3);
  t.like(read(t, `# ${line}\n`.repeat(5) + table), { format: 'table', digest });
  t.like(read(t, `start,duration,line\n${table.replaceAll('\n', `,${line}\n`)}`), {
    format: 'table',
    digest,
  });
  const causes = 'start_s,duration_ms,cause\n1,80,GC(1) Pause Young 80ms\n2,8o,GC(2) Pause Full 80ms';
  t.throws(() => read(t, causes), { message: /line 3: the length "8o"/u });
});

test('a faulty table is not read as the log that some of its rows quote', (t) => {
  const rows = `1,9000,\n${logOf((ms) => `${ms},5,${uptime(ms)}`, young)}`;
  for (const header of ['start,duration,line', 'ts,lag_ms,line'])
    t.throws(() => read(t, `${header}\n${rows}`), { message: /line 2: .* has no unit/u });
});

test('after a restart, the stops follow those of the previous run', (t) => {
  const later = logOf(uptime, young, [
    { endMs: 10_100, lengthMs: 80 },
    { endMs: 14_000, lengthMs: 2000 },
  ]);
  const file = read(t, plainLog + later);
  t.like(file, { digest: read(t, `${table}21.02s,80ms\n23s,2000ms`).digest, longestStartMs: 12_000 });
});

test('dated parts of a log may be joined in any order', (t) => {
  const log = logOf((ms) => `[${date(ms)}]${uptime(ms)}`, young, [...stops.slice(1), ...stops.slice(0, 1)]);
  t.like(read(t, log), { digest: read(t, table).digest, longestStartMs: bootMs + 12_500 });
});

test('stalls of several threads merge although their lines step back, and the longest single one is kept', (t) => {
  const stalls = [
    { endMs: 1200, lengthMs: 200 },
    { endMs: 1351, lengthMs: 160 },
    { endMs: 1350, lengthMs: 150 },
    { endMs: 9000, lengthMs: 10 },
  ];
  t.like(read(t, logOf(uptime, stall, stalls)), { count: 2, longestMs: 351, longestSingleMs: 200 });
});

test('the safepoint around a pause is no noticeable overlap', (t) => {
  const file = read(t, plainLog + logOf(uptime, stopped, [{ endMs: 20_021, lengthMs: 20 }]));
  t.is(file.count, 3);
  t.false('longestSingleMs' in file);
});

test('a stop whose time is garbled still counts', (t) => {
  const log = logOf((ms) => `${seconds(ms)}: `, stopped);
  t.is(read(t, `${log}21.000: 2${stopped(4000)}`).longestMs, 4020);
});

const upTo = (count: number): number[] => [...Array(count).keys()];
const olderUptime = (ms: number): string => `${seconds(ms)}: `;
const decoratorForms = Object.entries<typeof uptime>({
  uptime,
  time: (ms) => `[${date(ms)}] `,
  uptimenanos: (ms) => `[${ms * 1e6}ns] `,
  timemillis: (ms) => `[${bootMs + ms}ms] `,
});

for (const [form, decorators] of decoratorForms)
  test(`with ${form}, stops are joined across a rest below 2 ms`, (t) => {
    const series = [1300, 1601, 1902, 2204].map((endMs) => ({ endMs, lengthMs: 300 }));
    t.like(read(t, logOf(decorators, young, series)), { count: 2, longestMs: 902, longestSingleMs: 300 });
  });

test('the rows of a table are not joined across a rest', (t) => {
  t.is(read(t, '1s,300ms\n1301ms,300ms').count, 2);
});

/** Returns a log of JDK 8 in which only the collections with these indexes have a line on their stop. */
function olderLogOf(collection: (secs: string) => string, stopLines: readonly number[]): string {
  const lines = stops.map((stop, at) => {
    const line = `${olderUptime(stop.endMs - stop.lengthMs)}${collection(seconds(stop.lengthMs))}\n`;
    return stopLines.includes(at) ? line + logOf(olderUptime, stopped, [stop]) : line;
  });
  return lines.join('');
}

for (const [form, collection] of Object.entries<(secs: string) => string>({
  Parallel: (secs) =>
    `[Full GC (Ergonomics) [PSYoungGen: 9K->0K(9K)] 9K->1K(20K), ${secs} secs] [Times: user=9.00 sys=0.00, real=9.00 secs]`,
  'an id': (secs) => `#3: [GC (Allocation Failure)  9K->1K(20K), ${secs} secs]`,
  'ages of objects': (secs) =>
    `[GC1.000: [ParNew\n- age 1: 8 bytes\n: 9K->1K(9K), 0.0010000 secs] 9K->1K(20K), ${secs} secs]`,
  G1: (secs) =>
    `[GC pause (young)1.000: [GC concurrent-mark-end, 9.0000000 secs]\n, ${secs} secs]\n  [GC Worker Start (ms): 1]`,
  CMS: (secs) =>
    `[Full GC 1.000: [CMS1.001: [CMS-concurrent-mark: 8.000/9.000 secs]\n (concurrent mode failure): 9K->1K(9K), 0.0010000 secs], ${secs} secs]`,
}))
  test(`a collection of JDK 8 with ${form} counts once, with or without a line on its stop`, (t) => {
    const { digest } = read(t, table);
    t.like(read(t, olderLogOf(collection, [])), { digest, lacksSafepoints: true, damagedLines: 0 });
    t.like(read(t, olderLogOf(collection, [0, 2])), { digest, lacksSafepoints: true });
    t.like(read(t, olderLogOf(collection, [0, 1, 2])), { digest, lacksSafepoints: false });
  });

test('a collection of JDK 8 and its stop count once if either has lost its time', (t) => {
  const log = logOf(olderUptime, stopped);
  const collection = '[Full GC 9K->1K(20K), 4.0000000 secs]\n';
  t.is(read(t, `${log}${collection}34.000: ${stopped(4000)}`).longestMs, 4000);
  t.is(read(t, `${log}30.000: ${collection}${stopped(4000)}`).longestMs, 4000);
});

test('a log lacks safepoints if any of its runs does, but not if only its last line is cut off', (t) => {
  const whole = stops.map((stop) => logOf(uptime, young, [stop]) + logOf(uptime, stopped, [stop])).join('');
  const logs = [plainLog, logOf(uptime, stall), plainLog + whole, whole + plainLog];
  for (const log of logs) t.true(read(t, log).lacksSafepoints);
  t.false(read(t, whole + whole).lacksSafepoints);
  t.false(read(t, whole + uptime(30_000) + young(5)).lacksSafepoints);
});

const safepoint = 'Safepoint "Cleanup", Time since last: 9 ns, Reaching safepoint: 4 ns, Total: 900000000 ns';
const laterStop = logOf(uptime, young, [{ endMs: 40_000, lengthMs: 5 }]);
const olderLog = logOf(olderUptime, stopped);

for (const [what, line] of Object.entries({
  'a quoted stall': `"${uptime(30_000)}${stall(900)}"`,
  'a stall in its own field': `"${uptime(30_000)}","${stall(900)}"`,
  'a quoted pause without tags': '"[30.000s] GC(3) Pause Init Mark 900.000ms"',
  'a pause before another field': `${uptime(30_000)}${young(900)},host-1`,
  'a pause in JSON': JSON.stringify({ log: uptime(30_000) + young(900) }),
  'a garbled length': uptime(30_000) + young(900).replace('900', '9o0'),
  'a garbled safepoint': uptime(30_000) + safepoint.replace('900', '9o0'),
  'a garbled time since JDK 9': `[3o.000s][info][gc] ${young(900)}`,
  'a pause without its beginning': young(900).slice(14),
  'a garbled collection of JDK 8': '30.000: [Full GC 9K->1K(20K), 0.9o00000 secs]',
  'two stops of JDK 8': `30.000: ${stopped(5)}31.000: ${stopped(900)}`,
}))
  test(`a log with ${what} is refused with the number of that line, even if it is the last`, (t) => {
    for (const rest of ['', `\n${laterStop}`, `\n${runOf([200, 400])}`])
      t.throws(() => read(t, plainLog + line + rest), { code: 'invalidOption', message: /line 4: /u });
  });

test('a log whose lines are all quoted is refused with the number of its first stop', (t) => {
  const log = `[0.004s][info][gc] Using G1\n${plainLog}`.replaceAll(/^.+$/gmu, '"$&"');
  t.throws(() => read(t, log), { message: /line 2: .* as the JVM wrote it/u });
});

for (const [what, line, log] of [
  ['pause', uptime(30_000) + young(900), plainLog],
  ['stall', uptime(30_000) + stall(900), plainLog],
  ['safepoint', uptime(30_000) + safepoint, plainLog],
  ['dated pause', `[${date(30_000)}][gc] ${young(900)}`, logOf((ms) => `[${date(ms)}][gc] `, young)],
  ['stop of JDK 8', olderUptime(30_000) + stopped(900).replace(/,.*/u, ''), olderLog],
  ['collection of JDK 8', '30.000: [Full GC (Ergonomics)  9K->1K(20K), 0.9000000 secs]', olderLog],
] as const) {
  test(`a run may end anywhere in the line of a ${what}, also if the next run is joined to it`, (t) => {
    const unified = '[0.003s][info][gc,init] CardTable entry size: 512\n[0.004s][info][gc] Using G1\n';
    const older = 'OpenJDK 64-Bit Server VM (25.392-b08) for linux-amd64 JRE (1.8.0_392-b08)\n';
    const nextRuns =
      log === olderLog
        ? [older + log, `\n${log}`]
        : [unified + plainLog, `\n${logOf(uptime, stall)}`, logOf(uptime, stall)];
    for (let length = 20; length <= line.length; length += 11)
      for (const next of ['', '\n', ...nextRuns]) {
        const text = log + line.slice(0, length) + next;
        t.is(Math.floor(read(t, text).count / 3), next.length > 1 ? 2 : 1, text);
      }
    t.like(read(t, log + line.slice(0, -4)), { count: 3, damagedLines: 1 });
    t.like(read(t, log + line + nextRuns[0]), { count: 7, damagedLines: 0 });
  });

  test(`a cut line of a ${what} is refused if its run goes on`, (t) => {
    const next = line.replace('30.', '40.').replace(':30.', ':40.');
    for (const joint of log === olderLog ? ['\n'] : ['\n', ''])
      t.throws(() => read(t, log + line.slice(0, -4) + joint + next), { message: /line 4: /u });
  });
}

test('a cut line is not the last of its run if any later line of that run follows', (t) => {
  const log = `${plainLog}${uptime(30_000)}${young(900).slice(0, -4)}\n[31.000s][info][gc,heap,exit] Heap`;
  t.throws(() => read(t, log), { message: /line 4: /u });
});

for (const [what, line] of Object.entries({
  'is cut after the length of a phase':
    '30.000: [GC (Allocation Failure) 30.000: [ParNew: 9K->9K(20K), 0.0200000 secs]30.020: [CMS: 9K->5K(20K), 4.9',
  'is wrapped in JSON': JSON.stringify({ log: '30.000: [Full GC 9K->1K(20K), 0.9120000 secs]' }),
}))
  test(`regression: a collection of JDK 8 that ${what} is refused`, (t) => {
    const later = '40.000: [GC 9K->1K(20K), 0.0100000 secs]\n';
    t.throws(() => read(t, `${olderLog}${line}\n${later}`), { message: /line 4: /u });
  });

test('a nested collection of JDK 8, and an application that prints [GC, are no damage', (t) => {
  const remark = '30.000: [GC (CMS Final Remark) [YG occupancy: 9 K (9 K)]{Heap before GC invocations=1:\n';
  const nested =
    '30.001: [GC (CMS Final Remark) 30.001: [ParNew: 9K->1K(9K), 0.0090000 secs] 9K->1K(9K), 0.0100000 secs]\n';
  t.like(read(t, olderLog + remark + nested), { count: 4, damagedLines: 0 });
  t.like(read(t, `[GC monitor] on\n[GC monitor] off\n${plainLog}`), { count: 3, damagedLines: 0 });
});

const linesEvery = (decorators: typeof uptime, everyMs: number, count: number): string[] =>
  upTo(count).map((at) => `${decorators(everyMs * (at + 1))}${stopped(5)}\n`);

for (const [form, decorators] of [...decoratorForms, ['the uptime of JDK 8', olderUptime] as const])
  test(`with ${form}, a log whose newest line comes first is refused, and read in its own order`, (t) => {
    const long = linesEvery(decorators, 30_000, 20);
    const doubled = long.flatMap((line) => [line, line]);
    const message = /newest line first; reverse/u;
    for (const lines of [
      long,
      doubled,
      linesEvery(decorators, 200, 20),
      linesEvery(decorators, 9000, 2),
      [...long, ...long],
    ]) {
      t.notThrows(() => read(t, lines.join('')));
      t.throws(() => read(t, lines.toReversed().join('')), { message });
    }
    t.throws(() => read(t, [...long, ...linesEvery(decorators, 9000, 4).toReversed()].join('')), { message });
  });

test('runs with one stop each are in order, whenever those stops come', (t) => {
  t.is(read(t, [9000, 7000, 5000, 3000, 1000].map((ms) => runOf([ms])).join('')).count, 5);
});

/** Returns the lines of one JVM, which collects every 10 s. */
function linesOfJvm(lineOf: (ms: number, id: number, jvm: number) => string, jvm: number): string[] {
  return upTo(20).map((id) => `${lineOf(10_000 * (id + 1) + 100 * jvm, id, jvm)}\n`);
}

for (const [sign, lineOf] of Object.entries<Parameters<typeof linesOfJvm>[0]>({
  uptimes: (ms, _, jvm) => olderUptime(ms + 3000 * (2 - jvm)) + stopped(5),
  'ids of collections': (ms, id) => `[${date(ms)}] ${young(5).replace('7', String(id))}`,
  'ids of processes': (ms, _, jvm) => `[${date(ms)}][${jvm}] ${stopped(5)}`,
  prefixes: (ms, _, jvm) => `web-${jvm}  | ${uptime(ms)}${stopped(5)}`,
}))
  test(`${sign} tell interleaved JVMs from runs that follow each other`, (t) => {
    const runs = upTo(3).map((jvm) => linesOfJvm(lineOf, jvm));
    const interleaved = upTo(20).flatMap((at) => runs.map((lines) => lines[at]));
    t.throws(() => read(t, interleaved.join('')), { message: /several JVMs.*replay the log of one JVM/u });
    t.is(read(t, runs.flat().join('')).count, 60);
  });

test('many restarts, and rotated files in reverse order, are one JVM', (t) => {
  const lines = linesOfJvm((ms, id) => uptime(ms) + young(5).replace('7', String(id)), 0);
  t.is(read(t, lines.join('').repeat(30)).count, 600);
  const files = upTo(10).map((at) => lines.slice(2 * at, 2 * at + 2).join(''));
  t.is(read(t, files.toReversed().join('')).count, 20);
});

const runOf = (endsMs: readonly number[]): string =>
  `[0.004s][info][gc] Using G1\n${endsMs.map((ms) => `${uptime(ms)}${stopped(100)}\n`).join('')}`;

test('the first line of a JVM begins a run, whenever its first stop comes', (t) => {
  t.like(read(t, runOf([200, 400]) + runOf([300, 500])), { count: 4, longestMs: 100 });
  const lateRuns = runOf([20_000, 60_000]).repeat(5);
  t.is(read(t, runOf([1000, 60_000]) + lateRuns).count, 12);
});

const overAWeek = [...stops, { endMs: 700_000_000, lengthMs: 5 }];

for (const [what, content, message] of [
  [
    'a log without times',
    logOf(() => '[info][gc] ', young),
    /no times; record with -Xlog:gc,safepoint:gc.log::filesize=0/u,
  ],
  ['a log without decorators', logOf(() => '', young), /no times/u],
  [
    'a log without stops',
    '[0.005s][info][gc] Using The Z Garbage Collector',
    /no line with .* -Xlog:gc,safepoint/u,
  ],
  [
    'a log of JDK 8 without stops',
    '0.148: Application time: 0.0264079 seconds',
    /-XX:\+PrintGCApplicationStoppedTime/u,
  ],
  [
    'a summary of the heap',
    'Heap\n PSYoungGen total 768K, used 410K [0x07aa, 0x07b0)',
    /no line with .*-Xlog/u,
  ],
  ['a log of OpenJ9', '<?xml version="1.0" ?>\n<verbosegc version="x">', /HotSpot.*OpenJ9.*-Xlog/u],
  ['a log of JRockit', '[INFO ][memory ] [YC#1] 1.5-1.6: YC 9KB->3KB (65KB), 0.1 s', /HotSpot.*-Xlog/u],
  ['a log of JDK 1.4', '[GC 325407K->83000K(776768K), 0.2300771 secs]', /no times.*-Xlog/u],
  ["Docker's JSON", JSON.stringify({ log: plainLog }), /line 1: .*JSON.*docker logs/u],
  [
    'the trace of V8',
    '[8326:0x31c99c50]       21 ms: Scavenge 3.9 (4.0) -> 3.0 (5.0) MB, 0.44 / 0.00 ms',
    /V8.*examples\/record-pauses\.js/u,
  ],
  [
    'the trace of Go',
    'gc 1 @0.012s 2%: 0.026+0.39+0.10 ms clock, 0.21+0.88/0.52/0+0.84 ms cpu',
    /Go.*first and third/u,
  ],
  ['a compressed log', gzipSync(plainLog), /compressed; unpack it/u],
  [
    'a log with one stop',
    uptime(9000) + young(80),
    /record for longer, or use .* stop:80\/~1h@current-leader/u,
  ],
  ['a log of over a week', logOf(uptime, young, overAWeek), /span 9 days.* keep only a part of the file/u],
] as const)
  test(`${what} is refused with what to do instead`, (t) => {
    t.throws(() => read(t, content), { code: 'invalidOption', message });
  });

test('a log of over 1 GB is refused', (t) => {
  const path = pauseFile(t, plainLog);
  truncateSync(path, 2 ** 30 + 1);
  t.throws(() => load(path), { message: /larger than 1 GB/u });
});
