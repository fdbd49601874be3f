/** Handles signals, and maps errors to an exit code and a short message without a stack trace. */
import { constants } from 'node:os';
import { inspect } from 'node:util';
import { plainText } from '../base/text/plain-text.js';
import { ElectorateError, messageOf, type ErrorCode } from '../base/errors.js';
import { withoutKeys } from '../base/text/secrets.js';

/** The abort reason of the signal returned by {@link untilInterrupted}. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
  /** 128 plus the signal number, as in a shell. A closed pipe (`up | head`) is not a failure and gives 0. */
  readonly exitCode: number;

  constructor(signal: 'SIGINT' | 'SIGTERM' | 'SIGHUP' | 'SIGPIPE') {
    super(`Interrupted by ${signal}`);
    this.exitCode = signal === 'SIGPIPE' ? 0 : 128 + constants.signals[signal];
  }
}

/**
 * A second signal within this many ms is ignored, because npm and npx forward a Ctrl-C that the terminal has
 * already delivered.
 */
const repeatMs = 300;

/**
 * Returns a signal that aborts on SIGINT, SIGTERM, SIGHUP or a write error on stdout, so that the command can
 * save its results and clean up. A second OS signal exits immediately. Call this only from commands that
 * observe the returned signal, because it replaces the default handlers.
 */
export function untilInterrupted(): AbortSignal {
  const controller = new AbortController();
  let firstMs = 0;
  process.stdout.once('error', () => controller.abort(new Interrupted('SIGPIPE')));
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(name, () => {
      const reason = new Interrupted(name);
      // Windows emits SIGHUP when the console closes, but cannot send it.
      if (name === 'SIGHUP' && process.platform !== 'win32') process.once('exit', endByHangUp);
      if (!controller.signal.aborted) {
        firstMs = performance.now();
        controller.abort(reason);
      } else if (performance.now() - firstMs > repeatMs) {
        // Exit hooks still remove the temporary folders.
        process.exit(reason.exitCode);
      }
    });
  }
  return controller.signal;
}

/**
 * Runs as the last exit hook and re-raises SIGHUP. Otherwise Node.js would try to reset the closed terminal,
 * fail, and abort with a stack trace.
 */
function endByHangUp(): void {
  process.removeAllListeners('SIGHUP');
  process.kill(process.pid, 'SIGHUP');
}

/** The handler of uncaught errors. A command that runs a user's code replaces it. */
export const uncaught: { handle: (error: unknown) => void } = { handle: () => {} };

/** The error codes that the user can fix by changing the command line. */
const usageErrors: ReadonlySet<ErrorCode> = new Set([
  'invalidOption',
  'dataDirUnusable',
  'storeForeign',
  'storeLocked',
  'resultUnreadable',
]);

/**
 * Returns the message for stderr (empty after an interruption) and the exit code: 1 for a failure, 2 for a
 * usage error.
 */
export function exitStatusOf(
  error: unknown,
  debug: boolean = process.env['ELECTORATE_DEBUG'] !== undefined,
): { readonly line: string; readonly exitCode: number } {
  if (error instanceof Interrupted) return { line: '', exitCode: error.exitCode };
  const isUsage = error instanceof ElectorateError && usageErrors.has(error.code);
  // System call errors, such as a full disk or a denied permission, are not bugs either.
  const isKnown = error instanceof ElectorateError || (Error.isError(error) && 'syscall' in error);
  const message = isKnown
    ? error.message
    : `This is a bug in electorate: ${messageOf(error).split('\n', 1)[0]}`;
  const request = isKnown ? '' : '. Please report it, with the output of a run with ELECTORATE_DEBUG=1';
  const line = debug ? inspect(error) : `error: ${message}${request}`;
  return { line, exitCode: isUsage ? 2 : 1 };
}

/**
 * Formats a message as a line for stderr. It is wrapped only for a terminal: in a log file or a pipe, it stays on
 * one line for grep. Control codes become symbols and private keys are left out, because a message may quote any text.
 */
export function stderrLine(message: string): string {
  const { isTTY, columns } = process.stderr;
  const text = plainText(withoutKeys(message));
  return `${isTTY && columns > 0 ? wrapMessage(text, columns) : text}\n`;
}

/** Wraps an error message at spaces. A word longer than a line stays whole, so that paths and URLs can still be copied. */
export function wrapMessage(message: string, columns: number): string {
  const line = new RegExp(`(.{1,${columns}}|\\S+)(?: +|$)`, 'gu');
  return message
    .split('\n')
    .map((paragraph) => paragraph.replaceAll(line, '$1\n').trimEnd())
    .join('\n');
}
