/** Counts the attempts to write that ended in an error, by their message. */
import { messageOf } from '../../base/errors.js';
import { briefText } from '../../base/text/plain-text.js';
import type { Run } from '../result/format/run.js';

/** Further kinds of error count only in the total, which bounds the memory. */
const maxKinds = 100;
const maxMessageLength = 200;

export class FailedAttempts {
  readonly #kinds = new Map<string, { readonly message: string; count: number }>();
  #count = 0;

  add(error: unknown): void {
    this.#count += 1;
    const message = briefText(messageOf(error).trim().replaceAll(/\s+/gu, ' '), maxMessageLength);
    // A port, a time or a request id makes no other kind of error, but an HTTP status does.
    const key = message.replaceAll(/(?<!(?:HTTP|status|code)\W{1,3})\b[\da-f]*\d[\da-f]*\b/giu, '#');
    const kind = this.#kinds.get(key);
    if (kind !== undefined) kind.count += 1;
    else if (this.#kinds.size < maxKinds) this.#kinds.set(key, { message, count: 1 });
  }

  figures(): Pick<NonNullable<Run['clients']>, 'failedAttempts' | 'commonestError'> {
    const [commonest] = [...this.#kinds.values()].toSorted((a, b) => b.count - a.count);
    return { failedAttempts: this.#count, ...(commonest && { commonestError: { ...commonest } }) };
  }
}
