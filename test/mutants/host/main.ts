/**
 * A process that runs one test file after another with AVA's runner, in the lane that is its working directory. AVA's
 * command line needs seconds to start, and most mutants fail a test within milliseconds.
 */
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { packagePath } from '../../support/packages.js';
import { Modules } from './modules.js';
import { startWatchdog, timeTaken, type Time } from './watchdog.js';

/** Asks for the tests of one file, until one fails. */
export interface Request {
  /** The test file, relative to `dist/test`. */
  readonly file: string;
  /** Whether its tests run in virtual time. */
  readonly isVirtual: boolean;
  /** The module to replace, relative to `dist/src`, and the path of its mutant; null for the unbroken code. */
  readonly mutant: { readonly module: string; readonly compiled: string } | null;
  /** The title of the only test to run; null for all. */
  readonly only: string | null;
  /** The titles of tests to leave out. */
  readonly except: readonly string[];
  /** How long each test may take. The process ends at the limit. */
  readonly limit: Time;
}

/** The result of a request. `times` has the duration of each test that ran, by its title. */
export type Outcome =
  | { readonly type: 'passed'; readonly times: ReadonlyMap<string, Time> }
  | { readonly type: 'failed'; readonly title: string; readonly error: string }
  | { readonly type: 'invalid'; readonly error: string; readonly isUnloadable?: boolean };

/** What this process sends to its parent. */
export type Report = Outcome | { readonly type: 'started'; readonly title: string };

interface Task {
  readonly title: string;
}

/** The members of `ava/lib/runner.js` that this file uses. They are not public, so `verdict.system.test.ts` checks them. */
interface Runner {
  readonly chain: (...values: unknown[]) => unknown;
  runTest(task: Task, context: unknown): Promise<boolean>;
  on(event: 'stateChange', listener: (event: { data: { type: string; err: unknown } }) => void): void;
  once(event: 'finish' | 'error'): Promise<{ data: unknown }>;
}

const idleLimitMs = 2_000;
const noLimit: Time = { cpuMs: Infinity, wallMs: Infinity };
const loadLimit: Time = { cpuMs: 30_000, wallMs: 120_000 };

const { default: AvaRunner } = await import(pathToFileURL(packagePath('ava', 'lib/runner.js')).href);
const dist = pathToFileURL('dist/').href;
const allow = startWatchdog();

let runner: Runner;
// Modules outlive a runner, so their `test` stands for that of the current one.
const test = new Proxy(() => {}, {
  apply: (_target, _this, values) => runner.chain(...values),
  get: (_target, name) => Reflect.get(runner.chain, name),
});
let current: { readonly compiled: string | undefined; readonly modules: Modules } | null = null;

async function run({ file, isVirtual, mutant, only, except, limit }: Request): Promise<Outcome> {
  runner = new AvaRunner({ file: `${process.cwd()}/dist/test/${file}`, failFast: true, serial: true });
  const times = new Map<string, Time>();
  let title: string | undefined;
  let failure: Outcome | null = null;
  const fail = (error: unknown): void => void (failure ??= failureOf(title, error));

  const runTest = runner.runTest.bind(runner);
  runner.runTest = async (task, context) => {
    if (failure !== null || (only !== null && task.title !== only) || except.includes(task.title))
      return true;
    title = task.title;
    send({ type: 'started', title });
    allow(limit);
    const start = timeTaken();
    const idleCheck = isVirtual ? exitWhenIdle() : undefined;
    const passed = await runTest(task, context);
    clearInterval(idleCheck);
    // Node.js reports unhandled rejections only between turns of the event loop.
    await setImmediate();
    const end = timeTaken();
    times.set(task.title, { cpuMs: end.cpuMs - start.cpuMs, wallMs: end.wallMs - start.wallMs });
    return passed;
  };
  runner.on('stateChange', ({ data: { type, err } }) => {
    if (type === 'test-failed' || type === 'hook-failed') fail(err);
  });
  // As in AVA, a test may handle a rejection late.
  const unhandled = new Map<Promise<unknown>, Outcome>();
  process.removeAllListeners('unhandledRejection').removeAllListeners('rejectionHandled');
  process.on('unhandledRejection', (error, promise) => unhandled.set(promise, failureOf(title, error)));
  process.on('rejectionHandled', (promise) => unhandled.delete(promise));
  process.removeAllListeners('uncaughtException').on('uncaughtException', fail);

  const finished = Promise.race([runner.once('finish'), runner.once('error').then(({ data }) => fail(data))]);
  allow(loadLimit);
  try {
    await modulesOf(mutant).run(`${dist}test/${file}`);
  } catch (error) {
    failure = { type: 'invalid', error: String(error), isUnloadable: isLoadError(error) };
    return failure;
  }
  await finished;
  return failure ?? [...unhandled.values()][0] ?? { type: 'passed', times };
}

/** A test in virtual time that does nothing waits in vain. AVA does not notice that while a port is open. */
function exitWhenIdle(): NodeJS.Timeout {
  let last = performance.eventLoopUtilization();
  return setInterval(() => {
    if (performance.eventLoopUtilization(last).utilization < 0.01) process.exit(1);
    last = performance.eventLoopUtilization();
  }, idleLimitMs).unref();
}

/** The unbroken code also gets new modules, so that a test that cannot be loaded twice does not seem to kill. */
function modulesOf(mutant: Request['mutant']): Modules {
  if (current === null || current.compiled !== mutant?.compiled) {
    const replaced = new Map(mutant === null ? [] : [[`${dist}src/${mutant.module}`, mutant.compiled]]);
    current = { compiled: mutant?.compiled, modules: new Modules(dist, replaced, test) };
  }
  return current.modules;
}

/** Whether an import cannot be resolved. A mutant may well make the top-level code of a test file throw something else. */
function isLoadError(error: unknown): boolean {
  return /SyntaxError|ReferenceError|ENOENT|Cannot find/u.test(String(error));
}

function failureOf(title: string | undefined, cause: unknown): Outcome {
  const error = inspect(cause, { depth: 4, breakLength: Infinity });
  // Mutants are compiled without a type check, so one can use a name that its file no longer has.
  const unknownName = /ReferenceError.*?(\w+ is not defined)/su.exec(error)?.[1];
  if (unknownName !== undefined) return { type: 'invalid', error: unknownName, isUnloadable: true };
  return title === undefined ? { type: 'invalid', error } : { type: 'failed', title, error };
}

function send(report: Report): void {
  process.send?.(report);
}

// The threads and child processes of the tests must not inherit the flags of this process.
process.execArgv = [];
process.on('message', async (request: Request) => {
  // AVA fails a test that waits for nothing when the event loop is empty, which the channel would prevent.
  process.channel?.unref();
  const outcome = await run(request);
  allow(noLimit);
  process.channel?.ref();
  send(outcome);
});
