/** One of the audit's own instances of a state machine, with what its latest call returned and left behind. */
import { inspect, types } from 'node:util';
import { deserialize } from 'node:v8';
import { snapshotToJson } from '../../../base/options/json.js';
import type { MachineClass } from '../../../runtime/machine/load-class.js';
import {
  describe,
  readResult,
  readThrown,
  writeResult,
  writeThrown,
} from '../../../runtime/machine/results.js';
import { isThenable } from '../../../runtime/machine/state-machine-host.js';
import { differenceOf, promiseIn, type Difference } from './difference.js';
import { promiseAt, type Finding } from './finding.js';
import { collectIfDue } from './garbage.js';
import { within, type Source, type Surroundings } from './surroundings.js';
import { Timers } from './timers.js';

/** A snapshot as JSON or bytes. */
export type Saved = string | Buffer;

/** What a client would get from a call. */
interface Outcome {
  readonly result?: unknown;
  readonly error?: { readonly message: string; readonly code?: unknown };
}

/** `snapshot` or `restore` has thrown, or the snapshot is refused. */
export class SnapshotError extends Error {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.note);
    this.finding = finding;
  }
}

export interface ProbeSetup {
  readonly Machine: MachineClass;
  /** The real time that one call may take. */
  readonly timeoutMs: number;
  /** The surroundings of every `snapshot`, so that one which notes its own time still compares equal. */
  readonly fixed: Surroundings;
  /** The latest snapshot that a probe has kept. Probes with an equal one share this copy. */
  latest: Saved;
}

export class Probe {
  readonly instance: InstanceType<MachineClass>;
  /** What the constructor, `apply` and `restore` have read. */
  readonly sources: Set<Source>;
  readonly timers: Timers = new Timers();
  outcome: Outcome = {};
  /** The path of a promise in the latest result. */
  promisePath: string | null = null;
  /** The snapshot after the latest call. `create` takes the first one. */
  saved: Saved = '';
  readonly #setup: ProbeSetup;

  private constructor(setup: ProbeSetup, sources: Set<Source>) {
    this.#setup = setup;
    this.sources = sources;
    this.instance = this.timers.own(() => new setup.Machine());
  }

  /** Creates an instance, and restores `saved` if that is given. */
  static async create(setup: ProbeSetup, surroundings: Surroundings, saved?: Saved): Promise<Probe> {
    collectIfDue(saved?.length ?? 0);
    const sources = new Set<Source>();
    const probe = await within(surroundings, sources, setup.timeoutMs, () => new Probe(setup, sources));
    if (saved === undefined) probe.saved = await probe.#snapshot();
    else {
      const snapshot: unknown = typeof saved === 'string' ? JSON.parse(saved) : new Uint8Array(saved);
      const restore = (): unknown => probe.instance.restore(snapshot as never);
      await probe.#run(surroundings, sources, restore, () => {}, failureOf('restore'));
    }
    return probe;
  }

  /** Applies a command or runs a query, and updates `outcome` and `saved`. */
  async call(method: 'apply' | 'query', json: string, surroundings: Surroundings): Promise<void> {
    const returned = (value: unknown): void => {
      const result = readResult(writeResult(value)).value;
      this.outcome = { result };
      this.promisePath = result === undefined ? null : promiseIn(value, 'result');
    };
    const threw = (thrown: unknown): void => {
      this.outcome = { error: { ...readThrown(writeThrown(thrown)), message: describe(thrown) } };
    };
    const call = (): unknown => this.instance[method]?.(JSON.parse(json));
    await this.#run(surroundings, method === 'apply' ? this.sources : new Set(), call, returned, threw);
  }

  /** Returns how the state has changed since the latest call returned, or null. */
  async drift(): Promise<Difference | null> {
    return stateDifference(this.saved, await this.#snapshot());
  }

  /** Runs the pending timers now. Returns whether there were any. */
  async runTimers(surroundings: Surroundings): Promise<boolean> {
    const { timers } = this;
    if (!timers.arePending) return false;
    const run = (): Promise<void> => timers.own(() => timers.runEarly());
    await within(surroundings, new Set(), this.#setup.timeoutMs, run, timers.isOwner);
    return true;
  }

  /** Ends the timers, which would keep the instance in memory. They run first, in case other instances share one. */
  async discard(): Promise<void> {
    await this.runTimers(this.#setup.fixed);
    this.timers.cancel(this.#setup.timeoutMs);
  }

  /** Takes the snapshot as soon as the method has finished, before any work that the method did not await. */
  async #run(
    surroundings: Surroundings,
    sources: Set<Source>,
    call: () => unknown,
    returned: (value: unknown) => void,
    threw: (error: unknown) => void,
  ): Promise<void> {
    let value: unknown;
    const start = (): unknown => {
      value = this.timers.own(call);
      return isThenable(value) ? (value = Promise.resolve(value)) : value;
    };
    const handled = within(surroundings, sources, this.#setup.timeoutMs, () =>
      attempt(start, returned, threw),
    );
    const snapshot = (): Promise<Saved> => this.#snapshot();
    [, this.saved] = await Promise.all([
      handled,
      isPending(value) ? value.then(snapshot, snapshot) : snapshot(),
    ]);
    if (isIdentical(this.saved, this.#setup.latest)) this.saved = this.#setup.latest;
    else this.#setup.latest = this.saved;
  }

  async #snapshot(): Promise<Saved> {
    const { instance } = this;
    return await within(this.#setup.fixed, new Set(), this.#setup.timeoutMs, () =>
      attempt(() => this.timers.own(() => instance.snapshot()), save, failureOf('snapshot')),
    );
  }
}

/** Compares two results or errors. */
export function outcomeDifference(a: Outcome, b: Outcome): Difference | null {
  return differenceOf(a.error, b.error, 'error', true) ?? differenceOf(a.result, b.result, 'result', true);
}

/** Compares two snapshots. Their order does not count, unless `isOrdered` is set. */
export function stateDifference(a: Saved, b: Saved, isOrdered = false): Difference | null {
  if (isIdentical(a, b)) return null;
  return differenceOf(contentOf(a), contentOf(b), 'state', isOrdered);
}

function isIdentical(a: Saved, b: Saved): boolean {
  return a === b || (Buffer.isBuffer(a) && Buffer.isBuffer(b) && a.equals(b));
}

/** Returns the data of a snapshot. Text or bytes are decoded if they hold JSON or come from `v8.serialize`. */
function contentOf(saved: Saved): unknown {
  const content: unknown = typeof saved === 'string' ? JSON.parse(saved) : saved;
  if (typeof content !== 'string' && !Buffer.isBuffer(content)) return content;
  try {
    return content[0] === 0xff ? deserialize(content as Buffer) : JSON.parse(content.toString());
  } catch {
    return content;
  }
}

function save(state: unknown): Saved {
  if (types.isUint8Array(state)) return Buffer.from(state);
  try {
    return snapshotToJson(state ?? null);
  } catch (error) {
    const path = promiseIn(state, 'state');
    throw path === null ? error : new SnapshotError(promiseAt(path));
  }
}

function failureOf(method: string): (cause: unknown) => never {
  return (cause) => {
    if (cause instanceof SnapshotError) throw cause;
    const note = `\`${method}\` failed: ${describe(cause)}`;
    throw new SnapshotError({ kind: 'snapshot', path: 'state', note, cause });
  };
}

/** Like `then` and `catch`, but synchronous if `call` is. */
function attempt<T>(
  call: () => unknown,
  then: (value: unknown) => T,
  failed: (error: unknown) => T,
): T | Promise<T> {
  try {
    const value = call();
    return isThenable(value) ? Promise.resolve(value).then(then).catch(failed) : then(value);
  } catch (error) {
    return failed(error);
  }
}

/** Only `inspect` reads the state of a promise without letting other continuations run first. */
function isPending(value: unknown): value is Promise<unknown> {
  return types.isPromise(value) && inspect(value, { depth: 0 }).includes('<pending>');
}
