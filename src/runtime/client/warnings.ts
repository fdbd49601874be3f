/** Turns the trouble of nodes into process warnings, which a program without a listener also sees. */
import { warn } from '../../base/warn.js';
import type { NodeId } from '../../raft/brands.js';
import {
  classify,
  newEventContext,
  type AnyEvent,
  type EventContext,
  type TroubleRule,
} from '../supervision/event-classes.js';

/** A node that keeps failing for one reason causes one warning in this time, in ms. */
const repeatAfterMs = 60_000;

/** Learns of all trouble, also of that which is silent or repeated. */
export interface TroubleListener {
  onTrouble(event: AnyEvent, rule: TroubleRule, describe: () => string): void;
  onListenerError(error: unknown): void;
}

interface WarningOptions {
  readonly listener?: TroubleListener | undefined;
  readonly isAudited?: boolean;
  /** Takes each warning instead of this process. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

export class Warnings {
  readonly #origin: string;
  readonly #context: EventContext;
  readonly #warn: (message: string) => void;
  readonly #listener: TroubleListener | undefined;
  /** The nodes whose last snapshot failed. They keep trying, but only the first failure is a warning. */
  readonly #failing = new Set<NodeId>();
  /** When each recent failure was last reported, by node or type of event, and by reason. */
  readonly #reportedMs = new Map<string, number>();

  /** @param origin The end of each warning, such as the seed of a simulation. */
  constructor(origin = '', { isAudited = false, onWarning = warn, listener }: WarningOptions = {}) {
    this.#context = newEventContext(isAudited);
    this.#origin = origin;
    this.#warn = onWarning;
    this.#listener = listener;
  }

  observe(event: AnyEvent): void {
    if (event.type === 'snapshotTaken' || event.type === 'snapshotInstalled')
      this.#failing.delete(event.node);
    const rule = classify(event, this.#context);
    if (rule === null) return;
    const describe = (): string => rule.describe(event, this.#context);
    this.#listener?.onTrouble(event, rule, describe);
    if (rule.isSilent) return;
    if (event.type === 'snapshotFailed') {
      if (this.#failing.has(event.node)) return;
      this.#failing.add(event.node);
    }
    if (rule.repeatKey !== undefined && this.#isRepeated(event.atMs, ...rule.repeatKey(event))) return;
    this.#warn(describe() + this.#origin);
  }

  /** Reports what an event listener has thrown. The warning keeps the error's own name. */
  reportListenerError(error: unknown): void {
    this.#listener?.onListenerError(error);
    process.emitWarning(Error.isError(error) ? error : String(error));
  }

  /** Whether this reason was reported of the subject recently. If not, it counts as reported now. */
  #isRepeated(atMs: number, subject: string | null, reason: string): boolean {
    for (const [key, reportedMs] of this.#reportedMs)
      if (atMs - reportedMs >= repeatAfterMs) this.#reportedMs.delete(key);
    // The numbers in a reason, such as indexes and times, often differ between two attempts.
    const key = `${subject} ${reason.replaceAll(/\d+/gu, '')}`;
    if (this.#reportedMs.has(key)) return true;
    this.#reportedMs.set(key, atMs);
    return false;
  }
}
