/**
 * Retries each proposal until its outcome is known. A client session ensures that nodes apply it only once
 * (§6.3).
 */
import { ElectorateError, messageOf } from '../../base/errors.js';
import { maxSessions } from '../../base/limits.js';
import type { LogIndex } from '../../raft/brands.js';
import type { Proposal, Ticket } from '../../raft/log.js';
import { PendingCalls, type RaceOptions } from '../../base/pending-calls.js';
import type { Applied } from './call-results.js';

type CallOptions = Pick<RaceOptions, 'signal'>;

/**
 * Proposes to the leader, and moves on to the next leader as long as nothing was replicated.
 *
 * @param isRetry Whether an earlier attempt may have been replicated. If so, a refusal of this attempt does
 * not settle the outcome.
 */
type Attempt = (proposal: Proposal, options: CallOptions, isRetry: boolean) => Promise<Applied<unknown>>;

/** An attempt to open a session, and the number of callers that wait for it. */
interface Opening {
  readonly done: Promise<void>;
  readonly abandon: AbortController;
  callers: number;
}

export class SessionClient {
  readonly #attempt: Attempt;
  #session: Session | null = null;
  #opening: Opening | null = null;

  constructor(attempt: Attempt) {
    this.#attempt = attempt;
  }

  async propose(json: string, options: CallOptions): Promise<Applied<unknown>> {
    const session = this.#session ?? (await this.#open(options));
    const number = session.begin();
    try {
      for (let isRetry = false; ; isRetry = true) {
        try {
          const ticket = session.ticketOf(number);
          return await this.#attempt({ type: 'command', json, ticket }, options, isRetry);
        } catch (error) {
          const code = error instanceof ElectorateError ? error.code : null;
          // `commandFailed` is a definite outcome. Any other error of a retry leaves open whether an earlier
          // attempt was committed.
          if (code !== 'outcomeUnknown' || options.signal?.aborted === true)
            throw isRetry && code !== 'commandFailed' && code !== 'auditFailed'
              ? mayBeCommitted(error)
              : error;
          if (!isExpired(error)) continue;
          if (this.#session === session) this.#session = null;
          // Only a first attempt may move to a new session. After a retry, the command may already have been
          // applied in the old one.
          if (isRetry) throw error;
          return await this.propose(json, options);
        }
      }
    } finally {
      session.end(number);
    }
  }

  /**
   * Opens the session that all callers share. The attempt goes on until its last caller aborts. If it ended
   * with the first, the longest-waiting caller would take over each time, with no time left to finish.
   */
  async #open(options: CallOptions): Promise<Session> {
    while (this.#session === null) {
      options.signal?.throwIfAborted();
      const opening = (this.#opening ??= this.#beginOpening());
      opening.callers += 1;
      try {
        await new PendingCalls().race(opening.done, options);
      } catch (error) {
        options.signal?.throwIfAborted();
        // This caller has joined an attempt that all earlier callers had abandoned.
        if (opening.abandon.signal.aborted) continue;
        // After `outcomeUnknown` the session may exist, but its id is unknown, so open another one. Any other
        // error fails all callers, because one attempt for each would take quadratic time.
        if (!(error instanceof ElectorateError && error.code === 'outcomeUnknown')) throw error;
      } finally {
        opening.callers -= 1;
        if (opening.callers === 0) opening.abandon.abort();
      }
    }
    return this.#session;
  }

  #beginOpening(): Opening {
    const abandon = new AbortController();
    const done = this.#attempt({ type: 'session', limit: maxSessions }, { signal: abandon.signal }, false)
      .then(({ index }) => void (this.#session = new Session(index)))
      .finally(() => (this.#opening = null));
    return { done, abandon, callers: 0 };
  }
}

class Session {
  readonly #id: LogIndex;
  #lastNumber = 0;
  readonly #unanswered = new Set<number>();
  #lowestUnanswered = 1;

  constructor(id: LogIndex) {
    this.#id = id;
  }

  /** Returns the sequence number for a new command. */
  begin(): number {
    this.#lastNumber += 1;
    this.#unanswered.add(this.#lastNumber);
    return this.#lastNumber;
  }

  ticketOf(number: number): Ticket {
    return { session: this.#id, number, unanswered: this.#lowestUnanswered };
  }

  /** Marks a command as finished, so that nodes may discard its cached result. */
  end(number: number): void {
    this.#unanswered.delete(number);
    while (this.#lowestUnanswered <= this.#lastNumber && !this.#unanswered.has(this.#lowestUnanswered)) {
      this.#lowestUnanswered += 1;
    }
  }
}

function mayBeCommitted(cause: unknown): ElectorateError {
  return new ElectorateError(
    'outcomeUnknown',
    `The proposal may or may not be committed. ${messageOf(cause)}`,
    {
      cause,
    },
  );
}

function isExpired(error: unknown): boolean {
  return error instanceof ElectorateError && error.details['sessionExpired'] === true;
}
