/**
 * Gives one call of a state machine its own clock and `Math.random`. Two instances that run within one millisecond
 * would otherwise agree on the time. The globals are replaced only while that call or its continuations run.
 * A module-level copy such as `const { now } = Date` escapes that, so its finding may name the wrong cause.
 */
import { promiseHooks } from 'node:v8';
import { streamOf } from '../../../base/random-streams.js';
import { realTimeout } from '../../../base/time/real-timers.js';
import { drawBetween, type RandomState } from '../../../raft/random.js';
import { allClocks, exportedClocks } from './clocks.js';
import { replace, replaceNamedExports } from './replace.js';

/** What a call reads from outside its instance. Equal surroundings give equal readings. */
export interface Surroundings {
  /** The first reading of the clock. Each further one is a millisecond later, so that a busy wait ends. */
  readonly nowMs: number;
  readonly seed: number;
  /** The range of the first random number. Later ones are uniform, so that a loop of draws ends. */
  readonly firstDraw: readonly [min: number, max: number];
}

export type Source = 'the clock' | '`Math.random`';

type Readers = Readonly<Record<'now' | 'draw', () => number>>;

/** The clock and the random numbers of the call that is running, if any. */
let running: Readers | null = null;
const runningClock = (): (() => number) | undefined => running?.now;

let importedClocks: Promise<void> | undefined;

/** Lets {@link within} also reach a clock that is imported by name, as in `import { hrtime } from 'node:process'`. */
export function reachImportedClocks(): Promise<void> {
  return (importedClocks ??= replaceNamedExports(() => exportedClocks(runningClock)));
}

/**
 * Runs `call`, and adds what it reads to `sources`. A promise that it returns rejects after `timeoutMs` of real time.
 *
 * @param isResumed Whether the running continuation, which an earlier call has left, counts as a part of this call.
 */
export function within<T>(
  { nowMs, seed, firstDraw }: Surroundings,
  sources: Set<Source>,
  timeoutMs: number,
  call: () => T | Promise<T>,
  isResumed?: () => boolean,
): T | Promise<T> {
  let readings = 0;
  let random: RandomState | undefined;
  const now = (): number => {
    sources.add('the clock');
    return nowMs + readings++;
  };
  const draw = (): number => {
    sources.add('`Math.random`');
    const [min, max] = random === undefined ? firstDraw : [0, 1];
    return drawBetween((random ??= streamOf(seed, 'audit')), min, max);
  };

  let undo: (() => void)[] = [];
  const enter = (): void => {
    const realRandom = Math.random;
    const replacements = allClocks(runningClock);
    replacements.push([Math, 'random', () => running?.draw() ?? realRandom()]);
    running = { now, draw };
    undo = [...replacements.map(replace), () => (running = null)];
  };
  const leave = (): void => undo.splice(0).forEach((restore) => restore());

  const continuations = new WeakSet<Promise<unknown>>();
  const unhook = promiseHooks.createHook({
    init: (promise) => void (undo.length > 0 && continuations.add(promise)),
    before: (promise) => void ((continuations.has(promise) || isResumed?.()) && enter()),
    after: leave,
  }) as () => void;
  let result: T | Promise<T> | undefined;
  try {
    enter();
    result = call();
  } finally {
    leave();
    if (!(result instanceof Promise)) unhook();
  }
  return result instanceof Promise ? inTime(result, timeoutMs).finally(unhook) : result;
}

function inTime<T>(pending: Promise<T>, timeoutMs: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = realTimeout(timeoutMs, () =>
      reject(new Error(`a method did not return within ${timeoutMs} ms`)),
    );
    pending.finally(cancel).then(resolve, reject);
  });
}
