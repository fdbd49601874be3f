/** The text of a cluster's notable events in a log. */
import type { Burden } from '../../runtime/actor/burden.js';
import type { WatchedElection } from '../../lab/analysis/election-history.js';
import { losses } from '../../lab/model/losses.js';
import { counted } from '../words.js';
import { describeConfiguration, describeEvent } from '../../lab/core-simulator/describe.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import { inMs, listed } from '../../base/text/format.js';
import { briefText } from '../../base/text/plain-text.js';
import type { IndexRange } from './browser/timeline.js';
import { describeDelay } from './link-text.js';
import { describeTurn } from './turn-text.js';
import type { EventOf } from '../../cluster/wait-for.js';
import { describeUnfitness } from '../../base/text/unfitness.js';

/** The width of the timestamp column at the start of each line, in characters. */
export const timeWidth = 11;

/** Formats the timestamp column. An event from just before the start of the log gets the time 0. */
export function timeColumn(sinceStartMs: number): string {
  return `${(Math.max(0, sinceStartMs) / 1000).toFixed(3).padStart(timeWidth - 2)}  `;
}

/** Whether the event can have a line. */
export function hasText(event: ClusterEvent): boolean {
  if (event.type === 'written') return event.discarded !== undefined;
  return Object.hasOwn(formatters, event.type);
}

/** Returns a function that describes each event of one log, or returns null for an unimportant or repeated one. */
export function eventDescriber(): (event: ClusterEvent) => string | null {
  const attempts = new Set<string>();
  const isNews = repeatedChangeFilter();
  return (event) => {
    const text =
      (formatters[event.type] as ((event: ClusterEvent) => string | null) | undefined)?.(event) ?? null;
    if (text === null) return null;
    if (!isNews(event, text)) return null;
    if (event.type === 'configurationInForce') return text;
    // A reason may quote a user's text, which must not pass for further lines of the log.
    const line = briefText(event.node === null ? text : `${event.node} ${text}`, 800).replaceAll(
      /\n\s*/gu,
      ' ',
    );
    // An isolated node campaigns repeatedly. Log each distinct line once until the next election or `campaign()`.
    if (event.type === 'elected' || event.type === 'campaignRequested') attempts.clear();
    if (event.type === 'roundOpened' || event.type === 'roundLost' || event.type === 'voteRefused') {
      if (attempts.has(line)) return null;
      attempts.add(line);
    }
    return line;
  };
}

/**
 * Returns a function that passes every event except repeated reports of a membership change. Each node reports a
 * change when it appends it, which may be much later, and the report of a leader that crashes may be lost.
 */
function repeatedChangeFilter(): (event: ClusterEvent, text: string) => boolean {
  const passed = new Set<string>();
  let last = { index: 0, text: '' };
  let elected: EventOf<'elected'> | null = null;
  return (event, text) => {
    if (event.type === 'elected' && event.term > (elected?.term ?? 0)) elected = event;
    if (event.type !== 'configurationInForce') return true;
    const key = `${event.index} ${text}`;
    // A lower index is that of an older change, unless the leader has overwritten the last one.
    if (passed.has(key) || (event.index <= last.index && event.node !== elected?.node)) return false;
    passed.add(key);
    // A new leader appends the unchanged configuration again, at another index.
    const isChanged = text !== last.text;
    last = { index: event.index, text };
    return isChanged;
  };
}

/** Returns the line that follows an election: its latency and an explanation. */
export function describeLatency(watched: WatchedElection): string {
  const { electedMs, explanation } = watched.election;
  return `Election latency ${inMs(electedMs)}: ${explanation}${describeExitNotice(watched)}`;
}

/** Names a range of log entries, such as `uncommitted entries 4 to 9`. */
export function describeUncommitted({ firstIndex, lastIndex }: IndexRange): string {
  if (firstIndex === lastIndex) return `uncommitted entry ${firstIndex}`;
  return `uncommitted entries ${firstIndex} to ${lastIndex}`;
}

function describeBurden(burden: Burden | null): string {
  if (burden === null) return 'is relieved of its injected load';
  if (burden.type === 'hog') return `is blocked for ${inMs(burden.forMs)} in every ${inMs(burden.everyMs)}`;
  return burden.type === 'memory'
    ? `allocates ${burden.megabytesPerSecond} MB per second`
    : 'is flooded with messages';
}

/**
 * Returns a sentence on whether the followers were notified of the leader's exit, which saves them a whole
 * election timeout. Returns an empty string if the leader's thread did not exit.
 */
function describeExitNotice({ election: { fault, leader, timeline } }: WatchedElection): string {
  if (fault === null || losses[fault].leader !== 'ended') return '';
  const notified = (timeline?.notices.length ?? 0) > 0 ? 'were notified' : 'were not notified';
  return ` The followers ${notified} that ${leader}'s thread had exited.`;
}

/**
 * The text for each event type, printed after the node id if the event has one. Omitted types are too
 * frequent or matter only to measurements. `link-text.ts` describes the changes of single links.
 */
const formatters: { readonly [K in ClusterEvent['type']]?: (event: EventOf<K>) => string | null } = {
  nodeStarted: () => 'started',
  restarted: () => 'restarted',
  crashed: () => 'crashed',
  exited: ({ planned, reason, restartAtMs }) => {
    if (restartAtMs !== undefined) return 'is stopped for a restart';
    return planned ? null : `exited unexpectedly: ${reason}`;
  },
  restarting: ({ delayMs }) => `will be restarted in ${inMs(delayMs)}`,
  failed: ({ reason }) => `failed and will not be restarted: ${reason}`,
  crashLooping: () => 'is in a crash loop',
  stabilized: () => 'is no longer in a crash loop',
  hung: () => 'hangs',
  resumed: () => 'resumed',
  shutDown: () => 'shut down',
  isolated: ({ direction }) =>
    direction === 'both' ? 'is isolated from all other nodes' : losses[`cut-${direction}`].verb,
  partitioned: ({ groups }) =>
    `the network is partitioned: ${[...groups.map(listed), ...(groups.length < 2 ? ['all other nodes'] : [])].join(' | ')}`,
  diskStalled: ({ atMs, untilMs }) =>
    `has a stalled disk${untilMs === null ? '' : ` for ${inMs(untilMs - atMs)}`}`,
  diskSlowed: ({ delay }) => `has its disk writes delayed by ${describeDelay(delay.delay)}`,
  burdened: ({ burden }) => describeBurden(burden),
  campaignRequested: describeEvent,
  healed: () => 'all links and disks healed',
  nodeHealed: () => 'had its links, disk and load healed',
  faultHealed: ({ fault }) =>
    ({
      isolate: 'had its isolation healed',
      partition: 'a partition is healed',
      cut: 'a cut is healed',
      setLink: 'a link policy is removed',
      stallDisk: 'had its stalled disk healed',
      slowDisk: 'had its slow disk healed',
      hog: 'had its CPU load removed',
      memory: 'had its memory load removed',
      flood: 'no longer floods its peers',
    })[fault],
  connected: () => 'is connected',
  disconnected: ({ reason }) => `is unreachable: ${reason}`,
  refused: ({ detail, by }) =>
    by === null ? `rejected a connection: ${detail}` : `rejected this process's connection: ${detail}`,
  clusterFailed: ({ reason }) => `the cluster has failed: ${reason}`,
  mailboxFull: ({ dropped }) => `dropped ${counted(dropped, 'message')}: its mailbox is full`,
  machineHalted: ({ waitsFor }) => `paused its state machine, waiting for ${waitsFor}`,
  machineStuck: ({ waitsFor }) => `waits for ${waitsFor}`,
  machineResumed: ({ wasDiverged }) =>
    wasDiverged === true
      ? "resumed: its results agree with its leader's"
      : 'resumed: its state machine is no longer stuck',
  written: ({ discarded }) =>
    discarded === undefined
      ? null
      : `discarded its ${describeUncommitted(discarded)} to match the leader's log`,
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
  becameUnfit: ({ reason, forMs }) => `is ${describeUnfitness({ cause: reason, remainingMs: forMs })}`,
  becameFit: describeEvent,
  unfitWait: ({ waitsFor, forMs }) =>
    waitsFor === 'rivals'
      ? `is unfit, and holds back its campaign for ${inMs(forMs)}`
      : `was unfit, and has waited ${inMs(forMs)} longer for its ${waitsFor}`,
  heartbeatNearMiss: describeEvent,
  timeoutChanged: describeEvent,
  storeFailed: describeEvent,
  storeLost: describeEvent,
  invariantViolated: describeEvent,
  configurationInForce: ({ configuration }) => describeConfiguration(configuration),
  snapshotInstalled: describeEvent,
  snapshotReplaced: describeEvent,
  turn: describeTurn,
};
