/** Recognizes the errors with which client libraries reject a request whose signal has aborted. */

const cancelWords = /abort|cancel/iu;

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

function classNamesOf(value: object): unknown[] {
  const prototype = Reflect.getPrototypeOf(value);
  return prototype === null ? [] : [prototype.constructor?.name, ...classNamesOf(prototype)];
}
