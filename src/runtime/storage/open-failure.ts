/** The error for a disk store that cannot be opened. */
import { ElectorateError, type ErrorCode } from '../../base/errors.js';
import { noOlderCopy } from './store.js';

export function openFailure(code: ErrorCode, path: string, why: string, cause?: unknown): ElectorateError {
  const advice = code === 'storeLost' ? `. ${noOlderCopy}` : '';
  return new ElectorateError(code, `Cannot open the store at ${path}: ${why}${advice}`, {
    details: { path },
    cause,
  });
}
