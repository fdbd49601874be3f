/** Describes why a node has failed as plain data, which keeps its meaning across threads, processes and hosts. */
import { errnoOf } from './errno.js';
import { ElectorateError, messageOf, type ErrorCode, type ErrorDetails } from './errors.js';

/** The part of a node that has failed: your state machine, the store, or the node's own thread or process. */
export type FailureSource = 'stateMachine' | 'store' | 'node';

/** Code decides by `source`, `code` and `errno`. The other fields are for people. */
export interface Failure {
  readonly source: FailureSource;
  readonly code: ErrorCode;
  /** The name of the system's error, such as `'ENOSPC'`, or null if there is none. */
  readonly errno: string | null;
  readonly reason: string;
  /** The frames of the stack, each after a line break. Empty if there are none. */
  readonly stack: string;
}

/** Carries a failure through a rejection or the `error` event of a `Worker`. Its message includes the stack. */
export class FailureError extends ElectorateError {
  readonly failure: Failure;

  constructor(failure: Failure, context?: { readonly details?: ErrorDetails; readonly cause?: unknown }) {
    super(failure.code, failure.reason + failure.stack, context);
    this.failure = failure;
  }
}

const defaultCodes = { stateMachine: 'stateMachineFailed', store: 'storeFailed', node: 'nodeDown' } as const;

export function isFailureSource(value: unknown): value is FailureSource {
  return typeof value === 'string' && Object.hasOwn(defaultCodes, value);
}

/**
 * Describes an error of this package or of Node.js, or a reason without an error. A {@link FailureError} keeps its own
 * source and stack.
 */
export function failureOf(source: FailureSource, thrown: unknown, stack = ''): Failure {
  // The `error` event of a `Worker` keeps the fields of an error, but not its class.
  const { failure } = Object(thrown) as Partial<FailureError>;
  if (failure !== undefined) return failure;
  const code = thrown instanceof ElectorateError ? thrown.code : defaultCodes[source];
  return { source, code, errno: errnoOf(thrown), reason: messageOf(thrown), stack };
}

/** Describes what a state machine's thread has thrown. No field of the user's error can blame the store. */
export function machineFailure(thrown: unknown, reason: string, stack: string): Failure {
  const hasNoThread = (Object(thrown) as NodeJS.ErrnoException).code === 'ERR_WORKER_INIT_FAILED';
  const source = hasNoThread ? 'node' : 'stateMachine';
  return { source, code: 'stateMachineFailed', errno: errnoOf(thrown), reason, stack };
}

/** Puts `context` before the reason of a failure, and optionally gives it the code that callers see. */
export function inContext(context: string, failure: Failure, code: ErrorCode = failure.code): Failure {
  return { ...failure, code, reason: `${context}: ${failure.reason}` };
}
