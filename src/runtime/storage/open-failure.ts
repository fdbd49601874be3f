/** The error for a disk store that cannot be opened. */
import { ElectorateError, type ErrorCode } from '../../base/errors.js';
import { describeFileError } from '../../base/files/file-errors.js';
import { noOlderCopy } from './store.js';

export function openFailure(code: ErrorCode, path: string, why: string, cause?: unknown): ElectorateError {
  const advice = code === 'storeLost' ? `. ${noOlderCopy}` : '';
  return new ElectorateError(code, `Cannot open the store at ${path}: ${why}${advice}`, {
    details: { path },
    cause,
  });
}

/** Converts an error of the file system, which proves no loss. An error of electorate stays as it is. */
export function unusableStore(path: string, error: unknown): ElectorateError {
  if (error instanceof ElectorateError) return error;
  return openFailure('dataDirUnusable', path, describeFileError(error, path), error);
}
