/** What the command line adds to a measurement with `--system`: notes on stderr, and blame for uncaught errors. */
import { ElectorateError } from '../base/errors.js';
import type { Result } from '../lab/result/format/result.js';
import { InvariantError } from '../raft/invariant.js';
import type { SystemHooks } from '../lab/systems/adapter.js';
import { isBuiltIn } from '../lab/model/cell.js';
import { describeThrown } from '../lab/systems/failures.js';
import { listed } from '../base/text/format.js';
import type { Options } from './command.js';
import { stderrLine, uncaught } from './exit.js';
import { eraseLine } from './output/terminal.js';

/**
 * Runs a measurement of systems. An uncaught error of an adapter module fails it as a rejected call would, so that it
 * keeps its results and the members' logs.
 */
export async function withSystemHooks(
  cases: readonly Options[],
  measure: (hooks: SystemHooks) => Promise<Result>,
): Promise<Result> {
  const modules = [...new Set(cases.map(({ system }) => String(system)))].filter((word) => !isBuiltIn(word));
  const failed = new AbortController();
  const noted = new Set<string>();
  const notify = (text: string): void => {
    if (!noted.has(text)) process.stderr.write(`${eraseLine(process.stderr)}${stderrLine(`note: ${text}`)}`);
    noted.add(text);
  };
  const { handle: endCommand } = uncaught;
  const blame = (error: unknown): unknown =>
    modules.length === 0 || error instanceof InvariantError
      ? error
      : new ElectorateError(
          'systemFailed',
          `An error was not caught while the adapter ${listed(modules)} was running: ${describeThrown(error)}`,
          { cause: error },
        );
  uncaught.handle = (error) => {
    const blamed = blame(error);
    if (blamed === error) endCommand(error);
    else failed.abort(blamed);
  };
  try {
    const result = await measure({ notify, signal: failed.signal });
    // An error after the last turn has failed no case, and must not go unnoticed.
    if (!result.cells.some(({ failure }) => failure !== undefined)) failed.signal.throwIfAborted();
    return result;
  } finally {
    // The timers and sockets of an adapter can outlive the measurement.
    uncaught.handle = (error) => endCommand(blame(error));
  }
}
