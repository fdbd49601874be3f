/** The audit varies every clock of Node.js, and leaves calculations with a given time alone. */
import os, { hostname } from 'node:os';
import { mock } from 'node:test';
import test from 'ava';
import { Cluster, type StateMachine } from '../../../src/index.js';
import { simulated } from '../support.js';

async function audit(expression: string): Promise<unknown> {
  const source = `
    import crypto, { randomUUIDv7 } from 'node:crypto';
    import os, { uptime } from 'node:os';
    import { hrtime } from 'node:process';
    const years = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    export default class {
      async apply(atMs) { await null; return ${expression}; }
      snapshot() { return 0; }
      restore() {}
    }`;
  await using cluster = await Cluster.start<StateMachine<number, unknown>>({
    ...simulated,
    nodes: 1,
    audit: true,
    stateMachine: `data:text/javascript,${encodeURIComponent(source)}`,
  });
  return (await cluster.propose(Date.UTC(2001, 1, 3))).result;
}

// Only the first audit of a process replaces named exports.
test.serial('the audit does not make the mock of a built-in function permanent', async (t) => {
  const mocked = mock.method(os, 'hostname', () => 'mocked');
  await audit('atMs');
  t.is(os.hostname(), 'mocked');
  mocked.mock.restore();
  t.is(hostname, os.hostname);
});

/** Each reading is so coarse that instances agree on it, unless the audit varies the clock. */
const readings = [
  'Date.now() > 4e12',
  'new Date().getFullYear()',
  'Date().slice(11, 15)',
  'Temporal.Now.instant().epochMilliseconds > 4e12',
  'Temporal.Now.zonedDateTimeISO("Asia/Tokyo").year',
  'Temporal.Now.plainDateTimeISO().year',
  'Temporal.Now.plainDateISO().year',
  'Temporal.Now.plainTimeISO().hour',
  'years.format()',
  'years.formatToParts()[0].value',
  'Intl.DateTimeFormat().format(undefined)',
  'performance.now() > 4e12',
  'performance.timeOrigin > 4e12',
  'performance.toJSON().timeOrigin > 4e12',
  'performance.nodeTiming.duration > 4e12',
  'performance.eventLoopUtilization().active > 4e12',
  'performance.mark("a").startTime > 4e12',
  'new PerformanceMark("a").startTime > 4e12',
  'performance.measure("a").duration > 4e12',
  'performance.measure("a", { start: 0 }).duration > 4e12',
  'process.uptime() > 4e9',
  'process.hrtime()[0] > 4e9',
  'process.hrtime([1, 0])[0] > 4e9',
  'process.hrtime.bigint() > 4e18',
  'process.cpuUsage().user > 4e15',
  'process.threadCpuUsage().user > 4e15',
  'os.uptime() > 4e9',
  'uptime() > 4e9',
  'hrtime()[0] > 4e9',
  'hrtime.bigint() > 4e18',
  'randomUUIDv7().slice(0, 3)',
  'new Event("a").timeStamp > 4e12',
  'new File([], "a").lastModified > 4e12',
  'crypto.randomUUIDv7().slice(0, 3)',
];

for (const reading of readings)
  test.serial(`regression: the audit finds a class that reads ${reading}`, async (t) => {
    const thrown = await t.throwsAsync(audit(reading));
    t.regex((thrown instanceof SuppressedError ? thrown.suppressed : thrown).message, /reads the clock/u);
  });

const calculations: readonly (readonly [string, unknown])[] = [
  ['Temporal.Instant.fromEpochMilliseconds(atMs).add({ hours: 1 }).toString()', '2001-02-03T01:00:00Z'],
  ['years.format(atMs)', '2001'],
  ['years.format(0)', '1970'],
  ['years.formatToParts(Temporal.Instant.fromEpochMilliseconds(atMs))[0].value', '2001'],
  ['new File([], "a", { lastModified: 0 }).lastModified', 0],
  ['new File([], "a") instanceof File', true],
  ['performance.mark("a", { startTime: 5 }).startTime', 5],
  ['performance.measure("a", { start: 1, duration: 2 }).duration', 2],
  ['Temporal.Now.plainDateISO() instanceof Temporal.PlainDate', true],
  ['Temporal.Now.zonedDateTimeISO("Asia/Tokyo").timeZoneId', 'Asia/Tokyo'],
  ['process.hrtime(process.hrtime())[0]', 0],
  ['crypto.randomUUIDv7().length', 36],
];

for (const [calculation, result] of calculations)
  test.serial(`the audit accepts ${calculation}`, async (t) => {
    t.is(await audit(calculation), result);
  });

test.serial('the audit puts every clock back', async (t) => {
  const holders = [Temporal.Now, Intl.DateTimeFormat.prototype, Event.prototype, performance, process.hrtime];
  const describe = (): unknown => [File, holders.map((holder) => Object.getOwnPropertyDescriptors(holder))];
  const before = describe();
  await audit('atMs');
  t.deepEqual(describe(), before);
});
