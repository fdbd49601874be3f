/** Recognizes the errors with which client libraries reject a request whose signal has aborted. */
import { inspect } from 'node:util';
import { isError } from '../base/errors.js';

const cancelWords = /abort|cancel/iu;

/** The names and classes that libraries reserve for a request that its own caller has aborted. */
const abortErrorNames: ReadonlySet<unknown> = new Set([
  'AbortError',
  'APIUserAbortError',
  'CancelError',
  'CanceledError',
  'CancelledError',
  'RequestAbortedError',
]);

/** The SQLSTATE `query_canceled` of PostgreSQL. */
const queryCanceled = '57014';

/** gRPC and Connect begin a message with the name of its status. The code 1 alone could be an exit code. */
const rpcCancelled = /^(?:1 CANCELLED|\[canceled\])/u;

/**
 * Whether `thrown` or one of its causes is the abort `reason`, or has a name, class or code that says abort or cancel.
 * Those words do not count in a message, where real failures use them too: "current transaction is aborted".
 *
 * @param wrappers The errors that lead to `thrown`, because causes can form a cycle.
 */
export function isCancellation(thrown: unknown, reason: unknown, wrappers: readonly unknown[] = []): boolean {
  if (thrown === reason) return true;
  if (typeof thrown !== 'object' || thrown === null || wrappers.includes(thrown)) return false;
  const { name, code, message, cause, errors } = thrown as Readonly<Record<string, unknown>>;
  const isInner = (inner: unknown): boolean => isCancellation(inner, reason, [...wrappers, thrown]);
  return (
    [name, code, ...classNamesOf(thrown)].some(
      (word) => typeof word === 'string' && cancelWords.test(word),
    ) ||
    code === queryCanceled ||
    (code === 1 && rpcCancelled.test(String(message))) ||
    // `node:http` fails like this while a response body is being read, as in a download with the AWS SDK.
    (code === 'ECONNRESET' && message === 'aborted') ||
    isInner(cause) ||
    (Array.isArray(errors) && errors.length > 0 && errors.every(isInner))
  );
}

/**
 * Whether the signal has caused `thrown`: its root cause is the abort `reason` or a standard abort error, or it
 * aggregates only such errors. Any other cancellation may be a real failure, such as a timeout with the code
 * `ECONNABORTED`.
 */
export function isCausedBySignal(
  thrown: unknown,
  reason: unknown,
  wrappers: readonly unknown[] = [],
): boolean {
  if (thrown === reason) return true;
  if (typeof thrown !== 'object' || thrown === null || wrappers.includes(thrown)) return false;
  const { name, cause, errors } = thrown as Readonly<Record<string, unknown>>;
  const isInner = (inner: unknown): boolean => isCausedBySignal(inner, reason, [...wrappers, thrown]);
  if (isInner(cause)) return true;
  if (Array.isArray(errors) && errors.length > 0) return errors.every(isInner);
  // An abort error with another cause comes from another signal, such as that of a timeout.
  if (isError(cause)) return false;
  return [name, ...classNamesOf(thrown)].some((word) => abortErrorNames.has(word));
}

/** Gives the name, code and message of an error and of its causes. Other fields may hold a request's credentials. */
export function describeCancellation(thrown: unknown, wrappers: readonly unknown[] = []): string {
  if (typeof thrown !== 'object' || thrown === null) return inspect(thrown);
  const { name, code, message, cause, errors } = thrown as Readonly<Record<string, unknown>>;
  const own = [name === 'Error' ? classNamesOf(thrown)[0] : name, code, message]
    .filter((part) => typeof part === 'string' && part !== '')
    .join(': ');
  const path = [...wrappers, thrown];
  const causes = [cause, ...(Array.isArray(errors) ? errors : [])]
    .filter((inner) => inner !== undefined && !path.includes(inner))
    .map((inner) => describeCancellation(inner, path));
  return causes.length === 0 ? own : `${own} (caused by ${causes.join('; ')})`;
}

function classNamesOf(value: object): unknown[] {
  const prototype = Reflect.getPrototypeOf(value);
  return prototype === null ? [] : [prototype.constructor?.name, ...classNamesOf(prototype)];
}
