/** Says what the loads of a run did. */
import { loadsOf, pausesOf } from '../../load/loads.js';
import type { Load } from '../../load/load.js';
import { chosenNodes } from '../../load/selector.js';
import { declareLoad } from '../../load/declared-load.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Cell } from '../../model/cell.js';
import { completedRuns } from './completed-runs.js';
import { toMicrosecond } from '../format/election.js';
import type { CellResult } from '../format/result.js';
import type { PauseCounts, Run, RunLoad } from '../format/run.js';
import type { PauseFile } from '../../model/cell.js';

/** Whether a requested load took effect. A run in which it did not does not count as passed. */
export interface Evidence {
  readonly exerted: boolean;
  /** The relevant measurements, as text for the report. */
  readonly evidence: string;
  /** Whether a load that competes for all CPUs kept them busy by itself. */
  readonly keptCpusBusy?: boolean | undefined;
  /** One clause for each process or thread of the load that exited early. Any of them overrules `exerted`. */
  readonly deaths?: readonly string[] | undefined;
  /** The pauses of `forMs` that were far too long, if there were any. */
  readonly overrun?:
    | { readonly forMs: number; readonly longestMs: number; readonly count: number; readonly outOf: number }
    | undefined;
}

/** The evidence of the load with this text. */
export type LoadEvidence = Evidence & { readonly text: string };

/** What a run of either engine records about its loads. */
type LoadRecord = Pick<Run, 'missing' | 'exerted' | 'loads' | 'system'>;

/** Who led during a run. */
export interface Leaders {
  readonly ids: readonly NodeId[];
  /** The leader when the loads began. */
  readonly first: NodeId;
  readonly periods: readonly { readonly leader: string | null; readonly ms: number }[];
  /** How often leadership passed from one node to another. Absent if unknown. */
  readonly moves?: readonly { readonly from: string; readonly to: string; readonly count: number }[];
}

export const noPauses: PauseCounts = Object.freeze({ all: 0, onLeader: 0, longestMs: 0 });

/** Returns the counts with one more pause. */
export function countPause(
  { all, onLeader, longestMs }: PauseCounts,
  forMs: number,
  hitsLeader: boolean,
): PauseCounts {
  const lengthMs = toMicrosecond(forMs);
  const ofLeadersMs = Math.max(onLeader > 0 ? longestMs : 0, hitsLeader ? lengthMs : 0);
  return {
    all: all + 1,
    onLeader: onLeader + Number(hitsLeader),
    longestMs: ofLeadersMs || Math.max(longestMs, lengthMs),
  };
}

/**
 * Returns what a run records about its contention, from the evidence of each load.
 * @param pauses The pauses of the loads that were counted, by their text.
 */
export function loadFigures(
  loads: readonly Load[],
  parts: readonly LoadEvidence[],
  leaders: Leaders,
  pauses?: ReadonlyMap<string, PauseCounts>,
): Pick<Run, 'exerted' | 'evidence' | 'loads'> {
  const shown = parts.map(withDeaths);
  return {
    exerted: shown.every((each) => each.exerted),
    evidence:
      shown.length === 1
        ? (shown[0]?.evidence ?? '')
        : shown
            .map(
              (part) =>
                `${part.text}${part.exerted || part.died !== undefined ? '' : ' had no effect'}: ${part.evidence}`,
            )
            .join('; '),
    loads: loads.map((load) => {
      const { exerted = false, keptCpusBusy, died } = shown.find(({ text }) => text === load.text) ?? {};
      const pauseCounts = pauses?.get(load.text);
      return {
        ...declareLoad(load, leaders.ids),
        exerted,
        ...(keptCpusBusy !== undefined && { keptCpusBusy }),
        ...(died !== undefined && { died }),
        ...reachOf(load, leaders),
        ...(pauseCounts !== undefined && { pauseCounts }),
      };
    }),
  };
}

/** A load that has lost a process does not count, whatever an average over the run shows. */
function withDeaths(part: LoadEvidence): LoadEvidence & Pick<RunLoad, 'died'> {
  const [first, ...others] = part.deaths ?? [];
  if (first === undefined) return part;
  const died = `the load ${part.text} did not last, because ${first}${others.length === 0 ? '' : ` and ${others.length} more died`}`;
  return { ...part, exerted: false, evidence: `${died} (${part.evidence})`, died };
}

/** Returns the nodes that a load hit, and how long they and the others led. */
export function reachOf(
  load: Load,
  leaders: Leaders,
): Pick<RunLoad, 'nodes' | 'ledMs' | 'othersLedMs' | 'leaderMoves'> {
  const nodes = nodesHit(load, leaders);
  const totalMs = (isLoaded: boolean): number =>
    toMicrosecond(
      leaders.periods
        .filter(({ leader }) => leader !== null && nodes.includes(leader) === isLoaded)
        .reduce((sum, { ms }) => sum + ms, 0),
    );
  const leaderMoves = leaders.moves
    ?.filter(({ from, to }) => nodes.includes(from) !== nodes.includes(to))
    .reduce((sum, { count }) => sum + count, 0);
  return {
    nodes,
    ledMs: totalMs(true),
    othersLedMs: totalMs(false),
    ...(leaderMoves !== undefined && { leaderMoves }),
  };
}

/** Returns the moves between the leaders of consecutive periods. */
export function movesOf(periods: Leaders['periods']): NonNullable<Leaders['moves']> {
  const leaders = periods.flatMap(({ leader }) => leader ?? []);
  return leaders.slice(1).map((to, at) => ({ from: leaders[at] as string, to, count: 1 }));
}

/** Says why a completed run tested nothing, as a clause, or returns undefined. */
export function whyNotTested({ system, loads }: Pick<Run, 'system' | 'loads'>): string | undefined {
  return system?.notTested ?? loads?.find(({ died }) => died !== undefined)?.died;
}

/** Whether a run tested its contention. A limit on its own counts even if the cluster never reached it. */
export function testsContention(contention: string | null, run: LoadRecord): boolean {
  const { missing, exerted, loads } = run;
  return (
    missing === null &&
    whyNotTested(run) === undefined &&
    (exerted ||
      (loads ?? loadsOf({ contention }).map((load) => declareLoad(load))).every(({ isLimit }) => isLimit))
  );
}

function nodesHit({ nodes }: Load, { ids, first, periods }: Leaders): readonly string[] {
  if (nodes !== 'current-leader') return chosenNodes(nodes ?? 'all', first, ids);
  return ids.filter((id) => id === first || periods.some(({ leader }) => leader === id));
}

/** Whether this machine could apply the contention in none of the runs. */
export function isSkipped({ runs }: CellResult): boolean {
  return runs.length > 0 && runs.every(({ missing }) => missing?.type === 'skipped');
}

/** Returns the completed runs that show what the loads did. In a simulation, that is the run without a fault. */
export function loadRecordsOf({ runs, stability }: Pick<CellResult, 'runs' | 'stability'>): LoadRecord[] {
  if (stability?.loads === undefined) return completedRuns(runs);
  const { loads } = stability;
  return [{ missing: null, exerted: loads.every(({ exerted }) => exerted), loads }];
}

/** Returns the loads of each completed run. */
export function loadsByRun(measured: Pick<CellResult, 'runs' | 'stability'>): (readonly RunLoad[])[] {
  return loadRecordsOf(measured).map(({ loads = [] }) => loads);
}

/**
 * Returns the loads of a run that stay on some nodes while another voter has none of them. If such loads cover all voters
 * together, every leader has one.
 */
export function partialLoads(loads: readonly RunLoad[], { cluster }: Cell): RunLoad[] {
  // A result file may lack any part of a case.
  const voters = cluster?.voters ?? [];
  const partial = loads.filter(
    ({ nodes, followsLeader }) => !followsLeader && voters.some((id) => !nodes.includes(id)),
  );
  return voters.every((id) => partial.some(({ nodes }) => nodes.includes(id))) ? [] : partial;
}

/** Returns the loads that stayed on a former leader while another node led. */
export function loadsThatLeftLeader(measured: CellResult): RunLoad[] {
  return loadsByRun(measured)
    .flatMap((loads) => partialLoads(loads, measured.cell))
    .filter((load) => (load.othersLedMs ?? 0) > 0 && !isOnFollowers(load));
}

/** Whether a load was aimed at followers, or happened to hit no leader. */
export function isOnFollowers(load: RunLoad): boolean {
  const { selector, ledMs, othersLedMs } = load;
  return (
    selector === 'follower' ||
    (selector !== 'leader' && ledMs === 0 && othersLedMs !== 0) ||
    hasMissedLeaderByChance(load)
  );
}

/** Whether a load could pause the leader, but its random order gave every pause to a follower. */
export function hasMissedLeaderByChance({ text, selector, ledMs, pauseCounts }: RunLoad): boolean {
  const { all, onLeader } = pauseCounts ?? noPauses;
  const isRandom = loadsOf({ contention: text }).some(({ cycle }) => cycle?.random);
  return isRandom && selector !== 'follower' && ledMs !== 0 && all > 0 && onLeader === 0;
}

/** Returns the files whose longest pause hit no leader in the run without a fault. */
export function filesThatMissedLeader({ cell, stability }: CellResult): PauseFile[] {
  return pausesOf(cell).flatMap(({ text, file }) => {
    const counts = stability?.loads?.find((load) => load.text === text)?.pauseCounts;
    if (file === undefined || counts === undefined) return [];
    return counts.onLeader > 0 && counts.longestMs >= file.longestMs ? [] : file;
  });
}
