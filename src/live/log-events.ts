/** Formats the notable events of a cluster as human-readable log lines. */
import type { ClusterEvent } from '../supervision/events.js';
import type { Leader } from '../supervision/leader-view.js';
import { faults } from '../lab/faults/faults.js';
import { inMs } from '../text/format.js';
import { counted } from '../report/words.js';
import { describeConfiguration, describeEvent } from '../simulation/describe.js';
import { nowOf, watchElections, type WatchedCluster, type WatchedElection } from './watch-elections.js';

/** The width of the timestamp column at the start of each line, in characters. */
export const timeWidth = 11;

/**
 * Emits one line per notable event, prefixed with the seconds since the first event. After each election,
 * also emits its latency and an explanation.
 *
 * @param onLine Receives the line, its time on the cluster's clock, and the election if the line summarizes
 * one.
 * @returns A function that stops logging.
 */
export function logEvents(
  cluster: WatchedCluster,
  onLine: (line: string, atMs: number, election: WatchedElection | null) => void,
): () => void {
  let startMs: number | null = null;
  const attempts = new Set<string>();
  /** The log index of the latest configuration that was logged. */
  let membersAt = 0;
  const emitLine = (atMs: number, text: string, election: WatchedElection | null = null): void => {
    startMs ??= atMs;
    // Events from different threads can arrive out of order, so clamp the time to zero.
    const seconds = Math.max(0, atMs - startMs) / 1000;
    onLine(`${seconds.toFixed(3).padStart(timeWidth - 2)}  ${text}`, atMs, election);
  };
  let newestTerm = 0;
  let isOver = false;
  const logLeader = ({ id, term }: Leader): void => {
    if (!isOver && term > newestTerm) emitLine(nowOf(cluster), `${id} is elected in term ${term}`);
  };
  // The first election may have finished before this function subscribed.
  void cluster.waitForLeader?.().then(logLeader, () => {});
  const stops = [
    cluster.subscribe((event) => {
      if (event.type === 'elected') newestTerm = Math.max(newestTerm, event.term);
      const text =
        (formatters[event.type] as ((event: ClusterEvent) => string | null) | undefined)?.(event) ?? null;
      if (text === null) return;
      if (event.type === 'configurationInForce') {
        // Every node reports a configuration change. Log it only once.
        if (event.index <= membersAt) return;
        membersAt = event.index;
        emitLine(event.atMs, text);
        return;
      }
      const line = event.node === null ? text : `${event.node} ${text}`;
      // An isolated node campaigns repeatedly. Log each distinct line once until the next leader is elected.
      if (event.type === 'elected') attempts.clear();
      if (event.type === 'roundOpened' || event.type === 'roundLost' || event.type === 'voteRefused') {
        if (attempts.has(line)) return;
        attempts.add(line);
      }
      emitLine(event.atMs, line);
    }),
    watchElections(cluster, (electedMs, sentence, election) => {
      emitLine(
        nowOf(cluster),
        `Election latency ${inMs(electedMs)}: ${sentence}${describeExitNotice(election)}`,
        election,
      );
    }),
  ];
  return () => {
    isOver = true;
    for (const end of stops) end();
  };
}

/**
 * Returns a sentence on whether the followers were notified of the leader's exit, which saves them a whole
 * election timeout. Returns an empty string if the leader's thread did not exit.
 */
function describeExitNotice({ election: { fault, leader, timeline } }: WatchedElection): string {
  if (fault === null || faults[fault].leader !== 'ended') return '';
  const notified = (timeline?.notices.length ?? 0) > 0 ? 'were notified' : 'were not notified';
  return ` The followers ${notified} that ${leader}'s thread had exited.`;
}

type EventOf<K extends ClusterEvent['type']> = Extract<ClusterEvent, { type: K }>;

/**
 * The text for each event type, printed after the node id if the event has one. Omitted types are too
 * frequent, matter only to measurements, or cannot be triggered from the command line.
 */
const formatters: { readonly [K in ClusterEvent['type']]?: (event: EventOf<K>) => string | null } = {
  nodeStarted: () => 'started',
  restarted: () => 'restarted',
  crashed: () => 'crashed',
  exited: ({ planned, reason }) => (planned ? null : `exited unexpectedly: ${reason}`),
  restarting: ({ delayMs }) => `will be restarted in ${inMs(delayMs)}`,
  failed: ({ reason }) => `failed and will not be restarted: ${reason}`,
  crashLooping: () => 'is in a crash loop',
  stabilized: () => 'is no longer in a crash loop',
  hung: () => 'hangs',
  resumed: () => 'resumed',
  shutDown: () => 'shut down',
  isolated: () => 'is isolated from all other nodes',
  healed: () => 'all links and disks healed',
  nodeHealed: () => 'had its links, disk and load healed',
  connected: () => 'is connected',
  disconnected: ({ reason }) => `is unreachable: ${reason}`,
  refused: ({ detail, by }) =>
    by === null ? `rejected a connection: ${detail}` : `rejected this process's connection: ${detail}`,
  clusterFailed: ({ reason }) => `the cluster has failed: ${reason}`,
  mailboxFull: ({ dropped }) => `dropped ${counted(dropped, 'message')}: its mailbox is full`,
  machineHalted: ({ waitsFor }) => `paused its state machine, waiting for ${waitsFor}`,
  machineStuck: ({ waitsFor }) => `waits for ${waitsFor}`,
  machineResumed: () => 'resumed: its state machine is no longer stuck',
  snapshotFailed: ({ reason }) => `could not take a snapshot: ${reason}`,
  snapshotDamaged: ({ reason }) => `found a damaged snapshot: ${reason}`,
  tailDropped: ({ file, bytes }) => `dropped ${counted(bytes, 'byte')} of an incomplete write from ${file}`,
  outcomesDiffer: ({ peer, firstIndex, lastIndex }) =>
    `diverged from ${peer}: a command between index ${firstIndex} and ${lastIndex} had a different result`,
  suspected: describeEvent,
  exitNoticed: describeEvent,
  handedOver: describeEvent,
  transferFailed: describeEvent,
  roundOpened: describeEvent,
  roundLost: describeEvent,
  voteRefused: describeEvent,
  elected: describeEvent,
  // A candidate steps down when it loses its round, which `roundLost` already logs.
  steppedDown: (event) => (event.from === 'leader' ? describeEvent(event) : null),
  heartbeatNearMiss: describeEvent,
  timeoutChanged: describeEvent,
  storeFailed: describeEvent,
  storeLost: describeEvent,
  invariantViolated: describeEvent,
  configurationInForce: ({ configuration }) => describeConfiguration(configuration),
  snapshotInstalled: describeEvent,
  snapshotReplaced: describeEvent,
};
