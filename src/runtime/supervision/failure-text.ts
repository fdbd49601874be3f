/** Recovers a failure from the text that hosts and replicas of earlier releases send in its place. */
import { errnoDescribedBy, isErrno } from '../../base/errno.js';
import type { ErrorCode } from '../../base/errors.js';
import type { Failure, FailureSource } from '../../base/failure.js';
import { framesOf } from '../../base/stack-text.js';

export function failureFromText(code: ErrorCode, text: string): Failure {
  const stack = framesOf({ stack: text });
  const reason = text.replace(stack, '');
  const errno = reason.split(/\W/u).find(isErrno) ?? errnoDescribedBy(reason) ?? null;
  return { source: sourceOf(code, reason), code, errno, reason, stack };
}

function sourceOf(code: ErrorCode, reason: string): FailureSource {
  if (code === 'stateMachineFailed' || reason.includes('its state machine died')) return 'stateMachine';
  return code === 'nodeDown' || code === 'startFailed' ? 'node' : 'store';
}
