/** Says before a measurement which contentions it will skip, and prints a command that works on this machine. */
import { basename, delimiter, dirname } from 'node:path';
import { onEveryLeader, whyUnavailable } from '../lab/contention/availability.js';
import type { Cell } from '../lab/model/cell.js';
import { canonicalContention } from '../lab/load/loads.js';
import { listed } from '../base/text/format.js';
import { shellWord } from '../base/text/shell-word.js';
import { stderrLine } from './exit.js';

/**
 * Prints each reason once, however many cases it concerns. It prints nothing if every contention works.
 * @returns The contentions that will be skipped.
 */
export async function announceSkippedLoads(
  cells: readonly Cell[],
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const skippedByReason = new Map<string, string[]>();
  const working = new Map<string, string>();
  const caveats = new Set<string>();
  const real = cells.filter(({ engine }) => engine !== 'simulation');
  for (const text of new Set(real.map(({ contention }) => contention))) {
    if (text === null || text === 'none') continue;
    const unavailable = await whyUnavailable(text);
    // Ctrl-C may have killed a process of the trial.
    if (signal?.aborted) return [];
    const nearest = unavailable?.nearest ?? onEveryLeader(text);
    working.set(canonicalContention({ contention: nearest }), nearest);
    if (unavailable?.caveat) caveats.add(unavailable.caveat);
    if (unavailable !== null) skippedByReason.getOrInsert(unavailable.reason, []).push(text);
  }
  if (skippedByReason.size === 0) return [];
  for (const [reason, texts] of skippedByReason)
    process.stderr.write(stderrLine(`warning: ${listed(texts)} will be skipped: ${reason}.`));
  // The command is not wrapped, so that it can be pasted.
  process.stderr.write(
    `The nearest command that works here:\n  ${commandWith([...working.values()].join(','))}\n`,
  );
  for (const caveat of caveats) process.stderr.write(stderrLine(`${caveat}.`));
  return [...skippedByReason.values()].flat();
}

/** Returns the running command with another value of `--contention`. */
function commandWith(contentions: string): string {
  const [, script = '', ...args] = process.argv;
  const others = args.filter(
    (arg, at) => !/^--contention(?:=|$)/u.test(arg) && args[at - 1] !== '--contention',
  );
  const words = others.toSpliced(
    others.findIndex((arg) => arg === 'stress' || arg === 'bench') + 1,
    0,
    '--contention',
    contentions,
  );
  return [...launcherOf(script), ...words].map(shellWord).join(' ');
}

function launcherOf(script: string): string[] {
  const folder = dirname(script);
  // A package manager puts `node_modules/.bin` on the PATH of its child, but not on that of the user's shell.
  const isOnPath = basename(folder) !== '.bin' && process.env['PATH']?.split(delimiter).includes(folder);
  return isOnPath ? [basename(script)] : ['node', script];
}
