/** Reading the log of a JVM as a file of pauses, and refusing the GC logs that give no stops. */
import { truncateSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import test, { type ExecutionContext } from 'ava';
import { readContention } from '../../../src/lab/contention/contentions.js';
import type { ReadPauseFile } from '../../../src/lab/contention/pause-file/pause-file.js';
import { PauseFileReader } from '../../../src/lab/contention/pause-file/read.js';
import { savedVariants } from '../../support/saved-variants.js';
import { pauseFile } from './pause-files.js';

function load(path: string): ReadPauseFile {
  return new PauseFileReader().filesOf(readContention(`stop:${path}@current-leader`))[0] as ReadPauseFile;
}

function read(t: ExecutionContext, content: string | Buffer): ReadPauseFile {
  return load(pauseFile(t, content, 'gc.log'));
}

const table = '10,80\n12.5,1500\n20,20\n';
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
  t.is(read(t, plainLog + others.join('\n')).digest, read(t, table).digest);
});

test("a JVM's log is found among the application's output", (t) => {
  const { digest } = read(t, table);
  t.is(read(t, 'Starting the service\n'.repeat(20_000) + plainLog).digest, digest);
  t.is(read(t, '.'.repeat(100_000) + plainLog).digest, digest);
  t.is(read(t, `${plainLog}time,duration\n1,5\n2,7\n`).digest, digest);
});

test('no stop is lost between the pieces in which a log is read', (t) => {
  const many = Array.from({ length: 5000 }, (_, at) => ({ endMs: 100 * (at + 1), lengthMs: 5 }));
  const log = logOf(uptime, young, many).replaceAll('\n', '\r\n');
  t.like(read(t, log), { count: 5000, meanMs: 5 });
  t.like(read(t, Buffer.from(`\uFEFF${log}`, 'utf16le')), { count: 5000, meanMs: 5 });
});

test('a table with Windows line ends keeps its line numbers across pieces', (t) => {
  const rows = `${'10,80\r\n'.repeat(40_000)}20,-1`;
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
  const causes = 'start,duration,cause\n1,80,GC(1) Pause Young 80ms\n2,8o,GC(2) Pause Full 80ms';
  t.throws(() => read(t, causes), { message: /line 3: the length "8o"/u });
});

test('after a restart, the stops follow those of the previous run', (t) => {
  const later = logOf(uptime, young, [
    { endMs: 10_100, lengthMs: 80 },
    { endMs: 14_000, lengthMs: 2000 },
  ]);
  const file = read(t, plainLog + later);
  t.like(file, { digest: read(t, `${table}21.02,80\n23,2000`).digest, longestStartMs: 12_000 });
});

test('dated parts of a log may be joined in any order', (t) => {
  const log = logOf((ms) => `[${date(ms)}]${uptime(ms)}`, young, stops.toReversed());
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

const overAWeek = [...stops, { endMs: 700_000_000, lengthMs: 5 }];

for (const [what, content, message] of [
  [
    'a log without times',
    logOf(() => '[info][gc] ', young),
    /no times; record with -Xlog:gc,safepoint:gc.log::filecount=0/u,
  ],
  ['a log without decorators', logOf(() => '', young), /no times/u],
  [
    'a log without stops',
    '[0.005s][info][gc] Using The Z Garbage Collector',
    /no line with .* -Xlog:gc,safepoint/u,
  ],
  [
    'a log of JDK 8 without stops',
    '0.148: [GC (Allocation Failure)  65536K->57746K(251392K), 0.0264079 secs]',
    /-XX:\+PrintGCApplicationStoppedTime/u,
  ],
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
  ['a log of over a week', logOf(uptime, young, overAWeek), /span 9 days.* keep only a part of the log/u],
] as const)
  test(`${what} is refused with what to do instead`, (t) => {
    t.throws(() => read(t, content), { code: 'invalidOption', message });
  });

test('a log of over 1 GB is refused', (t) => {
  const path = pauseFile(t, plainLog);
  truncateSync(path, 2 ** 30 + 1);
  t.throws(() => load(path), { message: /larger than 1 GB/u });
});
