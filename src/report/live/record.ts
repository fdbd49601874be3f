/** `record(cluster)`: the elections, the log and the replayable page of a script's own run. */
import { absolutePath } from '../../base/options/paths.js';
import { setRetryPause } from '../../base/time/retry-pause.js';
import { warn } from '../../base/warn.js';
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import type { ClusterClient } from '../../cluster/cluster-client.js';
import { ElectionHistory, type RecordedElection } from '../../lab/analysis/election-history.js';
import { checkMethods } from '../../base/options/arguments.js';
import { refuseOption } from '../../base/options/option-table.js';
import type { ClusterEvent, SupervisorEvent } from '../../runtime/supervision/events.js';
import { ClusterTimeline } from './browser/timeline.js';
import { RecordedLog, type LogLine } from './condensed-log.js';
import { timeColumn, timeWidth } from './event-text.js';
import { originOf } from './heading.js';
import { followNodes, pollMs, timeSince, type Emit, type NodeFollower } from './node-changes.js';

/** A recording of a cluster. It can be read at any time, also after it or its cluster has stopped. */
export interface Recording extends AsyncDisposable {
  /**
   * Returns the elections whose winner has committed an entry, oldest first. The latency of each counts from the
   * fault that cost the previous leader its leadership.
   */
  elections(): Promise<RecordedElection[]>;
  /**
   * Returns the faults and elections as text of at most 80 columns, with the seconds since the recording began. It
   * names the design, the engine and the seed, and begins with the first failure, if any. With the cluster's option
   * `trace`, it also shows each turn.
   */
  log(): Promise<string>;
  /**
   * Writes a self-contained HTML page that replays the run. An existing file is replaced.
   *
   * @param file The path or `file:` URL of the page.
   * @throws {ElectorateError} `resultUnwritable` if the file cannot be written.
   */
  save(file: string | URL): Promise<void>;
  /** Stops recording. The cluster keeps running. */
  stop(): Promise<void>;
}

const columns = 80;
const maxPageEvents = 50_000;
/** How often a read asks the nodes, while some have not yet heard from the new leader. */
const maxPolls = 5;

/**
 * Records a cluster from now on. The recording never keeps the process alive, and its memory is bounded.
 *
 * @param cluster A running cluster. The recording begins with the faults that are in force.
 * @throws {ElectorateError} `clusterStopped` if the cluster has stopped.
 * @example
 * ```js
 * import { Cluster } from 'electorate';
 * import { record } from 'electorate/lab';
 *
 * const cluster = await Cluster.start();
 * const { id, term } = await cluster.waitForLeader();
 * const recording = record(cluster);
 * await cluster.partition([[id]]);
 * await cluster.waitForLeader({ afterTerm: term });
 * console.log(await recording.log());
 * await cluster.stop();
 * ```
 */
export function record<M>(cluster: Cluster<M>): Recording {
  const client = clientOf(cluster);
  const { nodes, conditions, engine } = client;
  nodes.checkRunning();
  const startMs = engine.platform.nowMs();
  const history = new ElectionHistory(cluster, startMs);
  const timeline = new ClusterTimeline(maxPageEvents);
  const log = new RecordedLog(nodes.current, startMs);
  const origin = originOf(cluster.options);
  // The last check of an audit comes after the last event.
  const failure = (): string | null =>
    engine.audit?.failure?.message.replaceAll(/\.?\n */gu, '. ') ?? log.failure;
  let hasWarned = false;
  let isRecording = true;
  const scene = followScene(client, startMs, (event) => isRecording && timeline.add(event));
  for (const event of [...recallPast(client, history), ...recallUnfit(client)])
    for (const part of [scene, log]) part.see(event);
  const unsubscribe = nodes.observe((event) => {
    // The elections and the page's picture are the same with and without a trace.
    if (event.type === 'turn') log.see(event);
    else for (const part of [history, scene, log]) part.see(event);
  });
  client.onFaultsEnded.add(log.addEnded);

  /** Waits for events that are on their way: the winner's arrive before those of its voters. */
  const catchUp = async (): Promise<void> => {
    for (let polls = 1; polls <= maxPolls; polls += 1) {
      if (!isRecording) break;
      scene.poll();
      // A simulation has no events on their way, and its poll needs no message.
      if (cluster.options.engine === 'simulation') break;
      await nodes.peek(cluster.nodeIds.filter((id) => conditions.isRunning(id)));
      // A node can reply to the first poll before it posts the events of the same turn.
      if (polls > 1 && history.elections(nodes.current?.term).at(-1)?.election.knownMs !== null) break;
    }
    if (hasWarned || !(log.hasDropped || history.isIncomplete)) return;
    hasWarned = true;
    warn('The recording has dropped its oldest events to bound its memory');
  };
  const lines = (): LogLine[] => log.lines(history.elections());
  const stop = async (): Promise<void> => {
    await catchUp();
    isRecording = false;
    unsubscribe();
    client.onFaultsEnded.delete(log.addEnded);
  };

  const recording: Recording = {
    async elections() {
      await catchUp();
      return history.elections().map(({ election }) => election);
    },
    async log() {
      await catchUp();
      const { wrap } = await engine.freeze(() => import('../render/wrap.js'));
      const indent = `\n${' '.repeat(timeWidth)}`;
      const timed = lines()
        .toSpliced(1, 0, { atMs: startMs, text: origin })
        .map(({ atMs, text }) => timeColumn(atMs - startMs) + wrap(text, columns - timeWidth).join(indent));
      const failed = failure();
      return [...(failed === null ? [] : wrap(failed, columns)), ...timed].join('\n');
    },
    async save(file) {
      if (file instanceof URL ? file.protocol !== 'file:' : typeof file !== 'string' || file === '')
        refuseOption('file', file, 'to be a path or a `file:` URL');
      const path = absolutePath(file);
      await catchUp();
      const failed = failure();
      const heading = failed === null ? { origin } : { origin, failure: failed };
      const { savePage } = await engine.freeze(() => import('./save-page.js'));
      await engine.freeze(() => savePage({ file, path }, timeline, lines(), timeSince(startMs), heading));
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
  setRetryPause(recording, engine.retryPause);
  const plain = { parameters: [] };
  return checkMethods('recording', recording, {
    elections: plain,
    log: plain,
    save: { parameters: ['file'] },
    stop: plain,
  });
}

/** Gives a new history the leader, the voters and the faults from before its start. Returns those faults. */
function recallPast(client: ClusterClient, history: ElectionHistory): ClusterEvent[] {
  const { current, newest, platform, options } = client.nodes;
  const nowMs = platform.nowMs();
  const faults = client.conditions.faults.replay(client.members.nodeIds, nowMs);
  // After an election timeout without a leader, the history has missed too much to analyze that leader's loss.
  const recent = faults.filter(([{ atMs }]) => nowMs - atMs < options.electionTimeoutMs);
  const isJustLost = recent.some(([{ node, type }]) => node === newest?.id && type !== 'linkSet');
  // A listener of `ready` runs before `newest` is updated.
  const leader = current?.term === newest?.term || (current === null && isJustLost) ? newest : current;
  if (leader !== null) history.assumeLeader(leader);
  for (const id of client.members.nodeIds) {
    history.assumeVoters(id, client.members.committed.voters);
    client.inspect(id).then(
      ({ configuration }) => history.assumeVoters(id, configuration.voters),
      // The node is down, so the committed voters must do.
      () => {},
    );
  }
  const epochMs = platform.wallClockMs() - nowMs;
  const dated = (event: SupervisorEvent): ClusterEvent => ({ at: new Date(epochMs + event.atMs), ...event });
  for (const [event, origin] of faults) history.see(dated(event), dated(origin));
  return faults.map(([event]) => dated(event));
}

/** Returns the events of the unfit periods that began before the recording and still last. */
function recallUnfit({ nodes: { unfit, platform }, members, conditions }: ClusterClient): ClusterEvent[] {
  const nowMs = platform.nowMs();
  return unfit
    .eventsAt(nowMs)
    .filter(({ node }) => members.nodeIds.includes(node) && conditions.faults.eventOf(node, 'down') === null)
    .map((event) => ({
      ...event,
      at: new Date(platform.wallClockMs() - nowMs + event.atMs),
      // The page must not draw the message that deposed the node back then.
      cause: { ...event.cause, from: null },
    }));
}

/** Follows the nodes for the page. Events drive the polls, so that a recording needs no timer. */
function followScene(client: ClusterClient, startMs: number, emit: Emit): NodeFollower {
  const { current, platform, options } = client.nodes;
  const scene = followNodes(client.members, (id) => client.inspect(id), platform, timeSince(startMs), emit);
  // A fault may strike before the nodes have replied to the first poll.
  const view = {
    term: current?.term ?? 0,
    leader: current?.id ?? null,
    timeoutMs: options.electionTimeoutMs,
  };
  for (const node of client.members.nodeIds)
    emit({ atMs: 0, node, change: { role: node === current?.id ? 'leader' : 'follower', ...view } });
  scene.poll();
  let polledMs = startMs;
  const see = (event: ClusterEvent): void => {
    scene.see(event);
    if (event.type !== 'ready' && event.atMs < polledMs + pollMs) return;
    polledMs = event.atMs;
    scene.poll();
  };
  return { ...scene, see };
}
