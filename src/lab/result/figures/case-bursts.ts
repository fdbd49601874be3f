/** Reads from the runs of a case how its false elections were spread. No side effects. */
import { burstsOf, partsPerRun, type Bursts } from './bursts.js';
import { completedRuns, stressRunsOf } from './completed-runs.js';
import { unforcedElections } from './false-elections.js';
import { loadsByRun, partialLoads } from './loads.js';
import type { CellResult } from '../format/result.js';

type Counted = Pick<CellResult, 'cell' | 'elections' | 'runs' | 'stability'>;

/** Returns what the run of a simulation, or the stress runs of a cluster, show about the bursts of those elections. */
export function burstsIn(measured: Counted): Bursts {
  const partial = loadsByRun(measured).map((loads) => partialLoads(loads, measured.cell));
  // Of several loads on some nodes, the one that the leaders left least often is known worst.
  const rarest = partial.flatMap((loads) =>
    loads.toSorted((a, b) => (a.leaderMoves ?? 0) - (b.leaderMoves ?? 0)).slice(0, 1),
  );
  return burstsOf(countsByPart(measured), rarest);
}

function countsByPart(measured: Counted): readonly number[] {
  if (measured.stability !== undefined) return measured.stability.falseElectionsByPart ?? [];
  const { underLoad } = unforcedElections(measured);
  return completedRuns(stressRunsOf(measured)).flatMap(({ run, durationMs }) => {
    // The election after the last pause belongs to the last part.
    const parts = underLoad
      .filter((election) => election.run === run)
      .map(({ atMs }) => Math.min(partsPerRun - 1, Math.floor((partsPerRun * atMs) / durationMs)));
    return Array.from({ length: partsPerRun }, (_, at) => parts.filter((part) => part === at).length);
  });
}
