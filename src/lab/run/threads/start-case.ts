/** The one set-up of every measurement on threads: a cluster under the conditions of its case, and its final check. */
import type { Internals } from '../../../cluster/cluster-client.js';
import { startWith, type Cluster } from '../../../cluster/cluster.js';
import type { StartOptions } from '../../../cluster/start.js';
import type { ClusterEvent } from '../../../runtime/supervision/events.js';
import { Commands } from '../../client/commands.js';
import {
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from '../../../base/options/cluster-options.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Task } from '../log/task.js';
import type { Cell } from '../../model/cell.js';
import type { Trouble } from '../../result/format/trouble.js';
import { nextDataDir, builtInMap } from '../options/data-folders.js';
import { FinalCheck } from './final-check.js';
import { restoreFollower } from './final-restore.js';
import { sendFinalWrites } from './final-writes.js';
import { TroubleWatch } from '../log/trouble-watch.js';
import { faults } from '../../model/faults.js';
import { InjectedSettings } from '../../faults/injected-settings.js';

/**
 * Whether a node may restart on the threads that it had. A restarted node is usually the next candidate, so new threads
 * would put cold code into every election. They are needed if the exit of the old ones can be observed: by an exit
 * notice, or by a state machine, which a crash must not close.
 */
function mayReuseThreads({ placement, rules, stateMachine }: ResolvedClusterOptions): boolean {
  return placement === 'threads' && !rules.exitNotice && stateMachine === null;
}

type MeasuredStart = Pick<StartOptions, 'onEvent'> &
  Pick<Internals, 'onWarning' | 'paths'> &
  Pick<Task, 'record' | 'seed' | 'signal' | 'began'>;

/** A cluster under measurement. Disposing of it stops the cluster. */
export interface StartedCluster extends AsyncDisposable {
  readonly cluster: Cluster;
  readonly settings: InjectedSettings;
  /**
   * Records the nodes that are stuck, unless the signal aborts first. Every runner calls it once it has its figures.
   * It is no part of the disposal, because a run that throws may not have undone its fault.
   * @param commands The user's commands. A follower first restores a snapshot, and the nodes apply them once more.
   */
  checkNodes(interrupted: AbortSignal, commands?: Commands, ownBlockMs?: number): Promise<void>;
  /** Resolves once a node would pass that check, or the signal aborts. */
  readonly awaitProgress: (id: NodeId, signal: AbortSignal) => Promise<void>;
}

/**
 * Starts the cluster of a case, and gives it the links and the disks of that case. Its nodes warm up before they start, so
 * that no measurement has cold code or a warm-up in it. It runs in a new subfolder of `dataDir`, so that no cluster
 * continues from the data of another. Its trouble is recorded from before the start until after the stop.
 */
export async function startCase(
  cell: Cell,
  { seed, signal, began, onEvent, onWarning, paths, record }: MeasuredStart,
): Promise<StartedCluster> {
  const given = optionsToStart(cell.cluster, seed);
  const options = cell.writes === null ? given : { ...given, stateMachine: builtInMap() };
  const restartsInTrials =
    cell.runs === null && cell.fault !== null && faults[cell.fault].keepsThread === true;
  const reusesThreads = restartsInTrials && mayReuseThreads(cell.cluster);
  if (restartsInTrials) record({ type: 'threadReuse', reusesThreads });
  const { dataDir: parent = options.dataDir, ...otherPaths } = paths ?? {};
  const dataDir = parent && (await nextDataDir(parent, resolveClusterOptions(options), signal));
  const recordTrouble = (trouble: Trouble): void => record({ type: 'trouble', trouble });
  // The case has failed already, and a restart could erase what is wrong with the node.
  const defective = new AbortController();
  const watch = new TroubleWatch((trouble) => {
    if (trouble.class !== 'trouble') defective.abort();
    recordTrouble(trouble);
  });
  const check = new FinalCheck();
  const snapshots = new Set<'taken' | 'restored'>();
  const seeSnapshot = (kind: 'taken' | 'restored'): void => {
    snapshots.add(kind);
    record({ type: 'snapshot', use: kind });
  };
  // A diverged node applies nothing more, so the final writes would wait for it in vain.
  const diverged = new AbortController();
  const see = (event: ClusterEvent): void => {
    if (event.type === 'machineHalted' && event.isDiverged === true) diverged.abort();
    watch.see(event);
    check.see(event);
    if (event.type === 'snapshotTaken') seeSnapshot('taken');
    else if (
      event.type === 'snapshotInstalled' ||
      (event.type === 'started' && event.snapshotIndex !== undefined)
    )
      seeSnapshot('restored');
    onEvent?.(event);
  };
  const cluster = await startWith(
    { ...options, dataDir },
    { isMeasured: true, reusesThreads, onWarning, paths: paths && otherPaths },
    { signal, onEvent: see },
  );
  await using cleanup = new AsyncDisposableStack();
  let untested: readonly Trouble[] = [];
  cleanup.defer(async () => {
    await cluster.stop();
    // The node that missed the final writes may have finished the run's only restore since then.
    if (snapshots.has('restored')) for (const trouble of untested) recordTrouble(trouble);
  });
  const settings = cleanup.use(new InjectedSettings(cluster));
  began(cluster);
  // A first election is under way already, and its case has no links or disks of its own.
  if (cell.fault !== 'start') await settings.addCase(cell, signal);
  const owned = cleanup.move();
  return {
    cluster,
    settings,
    checkNodes: async (interrupted, commands, ownBlockMs) => {
      if (commands !== undefined && !snapshots.has('restored')) {
        const troubles = await restoreFollower(cluster, AbortSignal.any([interrupted, defective.signal]));
        for (const trouble of troubles) recordTrouble(trouble);
      }
      // A node that is behind may have yet to restore a snapshot.
      if (snapshots.size > 0 && commands !== undefined)
        untested = await sendFinalWrites(cluster, commands, AbortSignal.any([interrupted, diverged.signal]));
      for (const trouble of await check.run(cluster, interrupted, ownBlockMs)) recordTrouble(trouble);
    },
    awaitProgress: (id, limit) => check.awaitProgress(cluster, id, limit),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/**
 * Checks the nodes at the end of a turn in this process. The check outlasts a suspension, because the turn's samples
 * already count.
 * @throws The signal's reason, so that a result without the check is not complete.
 */
export async function finishTurn(
  started: StartedCluster,
  { signal, cancelled = signal }: Task,
  commands?: Commands,
): Promise<void> {
  await started.checkNodes(cancelled, commands);
  cancelled.throwIfAborted();
}

/** Converts resolved options back into options with which `Cluster.start` starts an equivalent cluster. */
export function optionsToStart(
  { voters, adaptiveTimeout, dataDir, restart, isSnapshotAfterGiven, ...same }: ResolvedClusterOptions,
  seed: number,
): ClusterOptions {
  return {
    ...same,
    nodes: voters,
    electionTimeoutMs: adaptiveTimeout === null ? same.electionTimeoutMs : 'adaptive',
    adaptiveTimeout: adaptiveTimeout ?? undefined,
    dataDir: dataDir ?? undefined,
    restart: restart ?? false,
    snapshotAfter: isSnapshotAfterGiven === true ? same.snapshotAfter : undefined,
    seed,
  };
}
