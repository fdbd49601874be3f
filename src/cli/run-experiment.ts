/** Runs an experiment for a command: checks its outputs and limits, shows its progress and presents its result. */
import { randomBytes } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ElectorateError, messageOf } from '../base/errors.js';
import { tmpdirVariable } from '../base/files/files.js';
import type { Cell } from '../lab/model/cell.js';
import type { Result } from '../lab/result/format/result.js';
import type { ExperimentRun } from '../lab/run/experiment-run.js';
import { parseLimits } from '../lab/verdict/limits.js';
import { showExperiment } from '../report/live/experiment-page.js';
import { refuseOption } from '../base/options/option-table.js';
import { isMeasured } from '../report/setup/conditions.js';
import { describeElection } from '../report/words.js';
import type { Options } from './command.js';
import { reserveStreams } from '../report/output/destination.js';
import { exitStatusOf, Interrupted, stderrLine, untilInterrupted } from './exit.js';
import { resolveOutputs, type OutputFlags } from './output/flags.js';
import { ResultFile } from '../report/output/result-file.js';
import { showProgress } from './output/terminal.js';
import { withLimitsApplied } from '../lab/verdict/check-result.js';
import { presentResult } from './present-result.js';

/** A turn that has ended: its case, and the function that builds the partial result. */
interface Turn {
  readonly cell: Cell;
  readonly soFar: () => Result;
}

/**
 * Runs an experiment, writes its output files and prints the report. The report goes to stderr if a
 * document goes to stdout.
 *
 * @throws {ElectorateError} `invalidOption` before the run starts, or `resultUnwritable` after all other
 * output has been written.
 * @throws The error that ended the experiment, after its partial result has been reported.
 * @throws {Interrupted} If a signal ended the run early, after the partial result has been reported.
 */
export async function runAndReport(
  name: Result['experiment'],
  combinations: readonly [OutputFlags & Options, ...Options[]],
  measure: (run: ExperimentRun) => Promise<Result>,
): Promise<void> {
  const [flags] = combinations;
  // Results that nobody has asked for go to the temporary folder, which other users share.
  const isPrivate = typeof flags.json !== 'string' && typeof flags.report !== 'string';
  const {
    json,
    report: file,
    svg,
    csv,
  } = resolveOutputs(isPrivate ? withTempFiles(name, flags) : flags, `"experiment":"${name}"`);
  const { limits, warnings } = parseLimits((flags['failAbove'] ?? []) as string[], name, combinations);
  for (const warning of warnings) process.stderr.write(stderrLine(`warning: ${warning}`));
  if (flags['page'] === true && combinations.some(({ engine }) => engine === 'simulation'))
    refuseOption('page', true, 'to be omitted in a simulation (use `electorate up --page` to watch one)');
  for (const option of ['system', 'contention'])
    if (flags['page'] === true && option in flags)
      refuseOption('page', true, `to be omitted with \`${option}\``);
  const screen = reserveStreams(json, file, csv);
  // This precedes the validation, so that it explains an error about `0,5` that was meant as one number.
  if (combinations.length > 1)
    process.stderr.write(
      stderrLine(
        `Running ${combinations.length} ${name === 'stress' ? 'settings' : 'cases'}: ${listOf(combinations)}`,
      ),
    );
  const signal = untilInterrupted();
  let suspendedMs = 0;
  const progress = showProgress(process.stderr, () => suspendedMs);
  // Completing the current run can take many seconds, in which the command must not look hung.
  if (process.stderr.isTTY)
    signal.addEventListener('abort', () => {
      if (!(signal.reason instanceof Interrupted) || signal.reason.exitCode !== 130) return;
      progress.stop();
      process.stderr.write(stderrLine('Stopping. Press Ctrl-C again to exit at once, without a report.'));
    });
  await using page = flags['page'] === true ? await showExperiment() : null;
  const resultFile = json === null ? null : new ResultFile(json, { signal, isPrivate });
  const present = (result: Result): Promise<void> =>
    presentResult(
      result,
      {
        csv,
        svg,
        report: file,
        force: flags.force === true,
        isPrivate,
        saveJson: resultFile && (() => resultFile.save(withLimitsApplied(result, limits))),
      },
      limits,
      screen,
      signal,
    );
  let lastTurn: Turn | undefined;
  const result = await measure({
    signal,
    onCluster: page?.attach,
    onTurn: ({ cell, share }) =>
      progress.update(share, () => (name === 'stress' ? `under ${cell.name}` : cell.name || 'measuring')),
    onProgress: ({ cell, share }) =>
      progress.update(
        share,
        () => `${combinations.length > 1 ? `${cell.name}: ` : ''}counting false elections`,
      ),
    onElection: (election, { share, cell }, soFar) => {
      // The elections of a stress run arrive just before that run, and mean nothing without it.
      if (cell.runs === null) void resultFile?.savePartialIfDue(soFar, share);
      progress.update(
        share,
        () => `${combinations.length > 1 ? `${cell.name}: ` : ''}${describeElection(election)}`,
      );
    },
    onResult: (soFar, { cell, share }) => {
      lastTurn = { cell, soFar };
      // A simulation records no suspensions, and its result is too large to summarize after each turn.
      if (cell.engine === 'simulation') return resultFile?.savePartialIfDue(soFar, share);
      suspendedMs = soFar()
        .cells.flatMap(({ suspensionsMs = [] }) => suspensionsMs)
        .reduce((sum, ms) => sum + ms, 0);
      return resultFile?.savePartial(soFar);
    },
  })
    .finally(progress.stop)
    .catch(async (error: unknown) => {
      const failed = lastTurn && failedResult(lastTurn, error);
      // An output that cannot be written must not hide why the experiment ended.
      if (failed)
        await present(failed).catch((later: unknown) => {
          if (!(later instanceof Interrupted)) process.stderr.write(stderrLine(exitStatusOf(later).line));
        });
      // The error decides the exit code, and is printed only if none has been set.
      process.exitCode = 0;
      throw error;
    });
  if (!result.cells.some(isMeasured)) signal.throwIfAborted();
  await present(result);
}

/**
 * Returns the result of an experiment that has rejected, or null for a usage error before any measurement. If no case
 * has recorded a failure, the case that ran last gets the error.
 */
function failedResult({ cell, soFar }: Turn, error: unknown): Result | null {
  const result = soFar();
  if (exitStatusOf(error).exitCode !== 1 && !result.cells.some(isMeasured)) return null;
  if (result.cells.some(({ failure }) => failure !== undefined)) return result;
  const failure = {
    code: error instanceof ElectorateError ? error.code : 'unexpected',
    message: messageOf(error),
  };
  return { ...result, cells: result.cells.map((each) => (each.cell === cell ? { ...each, failure } : each)) };
}

function listOf(combinations: readonly Options[]): string {
  const names = combinations.slice(0, 6).map(({ name }) => name);
  return `${names.join('; ')}${combinations.length > names.length ? `; ${combinations.length - names.length} more` : ''}`;
}

/** Sets the JSON and HTML outputs to new files in the temporary folder. */
function withTempFiles(name: string, flags: OutputFlags): OutputFlags {
  const stamp = new Date().toISOString().slice(0, 19).replaceAll(':', '-');
  const folder = tmpdir();
  try {
    accessSync(folder, constants.W_OK);
  } catch (error) {
    const why = `Cannot create a file in ${folder} (${messageOf(error)}). Set ${tmpdirVariable} to a writable folder`;
    throw new ElectorateError('dataDirUnusable', why, { cause: error });
  }
  // Several commands can start in the same second.
  const fresh = join(folder, `electorate-${name}-${stamp}-${randomBytes(3).toString('hex')}`);
  return { ...flags, json: `${fresh}.json`, report: `${fresh}.html` };
}
