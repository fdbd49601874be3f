/** Every clock of Node.js, and the replacements that make it show the time of the audit. */
import crypto from 'node:crypto';
import os from 'node:os';
import perfHooks from 'node:perf_hooks';
import process from 'node:process';
import { getterOf, type Replacement } from './replace.js';

/** Returns the clock of the running call, in ms, or undefined outside the audit's calls. */
type RunningClock = () => (() => number) | undefined;

type Call = (...values: unknown[]) => unknown;

/** Computes what a function returns if the clock is `now`. `real` calls the original. */
type Reading = (now: () => number, real: Call, ...values: never[]) => unknown;

type Clock = readonly [holder: object, name: string, reading: Reading];

const inMs: Reading = (now) => now();
const inSeconds: Reading = (now) => now() / 1e3;
const cpuUsage: Reading = (now) => ({ user: now() * 1e3, system: now() * 1e3 });
const utilization: Reading = (now) => ({ idle: now(), active: now(), utilization: (now() % 97) / 97 });
const formatted: Reading = (now, real, date: unknown = now()) => real(date);

const hrtime: Reading = (now, _, [seconds, nanoseconds]: [number, number] = [0, 0]) => {
  const elapsedMs = now() - seconds * 1e3 - Math.round(nanoseconds / 1e6);
  return [Math.floor(elapsedMs / 1e3), (elapsedMs % 1e3) * 1e6];
};

/** The first 12 digits of a version 7 UUID are the time. */
const uuid: Reading = (now, real, options) => {
  const digits = now().toString(16).padStart(12, '0');
  return `${digits.slice(0, 8)}-${digits.slice(8)}${String(real(options)).slice(13)}`;
};

/** A measure ends now, unless the caller gives its end. */
const measure: Reading = (
  now,
  real,
  name,
  start?: string | { end?: number; duration?: number },
  end?: string,
) => {
  const options = typeof start === 'object' ? start : { start, end, duration: undefined };
  const hasEnd = (options.end ?? options.duration) !== undefined;
  return hasEnd ? real(name, start, end) : real(name, { ...options, end: now() });
};

/** The functions that a module can also import by name. */
const exported: readonly Clock[] = [
  [process, 'hrtime', hrtime],
  [process, 'uptime', inSeconds],
  [process, 'cpuUsage', cpuUsage],
  [process, 'threadCpuUsage', cpuUsage],
  [os, 'uptime', inSeconds],
  [crypto, 'randomUUIDv7', uuid],
  [perfHooks, 'eventLoopUtilization', utilization],
];

/** Returns the replacements of the functions that a module can import by name. */
export function exportedClocks(running: RunningClock): Replacement[] {
  return exported.map((clock) => ofFunction(clock, running));
}

/** Returns the replacements of all clocks. They wrap the present values, which may be the mocks of a test. */
export function allClocks(running: RunningClock): Replacement[] {
  const { prototype: dateFormat } = Intl.DateTimeFormat;
  const functions: Clock[] = [
    ...exported,
    ...temporalClocks(),
    [Date, 'now', inMs],
    [dateFormat, 'formatToParts', formatted],
    [process.hrtime, 'bigint', (now) => BigInt(now()) * 1_000_000n],
    [performance, 'now', inMs],
    [performance, 'eventLoopUtilization', utilization],
    [
      performance,
      'mark',
      (now, real, name, options?: object) => real(name, { startTime: now(), ...options }),
    ],
    [performance, 'measure', measure],
  ];
  const getters: Clock[] = [
    [dateFormat, 'format', (_, real) => wrap(real() as Call, formatted, running)],
    [performance, 'timeOrigin', inMs],
    [perfHooks.performance.nodeTiming, 'duration', inMs],
    [perfHooks.performance.nodeTiming, 'idleTime', inMs],
    [Event.prototype, 'timeStamp', inMs],
  ];
  const FakeDate = new Proxy(Date, {
    apply: (Real) => new Real(Real.now()).toString(),
    construct: (Real, values, target) =>
      Reflect.construct(Real, values.length > 0 ? values : [Real.now()], target),
  });
  return [
    ...functions.map((clock) => ofFunction(clock, running)),
    ...getters.map(([holder, name, reading]): Replacement => {
      return [holder, name, wrap(getterOf(holder, name), reading, running), 'getter'];
    }),
    [Date.prototype, 'constructor', FakeDate],
    [globalThis, 'Date', FakeDate],
    ofClass('File', 2, 'lastModified', running),
    ofClass('PerformanceMark', 1, 'startTime', running),
  ];
}

function temporalClocks(): Clock[] {
  // Node.js can be built without Temporal.
  if (!('Temporal' in globalThis)) return [];
  const { Instant, Now } = Temporal;
  const zoned = (now: () => number, zone: string = Now.timeZoneId()): Temporal.ZonedDateTime =>
    Instant.fromEpochMilliseconds(now()).toZonedDateTimeISO(zone);
  return [
    [Now, 'instant', (now) => Instant.fromEpochMilliseconds(now())],
    [Now, 'zonedDateTimeISO', (now, _, zone) => zoned(now, zone)],
    [Now, 'plainDateTimeISO', (now, _, zone) => zoned(now, zone).toPlainDateTime()],
    [Now, 'plainDateISO', (now, _, zone) => zoned(now, zone).toPlainDate()],
    [Now, 'plainTimeISO', (now, _, zone) => zoned(now, zone).toPlainTime()],
  ];
}

function ofFunction([holder, name, reading]: Clock, running: RunningClock): Replacement {
  const real = Reflect.get(holder, name) as Call | undefined;
  return [holder, name, real && wrap(real, reading, running, holder)];
}

/** Replaces a global class whose options, the argument at `index`, have a time that is now by default. */
function ofClass(name: string, index: number, option: string, running: RunningClock): Replacement {
  const Fake = new Proxy(Reflect.get(globalThis, name) as new () => object, {
    construct(Real, values, target) {
      values[index] = { ...values[index], [option]: values[index]?.[option] ?? running()?.() };
      return Reflect.construct(Real, values, target);
    },
  });
  return [globalThis, name, Fake];
}

/** A class may keep a replacement, as in `now = Date.now`. It then serves later calls, and is the original outside them. */
function wrap(original: Call, reading: Reading, running: RunningClock, holder?: object): Call {
  return new Proxy(original, {
    apply(_, self: unknown, values: never[]) {
      const real: Call = (...given) => original.apply(self ?? holder, given);
      const now = running();
      return now === undefined ? real(...values) : reading(now, real, ...values);
    },
  });
}
