/** Prints reports and progress bars to the terminal. */
import { styleText } from 'node:util';
import { plainText } from '../../base/text/plain-text.js';
import type { Report } from '../../report/blocks.js';
import { renderText } from '../../report/render/text.js';

/** Prints a report at the terminal's width, in color if supported. Respects `NO_COLOR` and `FORCE_COLOR`. */
export function print(report: Report, stream: NodeJS.WriteStream = process.stdout): void {
  const colour = styleText('bold', '-', { stream }) !== '-';
  stream.write(`${renderText(report, { columns: stream.columns, colour })}\n`);
}

/**
 * Repeats the report's headline at the end if the report is taller than the terminal, so that it has scrolled
 * out of view.
 */
export function repeatHeadline(report: Report, stream: NodeJS.WriteStream = process.stdout): void {
  const { isTTY, rows, columns } = stream;
  if (!isTTY || renderText(report, { columns }).split('\n').length < rows) return;
  const sentences = report.blocks.filter((block) => block.type === 'sentence');
  const answer = sentences.find(({ tone }) => tone === 'answer') ?? sentences[0];
  if (answer !== undefined) print({ ...report, blocks: [answer] }, stream);
}

/** Erases the terminal's line from the cursor on. */
const eraseRest = '\u001B[K';

/** The longest time without a line of progress. It leaves room for a busy thread to stay below 30 s. */
export const maxQuietMs = 20_000;

/** Without a terminal, a run that ends within this time prints no progress, which would only precede its answer. */
const firstLineMs = 10_000;

interface ProgressLine {
  /**
   * Sets the progress, from 0 to 1. `latest` returns the status text, and is called only when that text is
   * displayed.
   */
  readonly update: (share: number, latest: () => string) => void;
  readonly stop: () => void;
}

/**
 * Shows a progress bar with the estimated time left. Without a terminal, prints a line for every 10% instead,
 * except during the first {@link firstLineMs}, and whenever it has printed none for {@link maxQuietMs}.
 * @param suspendedMs Returns how long the command has been suspended, which says nothing about its speed.
 */
export function showProgress(stream: NodeJS.WriteStream, suspendedMs: () => number = () => 0): ProgressLine {
  const startMs = performance.now();
  const endOf = (share: number): number => {
    const fromMs = startMs + suspendedMs();
    return fromMs + (performance.now() - fromMs) / share;
  };
  if (!stream.isTTY) {
    let tenths = 0;
    let last = { share: 0, latest: (): string => 'starting' };
    // A single run can take hours without an update, so these lines give the elapsed time and no estimate.
    const remind = (): void =>
      void stream.write(
        `${Math.floor(100 * last.share)} % after ${Math.round((performance.now() - startMs) / 1000)} s: ${plainText(last.latest())}\n`,
      );
    let reminder: NodeJS.Timeout | undefined;
    return {
      update: (newShare, latest) => {
        const share = Math.min(1, newShare);
        reminder ??= setInterval(remind, maxQuietMs).unref();
        last = { share, latest };
        if (Math.floor(10 * share) <= tenths || performance.now() < startMs + firstLineMs) return;
        tenths = Math.floor(10 * share);
        stream.write(`${10 * tenths} %, ${timeUntil(endOf(share))} left: ${plainText(latest())}\n`);
        reminder.refresh();
      },
      stop: () => clearInterval(reminder),
    };
  }
  let share = 0;
  let status: (() => string) | undefined;
  let drawn = '';
  // The bar changes no mode of the terminal and returns to no saved position. Otherwise Ctrl-Z or a kill would
  // leave the shell in that mode, and after `fg` the report would overwrite what the shell has printed.
  const draw = (): void => {
    const done = '█'.repeat(Math.round(20 * share)).padEnd(20, '░');
    const line = `${done} ${Math.floor(100 * share)} %${status?.() ?? ''}`;
    if (line === drawn) return;
    drawn = line;
    // The last columns stay empty, so that an echoed `^C` does not wrap the line.
    stream.write(`\r${line.slice(0, (stream.columns || 80) - 3)}${eraseRest}`);
  };
  draw();
  const timer = setInterval(draw, 200).unref();
  return {
    update: (newShare, latest) => {
      share = Math.min(1, newShare);
      const endMs = endOf(share);
      // Hide the estimate below 5%, where it is unreliable: a one-minute run could start by showing an hour.
      status = () => `${share < 0.05 ? '' : `, ${timeUntil(endMs)} left`}: ${plainText(latest())}`;
    },
    stop: () => {
      clearInterval(timer);
      stream.write(`\r${eraseRest}`);
    },
  };
}

/** Formats the time left in seconds, or in minutes from 100 seconds up. */
function timeUntil(endMs: number): string {
  const seconds = Math.max(0, Math.ceil((endMs - performance.now()) / 1000));
  return seconds < 100 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}

/** Returns what clears the progress bar, so that a message can take its line. */
export function eraseLine({ isTTY }: NodeJS.WriteStream): string {
  return isTTY ? `\r${eraseRest}` : '';
}

/** Names the file that `--json` has written, unless the result went to stdout. */
export function printPath(json: string, screen: NodeJS.WriteStream): void {
  if (json !== '-') screen.write(`\nJSON result: ${plainText(json)}\n`);
}
