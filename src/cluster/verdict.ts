/** Decides whether a script's cluster has broken in a way that the script did not expect, so that `stop()` rejects. */
import { ElectorateError } from '../base/errors.js';
import type { NodeId } from '../raft/brands.js';
import type { TroubleListener } from '../runtime/client/warnings.js';
import { failureKindOf, type AnyEvent, type TroubleRule } from '../runtime/supervision/event-classes.js';

interface Failure {
  /** The event, or null for a failure that no later wait excuses, such as the error of a listener. */
  readonly event: AnyEvent | null;
  readonly error: unknown;
}

/** The failures of one cluster, and which of them its script has expected. */
export class Verdict implements TroubleListener {
  readonly #origin: string;
  /** The first failure of each type, kind and node, in the order of arrival. */
  readonly #failures = new Map<string, Failure>();
  /** The kind of each event that is a failure. */
  readonly #kinds = new WeakMap<AnyEvent, string>();
  readonly #expectedTypes = new Set<AnyEvent['type']>();
  readonly #expectedKinds = new Set<string | undefined>();

  /** @param origin The end of the error's message, such as the seed of a simulation. */
  constructor(origin: string) {
    this.#origin = origin;
  }

  onTrouble(event: AnyEvent, rule: TroubleRule, describe: () => string): void {
    const kind = failureKindOf(event, rule);
    if (kind === null) return;
    this.#kinds.set(event, kind);
    const { type, node } = event;
    const key = `${type} ${kind} ${node}`;
    if (this.#failures.has(key)) return;
    this.#failures.set(key, { event, error: this.#errorOf(type, node, describe()) });
  }

  /** Whether the script has awaited a stuck state machine, which excuses all that are stuck at the end. */
  get expectsStuck(): boolean {
    return this.#expectedTypes.has('machineStuck');
  }

  /** Takes a node whose state machine is stuck at the end. An earlier call that has returned is no failure. */
  onStuck(node: NodeId, waitsFor: string): void {
    const error = this.#errorOf('machineStuck', node, `Node ${node} waits for ${waitsFor}`);
    this.#failures.set(`stuck ${node}`, { event: null, error });
  }

  onListenerError(error: unknown): void {
    if (!this.#failures.has('listener')) this.#failures.set('listener', { event: null, error });
  }

  /**
   * Takes an event that `waitFor` has found. Only a failure excuses others, so a wait for the `exited` of a `crash`
   * hides no bug.
   */
  expect(event: AnyEvent): void {
    const kind = this.#kinds.get(event);
    if (kind !== undefined || event.type === 'machineStuck') this.#expectedTypes.add(event.type);
    if (kind !== undefined) this.#expectedKinds.add(kind);
  }

  /** Runs a call that starts nodes. If it rejects, the script has the error, so their failures meanwhile do not count. */
  async duringStart<T>(ids: readonly (NodeId | null)[], start: () => Promise<T>): Promise<T> {
    const earlier = new Set(this.#failures.keys());
    try {
      return await start();
    } catch (error) {
      for (const [key, { event }] of this.#failures)
        if (event !== null && ids.includes(event.node) && !earlier.has(key)) this.#failures.delete(key);
      throw error;
    }
  }

  /** Throws the first failure that the script has not expected. */
  check(): void {
    for (const { event, error } of this.#failures.values())
      if (event === null || !this.#isExpected(event)) throw error;
  }

  #errorOf(type: AnyEvent['type'], node: NodeId | null, what: string): ElectorateError {
    const advice =
      `If the script expects this, call \`cluster.waitFor('${type}')\` before the failure, and await it. ` +
      'That excuses all failures of this type, and the halts and exits that follow from them.';
    const details = { type, node };
    return new ElectorateError('unexpectedFailure', `${what}\n${advice}${this.#origin}`, { details });
  }

  #isExpected(event: AnyEvent): boolean {
    return this.#expectedTypes.has(event.type) || this.#expectedKinds.has(this.#kinds.get(event));
  }
}
