/** Ends a simulated verdict with the command that confirms it on threads. */
import { maxBurdenMs } from '../../base/limits.js';
import { inMs } from '../../base/text/format.js';
import { shellWord } from '../../base/text/shell-word.js';
import { pausesOf, replaysFile } from '../../lab/load/loads.js';
import { meanPeriodMs, type Load } from '../../lab/load/load.js';
import { caseDefaults } from '../../lab/model/case-defaults.js';
import type { Cell } from '../../lab/model/cell.js';
import { loadsByRun } from '../../lab/result/figures/loads.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import type { RunLoad } from '../../lab/result/format/run.js';
import type { TimeoutVerdict } from '../../lab/result/format/stress-verdict.js';
import { onPage, say, type Block } from '../blocks.js';
import { hasLoad } from '../false-election-rate.js';
import { optionWithoutFlag, stressFlags } from './stress-flags.js';
import { advisedOptions } from './timeout-advice.js';
import { repetitionPeriodMs } from '../../lab/load/engine-limits.js';

/** The default duration of `stress`, which the command keeps unless a load needs more periods than fit. */
const defaultMs = 10_000;
const minPeriods = 3;
/** A random load on several nodes misses the leader for this many periods in fewer than 1 % of the runs. */
const minRandomPeriods = 5;
/** Between two repeated pauses, the cluster gets at least this many election timeouts to elect a leader. */
const restTimeouts = 4;

/**
 * Returns nothing unless all cases were simulated to their end, and some under a load. A stored result may have no
 * record of its pauses.
 * @param timeouts A timeout that they advise takes the place of those that were tested.
 */
export function confirmation(whole: Result, timeouts: readonly TimeoutVerdict[]): Block[] {
  const { cells, complete } = whole;
  if (!complete) return [];
  const loaded = cells.filter((each) => hasLoad(each) && each.stability?.longestGapShare !== undefined);
  if (loaded.length === 0 || cells.some(({ cell }) => cell.engine !== 'simulation')) return [];
  const confirming = loaded.map((result) => {
    const variant = timeouts.find(({ cellIndexes }) => cellIndexes.includes(cells.indexOf(result)));
    const cluster = (variant && advisedOptions(whole, variant)) ?? result.cell.cluster;
    const clients = clientsToConfirm(result.cell);
    const hasDefaultClients = replaysFile(result.cell) ? undefined : result.cell.hasDefaultClients;
    return { ...result, cell: { ...result.cell, cluster, clients, hasDefaultClients } };
  });
  return [...onPage({ type: 'heading', text: 'Confirm on threads' }), ...commandsFor(confirming)];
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
  const contentions = new Set(cells.map(({ contention }) => contention ?? 'none'));
  const real = [...contentions].map((contention) => {
    const results = loaded.filter(({ cell }) => cell.contention === contention);
    const realContention = onThreads(contention, results);
    const flags = stressFlags(results.map(({ cell }) => cell));
    return { ...realContention, flags };
  });
  const longestMs = Math.max(...real.map(({ repeatedMs }) => repeatedMs));
  if (longestMs >= maxBurdenMs)
    return [
      say(
        `Threads cannot confirm this: the longest pause lasts ${inMs(longestMs)}, and theirs must be shorter than ${inMs(maxBurdenMs)}.`,
      ),
    ];
  // Loads with the same settings share a command.
  const distinctFlags = new Set(real.flatMap(({ flags }) => flags));
  const commands = [...distinctFlags].map((flags) => {
    const sharing = real.filter((each) => each.flags.includes(flags));
    const texts = new Set(sharing.map(({ text }) => text));
    return commandOf([...texts], flags);
  });
  const text = introductionOf(cells, real);
  return [
    { ...say(text), isAttached: true },
    { type: 'paste', text: commands.join('\n'), isAttached: true },
  ];
}

function commandOf(contentions: readonly string[], flags: string): string {
  const pauses = contentions.flatMap((contention) => pausesOf({ contention }));
  const neededMs = Math.max(...pauses.map(neededDurationMs));
  const duration = neededMs > defaultMs ? ` --duration ${Math.ceil(neededMs / 1000)}s` : '';
  return `npx electorate stress --contention ${shellWord(contentions.join(','))} ${flags}${duration}`;
}

function neededDurationMs(pause: Load): number {
  const periods = pause.cycle?.random ? minRandomPeriods : minPeriods;
  return meanPeriodMs(pause) * periods;
}

function introductionOf(cells: readonly Cell[], real: readonly RealContention[]): string {
  const isReplaced = cells.flatMap(pausesOf).some(needsSimulation);
  if (!isReplaced) return 'Virtual time knows nothing of the CPU. Confirm this on threads:';
  const remark = real.some(({ isHarsher }) => isHarsher) ? ' (a harsher test)' : '';
  return `To confirm this on threads, repeat the longest pause${remark}:`;
}

/** Whether threads refuse a load, because it has a file, random lengths or too long a period. */
function needsSimulation({ cycle }: Load): boolean {
  return cycle === null || cycle.hasRandomLength === true || cycle.everyMs > maxBurdenMs;
}

type PauseCounts = NonNullable<RunLoad['pauseCounts']>;

/** A load that pauses nodes, with what it did in the simulation. */
interface SimulatedPause extends Load {
  /** The kind of the load that gives one node the same pause. */
  readonly targetedKind: string;
  readonly counts: readonly PauseCounts[];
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
  const pauses = simulatedPauses(cells);
  const kinds = new Set(pauses.filter(needsSimulation).map((each) => each.targetedKind));
  if (kinds.size === 0) return { text: contention, repeatedMs: 0, isHarsher: false };
  // A load on the current leader allows no other of its kind, so the longest stands for them all.
  const replaced = pauses.filter(({ targetedKind }) => kinds.has(targetedKind));
  const kept = pauses.filter((pause) => !replaced.includes(pause));
  const longestMs = new Map<string, number>();
  for (const pause of replaced) {
    const earlierMs = longestMs.get(pause.targetedKind) ?? 0;
    const ms = Math.ceil(longestPauseMs(pause));
    longestMs.set(pause.targetedKind, Math.max(ms, earlierMs));
  }
  const repeatedMs = Math.max(...longestMs.values());
  const minRestMs = Math.max(...cells.map(({ cell }) => restTimeouts * cell.cluster.electionTimeoutMs));
  const periodMs = repetitionPeriodMs(repeatedMs, minRestMs);
  const repeated = [...longestMs].map(([kind, ms]) => `${kind}:${ms}/${periodMs}@current-leader`);
  const loads = [...repeated, ...kept.map(({ text }) => text)];
  return { text: loads.join('+'), repeatedMs, isHarsher: replaced.some(isHarsherOnLeader) };
}

/** @param results Cases with the same contention. */
function simulatedPauses(results: readonly CellResult[]): SimulatedPause[] {
  const { cell } = results[0] as CellResult;
  const loads = results.flatMap((result) => loadsByRun(result).flat());
  return pausesOf(cell).map((pause) => {
    const targetedKind = pause.kind === 'freeze' ? 'stop' : pause.kind;
    const applied = loads.filter(({ text }) => text === pause.text);
    const counts = applied.flatMap(({ pauseCounts }) => pauseCounts ?? []);
    return { ...pause, targetedKind, counts };
  });
}

function longestPauseMs({ counts, cycle, file }: SimulatedPause): number {
  const onLeaders = counts.filter(({ onLeader }) => onLeader > 0);
  const relevant = onLeaders.length > 0 ? onLeaders : counts;
  const seenMs = Math.max(0, ...relevant.map(({ longestMs }) => longestMs));
  const plannedMs = cycle?.forMs ?? 0;
  return file?.longestMs ?? (seenMs || plannedMs);
}

function isHarsherOnLeader({ selector, counts, file }: SimulatedPause): boolean {
  if (selector === null) return true;
  const longestInFileMs = file?.longestMs ?? 0;
  return counts.every(({ onLeader, longestMs }) => onLeader === 0 || longestMs < longestInFileMs);
}
