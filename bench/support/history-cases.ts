/** The cases of `partial-failures.ts --histories`: a cluster, the faults that it recovers from, and one last fault. */
import { streamOf } from '../../src/base/random-streams.js';
import { drawInt, pick } from '../../src/checks/histories/faults.js';
import { drawBetween } from '../../src/raft/random.js';
import type { Setup } from './election-trial.js';
import { T } from './partial-cases.js';

/** The faults that every cluster answers with another leader. */
const failures = ['crash', 'hang', 'isolate', 'mute', 'deaf', 'disk stall', 'sends no entries'] as const;
/** The faults that only the rule `slowLeaderHandover` answers with another leader. */
const slowdowns = ['slow disk', 'stalls'] as const;
const blackouts = ['all links down', 'all disks stall'] as const;

export type FaultKind = (typeof failures | typeof slowdowns | typeof blackouts)[number] | 'all links slow';

/** A fault and the healthy time after it. Both durations are multiples of T. */
interface Episode {
  readonly kind: FaultKind;
  readonly target: 'leader' | 'follower';
  readonly faultyTimeouts: number;
  readonly healthyTimeouts: number;
}

/** Whether a leader with this fault is replaced only after a long observation. */
export function isNoticedLate(kind: FaultKind, { slowLeaderHandover }: History): boolean {
  return kind === 'sends no entries' || (slowLeaderHandover && slowdowns.some((slow) => slow === kind));
}

export interface History extends Setup {
  readonly slowLeaderHandover: boolean;
  readonly episodes: readonly Episode[];
  /** The fault of the leader whose outage is measured. */
  readonly lastFault: FaultKind;
}

/** Faults that leave an unfit record. They take the first seeds, so that a short run includes them. */
const fixedCases: readonly (Partial<History> & Pick<History, 'lastFault'>)[] = [
  { lastFault: 'disk stall' },
  { lastFault: 'slow disk', slowLeaderHandover: true },
  { lastFault: 'sends no entries' },
];

/**
 * Replies that come just too late fail one leader after another, so that the unfit periods double until they far
 * outlast the healthy time. Only fading then ends the last leader's longer wait for its quorum, which a deaf leader needs.
 */
const lastingFault: Episode = {
  kind: 'all links slow',
  target: 'leader',
  faultyTimeouts: 3000,
  healthyTimeouts: 1,
};

/** Returns the history of a seed. */
export function drawHistory(seed: number): History {
  const drawn = drawRandomHistory(seed);
  const fixed = fixedCases[seed - 1];
  // An adaptive timeout would grow beyond the slow links, and the period of a preferred node has a low limit.
  if (fixed === undefined && seed % 10 === 4 && !drawn.isAdaptive)
    return { ...drawn, episodes: [...drawn.episodes, lastingFault], lastFault: 'deaf', preferred: null };
  if (fixed === undefined) return drawn;
  const row = [0.1, 0.1, 0.1];
  const network = { voters: row.length, learners: 0, network: 'local', delays: row.map(() => row) };
  const options = { isAdaptive: false, heartbeatMs: T / 3, preferred: null, slowLeaderHandover: false };
  const episode: Episode = {
    kind: fixed.lastFault,
    target: 'leader',
    faultyTimeouts: 15,
    healthyTimeouts: 60,
  };
  return { ...drawn, ...network, ...options, ...fixed, episodes: Array.from({ length: 20 }, () => episode) };
}

/** Draws 10 to 30 episodes. In half of the histories, all of them have the kind of the last fault. */
function drawRandomHistory(seed: number): History {
  const random = streamOf(seed, 'history');
  const voters = pick(random, [3, 3, 3, 4, 5, 5, 7]);
  const learners = pick(random, [0, 0, 0, 1]);
  // The members stand on a line, where a distance is a one-way delay.
  const lineMs = pick(random, [0, 0, 5, 30]);
  const placesMs = Array.from({ length: voters + learners }, () => drawBetween(random, 0, lineMs));
  const slowLeaderHandover = drawInt(random, 3) === 0;
  // Over long links, a handover gains too little to take place.
  const replacesSlowLeader = slowLeaderHandover && lineMs === 0;
  const lastFault = pick<FaultKind>(random, replacesSlowLeader ? [...failures, ...slowdowns] : failures);
  const isMixed = drawInt(random, 2) === 0;
  const maxHealthyTimeouts = pick(random, [5, 20, 100]);
  const episodes = Array.from({ length: 10 + drawInt(random, 21) }, (): Episode => ({
    kind: isMixed ? pick<FaultKind>(random, [...failures, ...slowdowns, ...blackouts]) : lastFault,
    target: drawInt(random, 5) === 0 ? 'follower' : 'leader',
    faultyTimeouts: pick(random, [2, 5, 5, 15]),
    healthyTimeouts: 1 + drawInt(random, maxHealthyTimeouts),
  }));
  const isAdaptive = drawInt(random, 4) === 0;
  // Heartbeats take most of the CPU time, so most histories have only about three per timeout.
  const heartbeat = drawInt(random, 8) === 0 ? {} : { heartbeatMs: isAdaptive ? 20 : T / 3 };
  return {
    seed,
    voters,
    learners,
    network: lineMs === 0 ? 'local' : `on a line at ${placesMs.map((ms) => ms.toFixed(1)).join('/')} ms`,
    delays: placesMs.map((from) => placesMs.map((to) => Math.max(0.1, Math.abs(from - to)))),
    jitter: pick(random, [0.05, 0.2]),
    loss: 0,
    losesInFlight: true,
    timeoutMs: T,
    isAdaptive,
    ...heartbeat,
    exitNotice: drawInt(random, 2) === 0,
    preferred: pick(random, [null, null, drawInt(random, voters)]),
    slowLeaderHandover,
    episodes,
    lastFault,
  };
}

/** Describes the cluster and its faults in one line. */
export function describeHistory(one: History): string {
  const isMixed = one.episodes.some(({ kind }) => kind !== one.lastFault);
  return [
    `${one.lastFault} after ${one.episodes.length} ${isMixed ? 'mixed faults' : 'of its kind'}`,
    `${one.voters} voters`,
    one.learners > 0 && 'a learner',
    one.network,
    one.isAdaptive && 'adaptive',
    one.heartbeatMs !== undefined && `heartbeats every ${one.heartbeatMs} ms`,
    one.exitNotice && 'exit notices',
    one.preferred !== null && `n${one.preferred + 1} preferred`,
    one.slowLeaderHandover && 'slowLeaderHandover',
  ]
    .filter(Boolean)
    .join(', ');
}
