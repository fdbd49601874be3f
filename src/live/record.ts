/** `record(cluster)`: the elections, the log and the replayable page of a script's own run. */
import { setRetryPause } from '../base/time/retry-pause.js';
import { clientOf, type Cluster } from '../cluster/cluster.js';
import { ElectionHistory, type RecordedElection } from '../lab/analysis/election-history.js';
import { checkMethods } from '../options/arguments.js';
import { refuseOption } from '../options/option-table.js';
import type { ClusterEvent } from '../supervision/events.js';
import { listed } from '../text/format.js';
import { ClusterTimeline, type NodeView } from './browser/timeline.js';
import { condensedLog, isLogged, type LogLine } from './condensed-log.js';
import { timeColumn, timeWidth } from './event-text.js';
import { failureOf, originOf } from './heading.js';
import { followNodes, pollMs, timeSince } from './node-changes.js';

/** A recording of a cluster. It can be read at any time, also after it or its cluster has stopped. */
export interface Recording extends AsyncDisposable {
  /**
   * Returns the elections whose winner has committed an entry, oldest first. The latency of each counts from the
   * fault that cost the previous leader its leadership.
   */
  elections(): Promise<RecordedElection[]>;
  /**
   * Returns the faults and elections as text of at most 80 columns, with the seconds since the recording began. It
   * names the engine and the seed, and begins with the first failure, if any.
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
const maxLogged = 20_000;
const maxPageEvents = 50_000;
/** How often a read asks the nodes, while some have not yet heard from the new leader. */
const maxPolls = 5;

/**
 * Records a cluster from now on. The recording never keeps the process alive, and its memory is bounded.
 *
 * @param cluster A running cluster. Faults that were injected earlier are unknown to the recording.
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
  const since = timeSince(startMs);
  const history = new ElectionHistory(cluster, startMs);
  const first = nodes.current;
  if (first !== null) {
    history.assumeLeader(first);
    client.inspect(first.id).then(
      ({ configuration }) => history.assumeVoters(configuration.voters),
      // The leader has exited, so the cluster's options must do.
      () => {},
    );
  }
  let opening = first === null ? 'there is no leader' : `${first.id} is the leader of term ${first.term}`;
  const logged: ClusterEvent[] = [];
  let endedFaults: LogLine[] = [];
  const timeline = new ClusterTimeline(maxPageEvents);
  const origin = originOf(cluster.options);
  let firstFailure: string | null = null;
  // The last check of an audit comes after the last event.
  const failure = (): string | null =>
    engine.audit?.failure?.message.replaceAll(/\.?\n */gu, '. ') ?? firstFailure;
  let hasDropped = false;
  let hasWarned = false;
  let isRecording = true;

  const scene = followNodes(
    {
      get nodeIds() {
        return cluster.nodeIds;
      },
      node: (id) => ({ status: () => client.inspect(id) }),
    },
    engine.platform,
    since,
    (event) => isRecording && timeline.add(event),
  );
  // A fault may strike before the nodes have replied to the first poll.
  for (const node of cluster.nodeIds) {
    const change: Partial<NodeView> = conditions.isRunning(node)
      ? {
          role: node === first?.id ? 'leader' : 'follower',
          term: first?.term ?? 0,
          leader: first?.id ?? null,
          timeoutMs: cluster.options.electionTimeoutMs,
        }
      : { state: 'down' };
    timeline.add({ atMs: 0, node, change });
  }
  scene.poll();

  let polledMs = startMs;
  const unsubscribe = nodes.observe((event) => {
    history.see(event);
    scene.see(event);
    firstFailure ??= failureOf(event);
    if (isLogged(event) && logged.push(event) > maxLogged) {
      logged.splice(0, maxLogged / 2);
      endedFaults = endedFaults.filter(({ atMs }) => atMs >= (logged[0]?.atMs ?? 0));
      opening = 'earlier lines were dropped to bound memory';
      hasDropped = true;
    }
    // Events drive the polls, so that a recording needs no timer.
    if (event.type !== 'ready' && event.atMs < polledMs + pollMs) return;
    polledMs = event.atMs;
    scene.poll();
  });

  const logEnded = (call: string, ended: readonly string[], atMs: number): void => {
    endedFaults.push({ atMs, text: `${call} has also ended ${listed(ended)} on the links that it changed` });
  };
  client.onFaultsEnded.add(logEnded);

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
    if (hasWarned || !(hasDropped || history.isIncomplete)) return;
    hasWarned = true;
    process.emitWarning(
      'The recording has dropped its oldest events to bound its memory',
      'ElectorateWarning',
    );
  };
  const lines = (): LogLine[] => [
    { atMs: startMs, text: opening },
    ...[...condensedLog(logged, history.elections()), ...endedFaults].toSorted((a, b) => a.atMs - b.atMs),
  ];
  const stop = async (): Promise<void> => {
    await catchUp();
    isRecording = false;
    unsubscribe();
    client.onFaultsEnded.delete(logEnded);
  };

  const recording: Recording = {
    async elections() {
      await catchUp();
      return history.elections().map(({ election }) => election);
    },
    async log() {
      await catchUp();
      const { wrap } = await engine.freeze(() => import('../report/render/wrap.js'));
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
      await catchUp();
      const failed = failure();
      const heading = failed === null ? { origin } : { origin, failure: failed };
      const { savePage } = await engine.freeze(() => import('./save-page.js'));
      await engine.freeze(() => savePage(file, timeline, lines(), since, heading));
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
  setRetryPause(recording, engine.retryPause);
  const plain = { parameters: [], refusal: 'rejects' } as const;
  return checkMethods('recording', recording, {
    elections: plain,
    log: plain,
    save: { ...plain, parameters: ['file'] },
    stop: plain,
  });
}
