/** The timeouts and rules of the Raft core: their table, their defaults, and the checks between them. */
import { maxDurationMs, minHeartbeatMs } from '../limits.js';
import { longestTimeout, type AdaptiveTimeout, type CoreOptions, type Rules } from '../../raft/options.js';
import {
  checkOption,
  resolveOptions,
  type OptionsOf,
  type OptionSpec,
  type ResolvedOptions,
} from './option-table.js';
import { designs, timesOf, type Design } from './designs.js';

/** The mapped type gives each option the doc comment of its rule, in editors and in the reference. */
type RuleTable = { readonly [K in keyof Rules]-?: OptionSpec & { readonly type: 'switch' } };

const ruleTable: RuleTable = {
  preVote: { type: 'switch', about: 'poll the voters before incrementing the term' },
  lease: { type: 'switch', about: 'voters that recently heard from the leader refuse to replace it' },
  quorumCheck: { type: 'switch', about: 'a leader steps down when no quorum replies' },
  stepDownOnVoteTimeout: { type: 'switch', about: 'a candidate that loses a round becomes a follower' },
  retryWait: { type: 'switch', about: 'retry a failed round after a short backoff' },
  earlyLoss: { type: 'switch', about: 'end a round as soon as it cannot be won' },
  askWhileWriting: { type: 'switch', about: 'a candidate requests votes while it persists its own vote' },
  resendVoteRequests: { type: 'switch', about: 'repeat vote requests whose replies are overdue' },
  voterSendsEntries: { type: 'switch', about: 'a voter sends missing entries to a stale candidate' },
  slowLeaderHandover: { type: 'switch', about: 'a slow leader transfers leadership to a faster successor' },
  exitNotice: {
    type: 'switch',
    flag: '--exit-notice <on|off>',
    about: "notify the other nodes when a node's thread exits",
  },
  runningClock: { type: 'switch', about: "a node's own stalls do not count as missed heartbeats" },
  backdateHeartbeats: {
    type: 'switch',
    about: "a heartbeat that waited during a node's stall counts as old",
  },
  restartWait: { type: 'switch', about: 'honor a granted follower lease across a restart' },
  promptStart: { type: 'switch', about: 'a new cluster elects without waiting for the election timeout' },
  rankedSuccessors: {
    type: 'switch',
    flag: '--ranked-successors <on|off>',
    about: 'followers campaign in an order set by the leader, instead of at random',
  },
  fineTimers: { type: 'switch', about: 'election timers have sub-millisecond precision' },
  drainBeforeSuspect: { type: 'switch', about: 'handle queued messages before an expired election timer' },
  controlLane: {
    type: 'switch',
    about: 'votes and heartbeats overtake entries and proposals in the mailbox',
  },
  repeatingTimer: { type: 'switch', about: 'a repeating timer checks the time of the last heartbeat' },
  leaseUntilTimeout: { type: 'switch', about: 'a voter refuses candidates until its own timer has fired' },
  preVoteRetry: {
    type: 'switch',
    about: 'pre-votes work as in other libraries, and start as soon as a round times out',
  },
  plainQuorumCheck: { type: 'switch', about: "the quorum check only looks at the age of a quorum's replies" },
  pauseWhileWriting: { type: 'switch', about: 'a write pauses its node' },
  heartbeatsIgnoreDisk: { type: 'switch', about: 'heartbeats never stop for a write' },
};

/**
 * The options of the Raft core (`src/raft`). Their defaults are defined only here, in {@link coreOptions} and in `designs.ts`.
 */
export const coreTable = {
  /**
   * How long a follower waits without a heartbeat before it suspects the leader, in ms. It is also the length
   * of a follower lease, and must exceed `heartbeatMs`. With `'adaptive'`, the timeout follows the observed
   * heartbeat gaps within the bounds of `adaptiveTimeout`.
   *
   * @default 150
   */
  electionTimeoutMs: {
    type: 'number',
    above: 1,
    or: 'adaptive',
    default: 150,
    flag: '--election-timeout <ms>',
    about: 'time without a heartbeat after which a follower suspects the leader, or "adaptive"',
    applies: 'everywhere',
  },
  /** Bounds and decay of the election timeout. Allowed only with `electionTimeoutMs: 'adaptive'`. */
  adaptiveTimeout: {
    type: 'group',
    about: 'bounds and decay of an adaptive election timeout',
    applies: 'everywhere',
    of: {
      /**
       * Lower bound of the adaptive election timeout, in ms.
       *
       * @default 50
       */
      minMs: {
        type: 'number',
        above: 1,
        default: 50,
        flag: '--adaptive-min <ms>',
        about: 'lower bound of an adaptive election timeout',
      },
      /**
       * Upper bound of the adaptive election timeout, in ms. A heartbeat gap of at least this length counts
       * as a failure and does not raise the timeout.
       *
       * @default 2000, or `minMs` if that is larger
       */
      maxMs: {
        type: 'number',
        above: 0,
        defaultText: '2000, or the lower bound if that is larger',
        flag: '--adaptive-max <ms>',
        about: 'upper bound of an adaptive election timeout',
      },
      /**
       * How long the longest observed heartbeat gap keeps its full weight before it starts to decay, in ms.
       *
       * @default 3000
       */
      holdMs: {
        type: 'number',
        min: 0,
        default: 3_000,
        about: 'how long the longest heartbeat gap keeps its full weight',
        setupText: 'longest gap held for %s ms',
      },
      /**
       * Half-life with which the longest observed heartbeat gap decays after `holdMs`, in ms.
       *
       * @default 500
       */
      halfLifeMs: {
        type: 'number',
        above: 0,
        default: 500,
        about: 'half-life with which the longest heartbeat gap decays',
        setupText: 'longest gap halved every %s ms',
      },
    },
  },
  /**
   * Maximum random time added to the election timeout, in ms. It applies to nodes that the leader has not
   * ranked as successors.
   *
   * @default 150, unless the design sets it
   */
  electionJitterMs: {
    type: 'number',
    min: 0,
    default: 150,
    defaultText: '150, unless the design sets it',
    flag: '--election-jitter <ms>',
    about:
      'maximum random time added to the election timeout of an unranked node; as a flag, also a share of that timeout, e.g. 100%',
    applies: 'everywhere',
    setupText: 'jitter of unranked nodes up to %s ms',
  },
  /**
   * Interval between the leader's heartbeats, in ms. Must be less than the election timeout.
   *
   * @default a fifth of the election timeout; at most 30 if the timeout is adaptive; a design may set another
   */
  heartbeatMs: {
    type: 'number',
    min: 1,
    defaultText: 'a fifth of the election timeout; at most 30 if adaptive; a design may set another',
    flag: '--heartbeat <ms>',
    about: 'heartbeat interval; must be less than the election timeout',
    applies: 'everywhere',
  },
  /**
   * Maximum random backoff after the first failed election round, in ms. The bound doubles with each further
   * failure, up to the election timeout. Slow disks and links raise it.
   *
   * @default 10
   */
  retryJitterMs: {
    type: 'number',
    above: 0,
    default: 10,
    flag: '--retry-jitter <ms>',
    about: 'maximum random backoff after a failed election round',
    applies: 'everywhere',
    usedBy: ['retryWait', 'exitNotice'],
    setupText: 'retry jitter %s ms',
  },
  /**
   * Minimum delay between the campaigns of consecutive ranked successors, in ms. Long round trips widen it. Used
   * with the rule `rankedSuccessors`. The rule `resendVoteRequests` waits at least half of it for a reply.
   *
   * @default 8
   */
  successorSlotMs: {
    type: 'number',
    above: 0,
    default: 8,
    flag: '--successor-slot <ms>',
    about: 'delay between the campaigns of consecutive ranked successors',
    applies: 'everywhere',
    usedBy: ['rankedSuccessors', 'resendVoteRequests'],
  },
  /**
   * Number of election timeouts that a leader waits without replies from a quorum before it steps down. At
   * least 1, except with the rule `plainQuorumCheck`.
   * After one timeout the follower leases have expired and it yields to any candidate, so a higher value
   * delays failover only if no other node can campaign. It prevents false elections when a busy CPU or disk delays
   * replies beyond a short timeout. Slow disks and earlier failures as leader lengthen the wait.
   *
   * @default 1; 3 if the election timeout is adaptive or below 75 ms; a design may set another
   */
  quorumPatience: {
    type: 'number',
    default: 1,
    defaultText: '1; 3 if the timeout is adaptive or below 75 ms; a design may set another',
    flag: '--quorum-patience <times>',
    about: 'number of election timeouts that a leader waits for a quorum before it steps down',
    applies: 'everywhere',
    usedBy: ['quorumCheck'],
    setupText: 'quorum patience %s',
  },
  /**
   * Interval at which a leader with the rule `plainQuorumCheck` checks its quorum, in ms. With 0, it checks
   * at the moment when `quorumPatience` runs out.
   *
   * @default 0, unless the design sets it
   */
  quorumCheckMs: {
    type: 'number',
    min: 0,
    defaultText: '0, unless the design sets it',
    about: 'interval of a plain quorum check',
    applies: { replica: false, hosts: true, simulation: true, simulatedCase: true },
    usedBy: ['plainQuorumCheck'],
    setupText: 'quorum check every %s ms',
  },
  /**
   * Minimum time, in ms, that a node's thread must actually have run without a heartbeat before the node
   * suspects the leader or grants a pre-vote. It protects the leader after a stall, such as CPU throttling or a suspended process.
   * Half of it begins anew after the first stall of over half the timeout. It is capped at the election timeout, and 0 turns it off. A higher value tolerates longer starvation; a
   * lower one detects a dead leader sooner.
   *
   * @default 75; `adaptiveTimeout.maxMs` if the timeout is adaptive; a design may set another
   */
  stallGraceMs: {
    type: 'number',
    min: 0,
    default: 75,
    defaultText: '75; the upper bound if the timeout is adaptive; a design may set another',
    flag: '--stall-grace <ms>',
    about: 'time that a node must have run, not stalled, before it suspects the leader',
    applies: 'everywhere',
    usedBy: ['runningClock'],
    setupText: 'stall grace %s ms',
  },
  /**
   * Maximum duration of one round of votes, in ms. A fixed value requires the rule `retryWait` or
   * `stepDownOnVoteTimeout`, because split votes repeat without a random delay between rounds.
   *
   * @default null: drawn at random like an election timeout
   */
  voteTimeoutMs: {
    type: 'number',
    above: 0,
    default: null,
    defaultText: 'random, like an election timeout',
    flag: '--vote-timeout <ms>',
    about: 'maximum duration of one round of votes',
    applies: 'everywhere',
    setupText: 'vote timeout %s ms',
  },
  /**
   * Maximum number of log entries in one AppendEntries message.
   *
   * @default 1024
   */
  maxAppendEntries: {
    type: 'count',
    min: 1,
    max: 10_000,
    default: 1024,
    about: 'maximum number of entries in one AppendEntries message',
    applies: 'everywhere',
    setupText: 'at most %s entries per message',
  },
  /**
   * Leadership priority by voter id, such as `{ n1: 2, n2: 1 }`. The leader transfers leadership to a voter
   * with a higher priority once that voter has been up to date for ten election timeouts, unless it is too slow or has
   * recently failed as leader.
   *
   * @default 0 for every voter
   */
  priorities: {
    type: 'custom',
    default: {} as Readonly<Record<string, number>>,
    defaultText: '0 for each',
    flag: '--priorities <priorities>',
    about: 'leadership priority by voter id, e.g. n1=2,n2=1; the highest leads',
    applies: 'everywhere',
  },
  /** Turns single protocol features on or off. Each defaults to its value in `design`. */
  rules: {
    type: 'group',
    defaultText: "the design's",
    about: 'protocol features that differ from the design',
    of: ruleTable as RuleTable,
    applies: 'everywhere',
  },
} as const;

/**
 * Fills in the defaults of the Raft core's options, without validating them. Other options are dropped, so
 * the caller may pass the options of a whole cluster.
 */
export function coreOptions(
  given: { readonly [K in keyof CoreOptions]?: CoreOptions[K] | undefined } & {
    readonly design?: Design | undefined;
  } = {},
): CoreOptions {
  const { design = 'standard', rules = designs[design].rules } = given;
  const { electionTimeoutMs = coreTable.electionTimeoutMs.default, adaptiveTimeout = null } = given;
  const defaults: CoreOptions = {
    ...resolveOptions(coreTable, {}),
    electionTimeoutMs,
    heartbeatMs: heartbeatFor(electionTimeoutMs),
    quorumPatience: electionTimeoutMs < coreTable.stallGraceMs.default ? 3 : 1,
    rules,
    ...(adaptiveTimeout === null ? {} : adaptiveDefaults(adaptiveTimeout)),
    ...timesOf(design, electionTimeoutMs, rules),
    adaptiveTimeout,
  };
  const named = new Map<string, unknown>(Object.entries(given));
  const filled = Object.entries(defaults).map(([name, value]) => [name, named.get(name) ?? value]);
  const { quorumCheckMs } = given;
  return { ...Object.fromEntries(filled), ...(quorumCheckMs !== undefined && { quorumCheckMs }) };
}

/** Returns the election timeout of the core, which is the lower bound if the timeout is adaptive. */
export function timeoutsFrom(
  { electionTimeoutMs = coreTable.electionTimeoutMs.default, adaptiveTimeout }: OptionsOf<typeof coreTable>,
  { minMs, maxMs = Math.max(minMs, 2_000), ...memory }: ResolvedOptions<typeof coreTable>['adaptiveTimeout'],
): Pick<CoreOptions, 'electionTimeoutMs' | 'adaptiveTimeout'> {
  if (electionTimeoutMs !== 'adaptive') {
    const rule = `to be left out unless \`electionTimeoutMs\` is 'adaptive' (it is ${electionTimeoutMs})`;
    for (const [name, value] of Object.entries(adaptiveTimeout ?? {}))
      checkOption(`adaptiveTimeout.${name}`, value, value === undefined, rule);
    return { electionTimeoutMs, adaptiveTimeout: null };
  }
  const rule = `to be at least \`adaptiveTimeout.minMs\` (${minMs})`;
  checkOption('adaptiveTimeout.maxMs', maxMs, maxMs >= minMs, rule);
  return { electionTimeoutMs: minMs, adaptiveTimeout: { minMs, maxMs, ...memory } };
}

export function checkTimes(core: CoreOptions): void {
  const { electionTimeoutMs, adaptiveTimeout, heartbeatMs, quorumPatience, quorumCheckMs = 0 } = core;
  checkOption(
    'quorumCheckMs',
    quorumCheckMs,
    quorumCheckMs === 0 || quorumCheckMs >= 1,
    'to be 0, or at least 1',
  );
  const timeout = adaptiveTimeout === null ? 'electionTimeoutMs' : 'adaptiveTimeout.minMs';
  checkOption(
    'heartbeatMs',
    heartbeatMs,
    heartbeatMs < electionTimeoutMs,
    `to be less than \`${timeout}\` (${electionTimeoutMs})`,
  );
  const maxMultiple = Math.floor(maxDurationMs / longestTimeout(core));
  const isPlain = core.rules.plainQuorumCheck === true;
  checkOption(
    'quorumPatience',
    quorumPatience,
    (isPlain ? quorumPatience > 0 : quorumPatience >= 1) && quorumPatience <= maxMultiple,
    `to be ${isPlain ? 'above 0 and up' : 'from 1'} to ${maxMultiple}, so that the wait is at most ${maxDurationMs} ms`,
  );
  checkOption(
    'heartbeatMs',
    heartbeatMs,
    heartbeatMs < quorumPatience * electionTimeoutMs,
    `to be less than \`quorumPatience\` (${quorumPatience}) times \`${timeout}\` (${electionTimeoutMs}), or every leader would step down between two heartbeats`,
  );
}

export function checkRules(
  { rules, voteTimeoutMs }: CoreOptions,
  design: Design,
  unsafeCombination: boolean,
): void {
  const own = designs[design].rules;
  const isAsDesigned = rules.lease === own.lease && rules.quorumCheck === own.quorumCheck;
  checkOption(
    'rules.lease',
    rules.lease,
    unsafeCombination || isAsDesigned || rules.lease === rules.quorumCheck,
    `to equal \`rules.quorumCheck\` (${rules.quorumCheck}) unless \`unsafeCombination\` is set (one without the other can leave a cluster without a leader)`,
  );
  checkOption(
    'rules.heartbeatsIgnoreDisk',
    rules.heartbeatsIgnoreDisk,
    unsafeCombination || !(rules.heartbeatsIgnoreDisk && rules.pauseWhileWriting),
    'to be off with `rules.pauseWhileWriting`, which overrides it, unless `unsafeCombination` is set',
  );
  checkOption(
    'voteTimeoutMs',
    voteTimeoutMs,
    voteTimeoutMs === null || rules.retryWait || rules.stepDownOnVoteTimeout || unsafeCombination,
    // Without a random delay, two candidates that split the vote would retry in lockstep forever.
    'to be left out without the rules `retryWait` and `stepDownOnVoteTimeout` unless `unsafeCombination` is set',
  );
}

/** Five heartbeats per election timeout let a few be late or lost before followers suspect the leader. */
function heartbeatFor(electionTimeoutMs: number): number {
  return Math.max(minHeartbeatMs, electionTimeoutMs / 5);
}

/**
 * Defaults for an adaptive timeout. It is meant to survive sudden slowdowns, so leaders wait longer for a
 * quorum and stalled nodes get a longer grace period.
 */
function adaptiveDefaults({ minMs, maxMs }: AdaptiveTimeout): Partial<CoreOptions> {
  return {
    electionTimeoutMs: minMs,
    heartbeatMs: Math.min(heartbeatFor(minMs), heartbeatFor(coreTable.electionTimeoutMs.default)),
    quorumPatience: 3,
    stallGraceMs: maxMs,
  };
}
