/**
 * The option `audit`: feeds each committed command once, and each query, to a `Trial`. It never calls the instances of
 * the nodes.
 */
import type { ElectorateError } from '../../../base/errors.js';
import { unflattenEntries } from '../../../base/flat-entries.js';
import { realSleep } from '../../../base/time/real-timers.js';
import { warn } from '../../../base/warn.js';
import type { ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import type { Entry } from '../../../raft/log.js';
import type { MachineClass } from '../../../runtime/machine/load-class.js';
import type { ToMachine } from '../../../runtime/machine/machine-thread.js';
import { describe } from '../../../runtime/machine/results.js';
import { Sessions } from '../../../runtime/machine/sessions.js';
import { auditError, type Finding, type Step } from './finding.js';
import { SnapshotError } from './probe.js';
import { trackTimers } from './timers.js';
import { Trial } from './trial.js';

/** The real time that work which `apply` did not await gets to show itself, in ms. */
const lateWorkMs = 25;

/** Stops the cluster during `work`. The audit therefore takes no virtual time, and its checks never overlap. */
type Freeze = (work: () => Promise<void>) => Promise<void>;

export class Audit {
  /** The first finding, which ends the audit. */
  failure: ElectorateError | null = null;
  onFailed: (error: ElectorateError) => void = () => {};
  /** The class that a node has loaded last. */
  Machine: MachineClass;
  readonly #seed: number;
  readonly #timeoutMs: number;
  readonly #freeze: Freeze;
  readonly #sessions = new Sessions();
  /** The queries that have been checked since the latest command. */
  readonly #asked = new Set<string>();
  #trial: Trial | null = null;
  #stopTracking: (() => void) | null = null;
  #step: Step = { index: null, command: null, query: null };
  #lastIndex = 0;
  #isOver = false;

  constructor(
    Machine: MachineClass,
    { seed, stateMachineTimeoutMs }: ResolvedClusterOptions,
    freeze: Freeze,
  ) {
    this.#freeze = freeze;
    this.Machine = Machine;
    this.#seed = seed;
    this.#timeoutMs = stateMachineTimeoutMs;
  }

  /** Checks a request to any node's state machine, before that one runs it. Never rejects. */
  readonly see = (request: ToMachine): Promise<void> =>
    this.#freeze(async () => {
      if (request.type === 'apply')
        for (const entry of unflattenEntries(request.entries)) await this.#apply(entry);
      if (request.type === 'query') for (const query of request.queries) await this.#query(query);
    });

  /** Makes the last check, once the nodes have stopped. Rejects with the finding, if there has been one. */
  async finish(): Promise<void> {
    if (!this.#isOver) await this.#freeze(() => this.#conclude(null));
    if (this.failure !== null) throw this.failure;
  }

  async #apply({ index, payload }: Entry): Promise<void> {
    if (index <= this.#lastIndex) return;
    this.#lastIndex = index;
    if (payload.type === 'session') this.#sessions.open(index, payload.limit);
    if (payload.type !== 'command') return;
    const { json, ticket } = payload;
    const apply = async (): Promise<null> => {
      this.#asked.clear();
      await this.#check('apply', json, { index, command: json, query: null });
      return null;
    };
    await (ticket === undefined ? apply() : this.#sessions.applyOnce(ticket, apply));
  }

  async #query(query: string): Promise<void> {
    if (this.#asked.has(query)) return;
    this.#asked.add(query);
    await this.#check('query', query, { ...this.#step, query });
  }

  async #check(method: 'apply' | 'query', json: string, step: Step): Promise<void> {
    if (this.#isOver || this.#trial?.isHalted === true) return;
    this.#step = step;
    try {
      this.#stopTracking ??= trackTimers();
      this.#trial = await (this.#trial?.of(this.Machine) ?? Trial.create(this.Machine, this.#timeoutMs));
      const finding = await this.#trial[method](json, step);
      if (finding !== null) await this.#conclude(finding);
    } catch (error) {
      if (error instanceof SnapshotError) return await this.#conclude(error.finding);
      this.#isOver = true;
      this.#release();
      warn(
        `The audit of seed ${this.#seed} has ended early, at index ${this.#lastIndex}: ${describe(error)}`,
      );
    }
  }

  /** Work that an earlier command left running can look like any other cause, so it takes precedence. */
  async #conclude(suspected: Finding | null): Promise<void> {
    this.#isOver = true;
    await realSleep(lateWorkMs);
    const late = await this.#trial?.findUnawaited(suspected).catch(() => null);
    this.#release();
    const finding = late?.kind === 'unawaited' && suspected?.kind !== 'timer' ? late : (suspected ?? late);
    if (finding) this.onFailed((this.failure = auditError(finding, this.#step, this.#seed)));
  }

  #release(): void {
    this.#stopTracking?.();
    this.#trial = null;
  }
}
