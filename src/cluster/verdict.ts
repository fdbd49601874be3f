/** Decides whether a script's cluster has broken in a way that the script did not expect, so that `stop()` rejects. */
import { ElectorateError } from '../base/errors.js';
import type { NodeId } from '../raft/brands.js';
import type { TroubleListener } from '../runtime/client/warnings.js';
import { failureKindOf, type AnyEvent, type TroubleRule } from '../runtime/supervision/event-classes.js';

interface Failure {
  /** The event, or null for the error of a listener, which no wait excuses. */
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
    const advice =
      `If the script expects this, call \`cluster.waitFor('${type}')\` before the failure, and await it. ` +
      'That excuses all failures of this type, and the halts and exits that follow from them.';
    const error = new ElectorateError('unexpectedFailure', `${describe()}\n${advice}${this.#origin}`, {
      details: { type, node },
    });
    this.#failures.set(key, { event, error });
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
    if (kind === undefined) return;
    this.#expectedTypes.add(event.type);
    this.#expectedKinds.add(kind);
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

  #isExpected(event: AnyEvent): boolean {
    return this.#expectedTypes.has(event.type) || this.#expectedKinds.has(this.#kinds.get(event));
  }
}
