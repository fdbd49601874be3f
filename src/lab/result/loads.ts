/** Says what the loads of a run did. For results of earlier releases, it derives what they did not store. */
import { declaredLoads, type Contention } from '../../contention/contentions.js';
import type { DeclaredLoad } from '../../contention/declared-load.js';
import { chosenNodes, isNamedChoice } from '../../contention/level.js';
import type { Evidence } from '../../contention/pressure.js';
import type { NodeId } from '../../raft/brands.js';
import type { Cell } from './cell.js';
import { toMicrosecond } from './election.js';
import type { Machine } from './machine.js';
import type { Run, RunLoad } from './run.js';

/** Who led during a run. */
interface Leaders {
  readonly ids: readonly NodeId[];
  /** The leader when the loads began. */
  readonly first: NodeId;
  readonly periods: readonly { readonly leader: string | null; readonly ms: number }[];
}

/** Returns one entry for each part of the run's contention, and none for a control. */
export function loadsOf(
  { contention, cluster }: Pick<Cell, 'contention' | 'cluster'>,
  run: Run,
): readonly RunLoad[] {
  if (run.loads !== undefined) return run.loads;
  const { series } = run;
  const ids = [...cluster.voters, ...cluster.learners];
  const periods = series?.leader.map((leader) => ({ leader, ms: series.stepMs })) ?? [];
  const first = ids.find((id) => id === periods.find(({ leader }) => leader !== null)?.leader);
  return declaredLoads(contention ?? 'none', ids).map((load) => ({
    ...load,
    exerted: run.exerted || showsEffect(load, run, cluster.electionTimeoutMs),
    ...(first === undefined
      ? { nodes: [], ledMs: null, othersLedMs: null }
      : reachOf(load, { ids, first, periods })),
  }));
}

/** Returns what a run records about its contention, from the evidence of each load. */
export function loadFigures(
  contention: Contention,
  shown: readonly (Evidence & { readonly text: string })[],
  leaders: Leaders,
): Pick<Run, 'exerted' | 'evidence' | 'loads'> {
  return {
    exerted: shown.every((each) => each.exerted),
    evidence:
      shown.length === 1
        ? (shown[0]?.evidence ?? '')
        : shown
            .map((part) => `${part.text}${part.exerted ? '' : ' had no effect'}: ${part.evidence}`)
            .join('; '),
    loads: declaredLoads(contention.text, leaders.ids).map((load, at) => ({
      ...load,
      exerted: shown.some((each) => each.exerted && each.text === contention.generators[at]?.text),
      ...reachOf(load, leaders),
    })),
  };
}

/** Returns the nodes that a load hit, and how long they and the others led. */
function reachOf(load: DeclaredLoad, leaders: Leaders): Pick<RunLoad, 'nodes' | 'ledMs' | 'othersLedMs'> {
  const nodes = nodesHit(load, leaders);
  const totalMs = (isLoaded: boolean): number =>
    toMicrosecond(
      leaders.periods
        .filter(({ leader }) => leader !== null && nodes.includes(leader) === isLoaded)
        .reduce((sum, { ms }) => sum + ms, 0),
    );
  return { nodes, ledMs: totalMs(true), othersLedMs: totalMs(false) };
}

/** Whether a run tested its contention. A limit on its own counts even if the cluster never reached it. */
export function testsContention(contention: string | null, { missing, exerted, loads }: Run): boolean {
  return (
    missing === null &&
    (exerted || (loads ?? declaredLoads(contention ?? 'none')).every(({ isLimit }) => isLimit))
  );
}

/** Whether an earlier release ran a CPU load outside Linux, where it recorded every such load as having no effect. */
export function couldNotTell({ loads, evidence }: Run): boolean {
  return loads === undefined && /this operating system does not report/u.test(evidence);
}

/**
 * Returns the CPU quota around the whole command if it throttled the run, which pauses all nodes together. Earlier
 * releases recorded it only for the experiment as a whole.
 */
export function throttlingQuotaOf(
  { commandQuota }: Run,
  { cpuQuota }: Pick<Machine, 'cpuQuota'>,
): NonNullable<Run['commandQuota']> | null {
  const quota = commandQuota === undefined ? cpuQuota : commandQuota;
  return quota && quota.throttled > 0 ? quota : null;
}

function nodesHit({ selector }: DeclaredLoad, { ids, first, periods }: Leaders): readonly string[] {
  if (selector === null) return ids;
  if (!isNamedChoice(selector)) return selector.split(':');
  if (selector !== 'current-leader') return chosenNodes(selector, first, ids);
  return ids.filter((id) => id === first || periods.some(({ leader }) => leader === id));
}

/** Earlier releases stored only whether all loads took effect, but the series shows a pause of all nodes. */
function showsEffect({ pauses, isLimit }: DeclaredLoad, { series }: Run, timeoutMs: number): boolean {
  if (series === undefined) return false;
  if (isLimit) return series.load.throttled.some((share) => share > 0);
  const isHidden = (ms: number | null, at: number): boolean =>
    (ms ?? 0) > Math.max(timeoutMs, series.gapMs[at] ?? 0);
  return pauses === 'together' && series.sharedGapMs.some(isHidden);
}
