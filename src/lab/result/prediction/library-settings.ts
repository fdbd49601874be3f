/**
 * Translates recommended timeouts into the options of other Raft libraries. Each library gets the timeout at which its
 * own timers survive the stall that the recommendation survives. All of them take whole milliseconds. No side effects.
 */
import type { Design } from '../../../base/options/designs.js';
import type { Advice } from './advice.js';

interface LibrarySettings {
  readonly library: string;
  /** The settings in the library's own words, or why it has none. */
  readonly settings: string;
  /** The same settings as options of the design that models the library. Null if it has none. */
  readonly model: {
    readonly design: Design;
    readonly electionTimeoutMs: number;
    readonly heartbeatMs: number;
    readonly electionJitterMs?: number;
    readonly quorumPatience?: number;
  } | null;
}

interface Needs {
  readonly minTimeoutMs: number;
  /** How late a heartbeat or its reply may be. */
  readonly lateMs: number;
  readonly lostHeartbeats: number;
}

/** Returns the settings of etcd, hashicorp/raft and SOFAJRaft. */
export function librarySettings(advice: Advice): LibrarySettings[] {
  const { electionTimeoutMs, electionJitterMs, heartbeatMs, basis } = advice;
  const needs = {
    minTimeoutMs: electionTimeoutMs,
    // A leader's quorum check can also count the round trips before and after the stall.
    lateMs: electionTimeoutMs - heartbeatMs + 4 * basis.costs.delayMs,
    lostHeartbeats: basis.wishes.lostHeartbeats,
  };
  // A write pauses a node of etcd, whereas the other two send heartbeats meanwhile.
  const etcdLateMs = Math.max(needs.lateMs, (basis.wishes.toleratedWriteMs ?? 0) + heartbeatMs);
  return [
    forEtcd({ ...needs, lateMs: etcdLateMs }),
    forHashicorp(needs),
    forSofaJraft(needs, electionJitterMs),
  ];
}

/** By default, the timeouts of etcd and SOFAJRaft last this many heartbeat intervals. */
const defaultIntervals = 10;

/**
 * etcd counts ticks of one heartbeat interval. Two of them do not cover a stall: it can begin just before the leader's
 * tick, and a follower's first tick can come right after the last heartbeat.
 */
function forEtcd({ minTimeoutMs, lateMs, lostHeartbeats }: Needs): LibrarySettings {
  const ticks = Math.max(defaultIntervals, lostHeartbeats + 3);
  const heartbeatMs = Math.ceil(Math.max(minTimeoutMs / ticks, lateMs / (ticks - 2)));
  const electionTimeoutMs = ticks * heartbeatMs;
  if (electionTimeoutMs > 50_000)
    return { library: 'etcd', settings: 'does not accept an election timeout above 50 s', model: null };
  return {
    library: 'etcd',
    settings: `--heartbeat-interval=${heartbeatMs} --election-timeout=${electionTimeoutMs}`,
    model: { design: 'etcd', electionTimeoutMs, heartbeatMs },
  };
}

/**
 * hashicorp/raft waits for 0.1 to 0.2 timeouts between heartbeats, and rejects a timeout below 5 ms. Its leader steps
 * down after `LeaderLeaseTimeout`, so that gets its highest value.
 */
function forHashicorp({ minTimeoutMs, lateMs }: Needs): LibrarySettings {
  const ms = Math.ceil(Math.max(5, minTimeoutMs, lateMs / (1 - 0.2)));
  // The model's heartbeat also stands for the messages of the default `CommitTimeout`, one every 75 ms on average.
  const messagesPerMs = 1 / (0.15 * ms) + 1 / 75;
  return {
    library: 'hashicorp/raft',
    settings: `HeartbeatTimeout ${ms} ms, ElectionTimeout ${ms} ms, LeaderLeaseTimeout ${ms} ms`,
    model: {
      design: 'hashicorp',
      electionTimeoutMs: ms,
      heartbeatMs: Math.round(1 / messagesPerMs),
      quorumPatience: 1,
    },
  };
}

/**
 * SOFAJRaft's leader steps down after 90 % of the timeout without replies. That `leaderLeaseTimeRatio` stays, because
 * the rest protects lease reads from clock drift. The library sends heartbeats at most every 10 ms. Its
 * jitter is a whole number of milliseconds below `maxElectionDelayMs`.
 */
function forSofaJraft({ minTimeoutMs, lateMs, lostHeartbeats }: Needs, jitterMs: number): LibrarySettings {
  const leaseShare = 0.9;
  const minIntervalMs = 10;
  const factor = Math.max(defaultIntervals, Math.ceil((lostHeartbeats + 2) / leaseShare));
  const minLeaseMs = minIntervalMs + Math.max(lateMs, (lostHeartbeats + 1) * minIntervalMs);
  const electionTimeoutMs = Math.ceil(
    Math.max(minTimeoutMs, lateMs / (leaseShare - 1 / factor), minLeaseMs / leaseShare),
  );
  const heartbeatMs = Math.max(minIntervalMs, Math.floor(electionTimeoutMs / factor));
  const electionJitterMs = Math.ceil(jitterMs);
  return {
    library: 'SOFAJRaft',
    settings: `electionTimeoutMs ${electionTimeoutMs}, maxElectionDelayMs ${electionJitterMs + 1}, electionHeartbeatFactor ${factor}`,
    model: { design: 'sofajraft', electionTimeoutMs, heartbeatMs, electionJitterMs },
  };
}
