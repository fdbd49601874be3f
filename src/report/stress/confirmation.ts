/** Ends a simulated verdict with the command that confirms it on threads. */
import { maxBurdenMs } from '../../base/limits.js';
import { inMs } from '../../base/text/format.js';
import { shellWord } from '../../base/text/shell-word.js';
import { pausesOf, replaysFile, type Load } from '../../lab/contention/loads.js';
import { caseDefaults } from '../../lab/model/case-defaults.js';
import type { Cell } from '../../lab/model/cell.js';
import { loadsByRun } from '../../lab/result/loads.js';
import type { CellResult, Result } from '../../lab/result/result.js';
import { onPage, say, type Block } from '../blocks.js';
import { hasLoad } from '../false-election-rate.js';
import { optionWithoutFlag, stressFlags } from './stress-flags.js';
import type { TimeoutAdvice } from './timeout-advice.js';
import { repetitionPeriodMs } from '../../lab/contention/engine-limits.js';

/** The default duration of `stress`, which the command keeps unless a load needs more periods than fit. */
const defaultMs = 10_000;
const minPeriods = 3;
/** A random load on several nodes misses the leader for this many periods in fewer than 1 % of the runs. */
const minRandomPeriods = 5;
/** Between two repeated pauses, the cluster gets at least this many election timeouts to elect a leader. */
const restTimeouts = 4;

/**
 * Returns nothing unless all cases were simulated to their end, and some under a load. A result of 1.2.0 has no record of
 * its pauses.
 * @param advice A timeout that it names takes the place of those that were tested.
 */
export function confirmation(
  { cells, complete }: Pick<Result, 'cells' | 'complete'>,
  advice: readonly TimeoutAdvice[],
): Block[] {
  if (!complete) return [];
  const loaded = cells.filter((each) => hasLoad(each) && each.stability?.longestGapShare !== undefined);
  if (loaded.length === 0 || cells.some(({ cell }) => cell.engine !== 'simulation')) return [];
  const confirming = loaded.map((each) => {
    const cell = {
      ...each.cell,
      cluster: clusterToConfirm(each, advice),
      clients: clientsToConfirm(each.cell),
    };
    return { ...each, cell };
  });
  return [...onPage({ type: 'heading', text: 'Confirm on threads' }), ...commandsFor(confirming)];
}

function clusterToConfirm({ cell }: CellResult, advice: readonly TimeoutAdvice[]): Cell['cluster'] {
  const own = advice.find(({ cases }) => cases.some(({ of }) => of.cell.cluster === cell.cluster));
  return own?.recommended?.cluster ?? cell.cluster;
}

/** Writes would hide the gaps that a file's pauses cause. Its disk stalls delay only writes, and on threads bring none. */
function clientsToConfirm(cell: Cell): Cell['clients'] {
  if (!replaysFile(cell)) return cell.clients;
  if (!pausesOf(cell).some(({ kind }) => kind === 'disk')) return null;
  const { count, intervalMs } = cell.clients ?? caseDefaults.stressClients;
  return { count, intervalMs: Math.min(intervalMs, caseDefaults.stressClients.intervalMs) };
}

function commandsFor(loaded: readonly CellResult[]): Block[] {
  const cells = loaded.map(({ cell }) => cell);
  const option = optionWithoutFlag(cells);
  if (option !== null)
    return [
      say(
        `No command confirms this on threads, because the command line of \`stress\` cannot set \`${option}\`.`,
      ),
    ];
  const real = [...new Set(cells.map(({ contention }) => contention ?? 'none'))].map((contention) => {
    const own = loaded.filter(({ cell }) => cell.contention === contention);
    const ownCells = own.map(({ cell }) => cell);
    return { ...onThreads(contention, own), flags: stressFlags(ownCells) };
  });
  const longestMs = Math.max(...real.map(({ repeatedMs }) => repeatedMs));
  if (longestMs >= maxBurdenMs)
    return [
      say(
        `Threads cannot confirm this: the longest pause lasts ${inMs(longestMs)}, and theirs must be shorter than ${inMs(maxBurdenMs)}.`,
      ),
    ];
  // Loads with the same settings share a command.
  const commands = [...new Set(real.flatMap(({ flags }) => flags))].map((flags) => {
    const contentions = real.filter((each) => each.flags.includes(flags)).map(({ text }) => text);
    return commandOf([...new Set(contentions)], flags);
  });
  const isHarsher = real.some((each) => each.isHarsher);
  const text = !cells.flatMap(pausesOf).some(needsSimulation)
    ? 'Virtual time knows nothing of the CPU. Confirm this on threads:'
    : `To confirm this on threads, repeat the longest pause${isHarsher ? ' (a harsher test)' : ''}:`;
  return [
    { ...say(text), isAttached: true },
    { type: 'paste', text: commands.join('\n'), isAttached: true },
  ];
}

function commandOf(contentions: readonly string[], flags: string): string {
  const neededMs = Math.max(
    ...contentions
      .flatMap((contention) => pausesOf({ contention }))
      .map(({ cycle, meanPeriodMs }) => meanPeriodMs * (cycle?.random ? minRandomPeriods : minPeriods)),
  );
  const duration = neededMs > defaultMs ? ` --duration ${Math.ceil(neededMs / 1000)}s` : '';
  return `npx electorate stress --contention ${shellWord(contentions.join(','))} ${flags}${duration}`;
}

/** Whether threads refuse a load, because it has a file, random lengths or too long a period. */
function needsSimulation({ cycle }: Load): boolean {
  return cycle === null || cycle.hasRandomLength === true || cycle.everyMs > maxBurdenMs;
}

/** A contention that threads accept. */
interface RealContention {
  readonly text: string;
  /** The length of the longest pause that it repeats, or 0 if it is the simulated contention. */
  readonly repeatedMs: number;
  /** Whether it pauses the leader alone for a length for which the simulation did not. */
  readonly isHarsher: boolean;
}

/** Replaces each load that threads cannot apply by its longest pause on the current leader. */
function onThreads(contention: string, cells: readonly CellResult[]): RealContention {
  const pauses = pausesOf((cells[0] as CellResult).cell).map((pause) => ({
    ...pause,
    targetedKind: pause.kind === 'freeze' ? 'stop' : pause.kind,
    counts: cells
      .flatMap((each) => loadsByRun(each).flat())
      .flatMap(({ text, pauseCounts }) => (text === pause.text ? (pauseCounts ?? []) : [])),
  }));
  const kinds = new Set(pauses.filter(needsSimulation).map((each) => each.targetedKind));
  if (kinds.size === 0) return { text: contention, repeatedMs: 0, isHarsher: false };
  // A load on the current leader allows no other of its kind, so the longest stands for them all.
  const replaced = pauses.filter(({ targetedKind }) => kinds.has(targetedKind));
  const kept = pauses.filter((pause) => !replaced.includes(pause));
  const longestMs = new Map<string, number>();
  for (const { targetedKind, counts, cycle, file } of replaced) {
    const onLeaders = counts.filter(({ onLeader }) => onLeader > 0);
    const seenMs = (onLeaders.length > 0 ? onLeaders : counts).map((each) => each.longestMs);
    const ms = Math.ceil(file?.longestMs ?? (Math.max(0, ...seenMs) || (cycle?.forMs ?? 0)));
    longestMs.set(targetedKind, Math.max(ms, longestMs.get(targetedKind) ?? 0));
  }
  const repeatedMs = Math.max(...longestMs.values());
  const minRestMs = Math.max(...cells.map(({ cell }) => restTimeouts * cell.cluster.electionTimeoutMs));
  const periodMs = repetitionPeriodMs(repeatedMs, minRestMs);
  const repeated = [...longestMs].map(([kind, ms]) => `${kind}:${ms}/${periodMs}@current-leader`);
  return {
    text: [...repeated, ...kept.map(({ text }) => text)].join('+'),
    repeatedMs,
    isHarsher: replaced.some(
      ({ selector, counts, file }) =>
        selector === null ||
        counts.every(({ onLeader, longestMs: ms }) => onLeader === 0 || ms < (file?.longestMs ?? 0)),
    ),
  };
}
