/** A simulated one-way link between two nodes, with delay, bandwidth and message loss. */
import { Backlog } from '../../runtime/network/backlog.js';
import { bytesOf } from '../../raft/log.js';
import { isControlMessage, type Message } from '../../raft/messages.js';
import { happens, type RandomState } from '../../raft/random.js';
import { drawDelayNs, type Delay } from '../../base/options/delay.js';

export interface LinkQuality {
  /** Whether the link is up. While it is down, every message is lost, including those in flight. */
  readonly up: boolean;
  readonly delay: Delay;
  /**
   * The bandwidth for entries, snapshots and their replies, which queue behind each other. Null means
   * unlimited. Control messages use a separate connection and never queue.
   */
  readonly bytesPerMs: number | null;
  /** Probability that a message is lost. */
  readonly loss: number;
  /** Probability that a message arrives twice. */
  readonly duplication: number;
  /** Probability that a message may be reordered. All other messages keep their order. */
  readonly reordering: number;
  /** Whether log entries and snapshot parts are dropped, while heartbeats and votes get through. */
  readonly entriesLost: boolean;
}

export interface Link {
  quality: LinkQuality;
  /** The earliest arrival time of the next in-order message. */
  lastArrivalNs: number;
  /**
   * The number of times the link was cut. A message sent before the latest cut is lost, even if the link
   * recovers before it would arrive.
   */
  cuts: number;
  /**
   * For a link with limited bandwidth: the time at which its queue is empty, and the recent queueing delays.
   */
  bulk: { freeNs: number; readonly backlog: Backlog } | null;
}

/** The approximate JSON size of a message without entries, and below of an entry without its value. */
const envelopeBytes = 250;
const emptyEntryBytes = 20;

/** Returns the quality of a healthy link, with no loss, duplication or reordering. */
export function goodQuality(delay: Delay): LinkQuality {
  return { up: true, delay, bytesPerMs: null, loss: 0, duplication: 0, reordering: 0, entriesLost: false };
}

export function createLink(quality: LinkQuality): Link {
  return { quality, lastArrivalNs: 0, cuts: 0, bulk: null };
}

/** Changes a link's quality. Later messages do not wait for earlier, slower ones. */
export function setQuality(link: Link, quality: LinkQuality): void {
  if (!quality.up || quality.bytesPerMs !== link.quality.bytesPerMs) link.bulk = null;
  link.quality = quality;
  link.lastArrivalNs = 0;
  if (!quality.up) link.cuts += 1;
}

/**
 * Returns the arrival time of a message sent now, or -1 if it is lost. A probability of 0 consumes no random
 * number.
 */
export function drawArrivalNs(link: Link, nowNs: number, random: RandomState): number {
  const { quality } = link;
  if (!quality.up || happens(quality.loss, random)) return -1;
  const arrivalNs = nowNs + drawDelayNs(quality.delay, random);
  if (happens(quality.reordering, random)) return arrivalNs + drawDelayNs(quality.delay, random);
  link.lastArrivalNs = Math.max(link.lastArrivalNs, arrivalNs);
  return link.lastArrivalNs;
}

/**
 * Returns the arrival time on a link with limited bandwidth: after the earlier messages and no sooner than
 * `arrivalNs`. Consumes no random number.
 */
export function queuedArrivalNs(link: Link, message: Message, nowNs: number, arrivalNs: number): number {
  const { bytesPerMs } = link.quality;
  if (bytesPerMs === null || isControlMessage(message)) return arrivalNs;
  const bulk = (link.bulk ??= { freeNs: 0, backlog: new Backlog() });
  bulk.freeNs = Math.max(bulk.freeNs, arrivalNs) + Math.round((lengthOf(message) / bytesPerMs) * 1e6);
  bulk.backlog.add(nowNs / 1e6, bulk.freeNs / 1e6);
  return bulk.freeNs;
}

function lengthOf(message: Message): number {
  if (message.type === 'snapshotPart') return envelopeBytes + message.data.length;
  const batch = message.type === 'preVoteReply' ? message.missing : message;
  if (batch === undefined || !('entries' in batch)) return envelopeBytes;
  return batch.entries.reduce((sum, entry) => sum + emptyEntryBytes + bytesOf(entry), envelopeBytes);
}

/**
 * Adds the queueing delay of both directions to a heartbeat reply, as the two ends of a real connection do.
 */
export function addBacklog(message: Message, there: Link, back: Link, nowMs: number): Message {
  if (there.bulk === null && back.bulk === null) return message;
  if (message.type !== 'appendEntriesReply' || message.entryCount > 0) return message;
  const backlogMs = (there.bulk?.backlog.longestMs(nowMs) ?? 0) + (back.bulk?.backlog.longestMs(nowMs) ?? 0);
  return backlogMs === 0 ? message : { ...message, backlogMs };
}
