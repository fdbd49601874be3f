/** Draws the cases of `late-messages.ts`: a cluster, a follower that lacks entries, and a delay for each kind of message. */
import { streamOf } from '../../src/base/random-streams.js';
import type { MessageKind } from '../../src/runtime/supervision/routing/message-kind.js';
import { drawBetween, drawUint32, happens, type RandomState } from '../../src/raft/random.js';
import { T } from './partial-cases.js';

/** The range of the one-way delay of one kind of message, on all links. */
interface KindDelay {
  readonly kind: MessageKind;
  readonly minMs: number;
  readonly maxMs: number;
}

/** One case. Every round trip takes less than T, so the guarantee of progress applies. */
export interface DelayCase {
  readonly seed: number;
  readonly voters: number;
  /** A new follower has no log, a lagging one a prefix of the leader's, and a diverged one has conflicting entries. */
  readonly follower: 'new' | 'lagging' | 'diverged';
  /** The number of writes that commit without the follower. */
  readonly missedWrites: number;
  readonly maxAppendEntries: number;
  /** Whether the state takes several snapshot chunks, and the nodes compact their logs every few entries. */
  readonly hasSnapshots: boolean;
  /** Whether a client writes while the follower catches up. */
  readonly isBusy: boolean;
  readonly delays: readonly KindDelay[];
}

/** Each request with its reply, if it has one. */
const exchanges: readonly (readonly MessageKind[])[] = [
  ['preVoteRequest', 'preVoteReply'],
  ['voteRequest', 'voteReply'],
  ['heartbeat', 'heartbeatReply'],
  ['entries', 'entriesReply'],
  ['snapshotPart', 'snapshotPartReply'],
  ['probe', 'probeReply'],
  ['timeoutNow'],
];
const maxRoundTripMs = 0.9 * T;
/** Above T less one heartbeat interval, leaders fail the quorum check: see "Repeated elections" in `docs/guarantees.md`. */
const maxHeartbeatRoundTripMs = 0.75 * T;

/** Returns the case of a seed. */
export function drawDelayCase(seed: number): DelayCase {
  const random = streamOf(seed, 'late messages');
  const pick = <const V>(values: readonly V[]): V => values[drawUint32(random) % values.length] as V;
  return {
    seed,
    voters: pick([3, 5]),
    follower: pick(['new', 'lagging', 'diverged']),
    missedWrites: pick([1, 5, 30]),
    maxAppendEntries: pick([2, 64]),
    hasSnapshots: happens(0.3, random),
    isBusy: happens(0.5, random),
    delays: exchanges.flatMap((kinds) => drawDelays(random, kinds)),
  };
}

/** Half of the kinds stay fast, because timers go wrong where one kind is much slower than another. */
function drawDelays(random: RandomState, kinds: readonly MessageKind[]): KindDelay[] {
  const slow = kinds.filter(() => happens(0.5, random));
  const roundTripMs = kinds.includes('heartbeat') ? maxHeartbeatRoundTripMs : maxRoundTripMs;
  return slow.map((kind) => {
    const maxMs = Math.ceil(drawBetween(random, 0, roundTripMs / slow.length));
    return { kind, minMs: happens(0.3, random) ? 0 : maxMs, maxMs };
  });
}

/** Describes a case in one line. */
export function describeDelayCase(one: DelayCase): string {
  return [
    `${one.voters} voters, a ${one.follower} follower, ${one.missedWrites} missed writes`,
    `batches of ${one.maxAppendEntries}`,
    ...(one.hasSnapshots ? ['snapshots'] : []),
    ...(one.isBusy ? ['busy'] : []),
    ...one.delays.map(({ kind, minMs, maxMs }) => `${kind} ${minMs < maxMs ? 'up to ' : ''}${maxMs} ms`),
  ].join(', ');
}
