/** Ends a simulated verdict with the command that confirms it on threads. */
import { maxBurdenMs } from '../../base/limits.js';
import { inMs } from '../../base/text/format.js';
import { shellWord } from '../../base/text/shell-word.js';
import { declaredPauses } from '../../lab/contention/contentions.js';
import { loadsByRun } from '../../lab/result/loads.js';
import type { CellResult } from '../../lab/result/result.js';
import { onPage, say, type Block } from '../blocks.js';
import { hasLoad } from '../false-election-rate.js';
import { optionWithoutFlag, stressFlags } from './stress-flags.js';

/** The default duration of `stress`, which the command keeps unless a load needs more periods than fit. */
const defaultMs = 10_000;
const minPeriods = 3;
/** A random load on several nodes misses the leader for this many periods in fewer than 1 % of the runs. */
const minRandomPeriods = 5;
/** Between two repeated pauses, the cluster gets at least this many election timeouts to elect a leader. */
const restTimeouts = 4;

/** Returns nothing unless all cases were simulated, and some under a load. A result of 1.2.0 has no record of its pauses. */
export function confirmation(cells: readonly CellResult[]): Block[] {
  const loaded = cells.filter((each) => hasLoad(each) && each.stability?.longestGapShare !== undefined);
  if (loaded.length === 0 || cells.some(({ cell }) => cell.engine !== 'simulation')) return [];
  return [...onPage({ type: 'heading', text: 'Confirm on threads' }), ...commandsFor(loaded)];
}

function commandsFor(loaded: readonly CellResult[]): Block[] {
  const cells = loaded.map(({ cell }) => cell);
  const option = optionWithoutFlag(cells);
  if (option !== null)
    return [say(`No command confirms this on threads, because \`stress\` has no flag for \`${option}\`.`)];
  const simulated = [...new Set(cells.map(({ contention }) => contention ?? 'none'))];
  const real = simulated.map((text) =>
    onThreads(
      text,
      loaded.filter(({ cell }) => cell.contention === text),
    ),
  );
  const longestMs = Math.max(...real.map(({ repeatedMs }) => repeatedMs));
  if (longestMs >= maxBurdenMs)
    return [
      say(
        `Threads cannot confirm this: the longest pause lasted ${inMs(longestMs)}, and theirs must be shorter than ${inMs(maxBurdenMs)}.`,
      ),
    ];
  const contentions = [...new Set(real.map(({ text }) => text))];
  const neededMs = Math.max(
    ...contentions
      .flatMap(declaredPauses)
      .map(({ cycle }) => cycle.everyMs * (cycle.random ? minRandomPeriods : minPeriods)),
  );
  const duration = neededMs > defaultMs ? ` --duration ${Math.ceil(neededMs / 1000)}s` : '';
  const commands = stressFlags(cells).map(
    (flags) => `npx electorate stress --contention ${shellWord(contentions.join(','))} ${flags}${duration}`,
  );
  const text =
    longestMs === 0
      ? 'Virtual time knows nothing of the CPU. Confirm this on threads:'
      : 'Threads take no random lengths. Confirm this with the longest pause, repeated:';
  return [
    { ...say(text), isAttached: true },
    { type: 'paste', text: commands.join('\n'), isAttached: true },
  ];
}

/** Returns a contention that threads accept, and the length of the longest pause that it repeats, or 0. */
function onThreads(
  contention: string,
  cells: readonly CellResult[],
): { readonly text: string; readonly repeatedMs: number } {
  const pauses = declaredPauses(contention);
  if (!pauses.some(({ cycle }) => cycle.hasRandomLength)) return { text: contention, repeatedMs: 0 };
  // Two loads of one kind cannot both be on the leader, so the longer one stands for them.
  const longestMs = new Map<string, number>();
  for (const { kind, text, cycle } of pauses) {
    const targeted = kind === 'freeze' ? 'stop' : kind;
    const seenMs = cells
      .flatMap((each) => loadsByRun(each).flat())
      .flatMap((load) => (load.text === text ? (load.pauseCounts?.longestMs ?? []) : []));
    const ms = Math.ceil(Math.max(0, ...seenMs) || cycle.forMs);
    longestMs.set(targeted, Math.max(ms, longestMs.get(targeted) ?? 0));
  }
  const repeatedMs = Math.max(...longestMs.values());
  const restMs = Math.max(
    repeatedMs,
    ...cells.map(({ cell }) => restTimeouts * cell.cluster.electionTimeoutMs),
  );
  const periodMs = Math.min(maxBurdenMs, 1000 * Math.ceil((repeatedMs + restMs) / 1000));
  const loads = [...longestMs].map(([kind, ms]) => `${kind}:${ms}/${periodMs}@current-leader`);
  return { text: loads.join('+'), repeatedMs };
}
