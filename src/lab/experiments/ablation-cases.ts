/** The options of the ablation study, and the cases that follow from them. */
import { randomInt } from 'node:crypto';
import { ElectorateError } from '../../base/errors.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import type { Delay } from '../../base/options/delay.js';
import { isModel } from '../../base/options/designs.js';
import { refuseIdleOptions } from '../../base/options/idle-options.js';
import { refuseOption } from '../../base/options/option-table.js';
import type { Rules } from '../../raft/options.js';
import type { Cell } from '../model/cell.js';
import { resolveCell } from '../run/options/cell.js';
import type { CellOptions } from '../run/options/cell-options.js';
import { resolveCells } from '../run/options/cells.js';

/** The options of `ablate`, which all its cases share. A default that another option rules out does not apply. */
export interface AblateOptions extends CellOptions {
  /** Has no effect, because each case is named after its feature. */
  readonly name?: string | undefined;
  /**
   * Whether the nodes run in virtual time or on worker threads.
   *
   * @default 'simulation'
   */
  readonly engine?: 'threads' | 'simulation' | undefined;
  /**
   * The number of elections per case.
   *
   * @default 1000, or 20 on threads
   */
  readonly elections?: number | undefined;
  /**
   * The one-way network delay between any two nodes, in ms.
   *
   * @default `{ type: 'lognormal', medianMs: 0.3, sigma: 0.5 }`, or none on threads
   */
  readonly linkDelay?: Delay | number | null | undefined;
  /**
   * The delay of each durable write, in ms.
   *
   * @default `{ type: 'lognormal', medianMs: 0.6, sigma: 0.5 }`, or none on threads
   */
  readonly storeDelay?: Delay | number | null | undefined;
  /** The options of the cluster under test. `rules.exitNotice` must stay off, because it has a case of its own. */
  readonly cluster?:
    | (Omit<ClusterOptions, 'electionJitterMs'> & {
        /**
         * Maximum random time added to the election timeout of an unranked node, in ms.
         *
         * @default 20, unless the design sets it
         */
        readonly electionJitterMs?: number | undefined;
      })
    | undefined;
}

/** Every rule needs a case, except `slowLeaderHandover`: no leader of an ablation is slow. */
type Ablated = Exclude<keyof Rules, 'slowLeaderHandover'> | 'leaseAndQuorumCheck';

/**
 * The name and the rule changes of each case. Exit notices are off in all cases but their own, because they would skip
 * failure detection.
 */
const variants: Readonly<Record<Ablated, readonly [name: string, changed: Partial<Rules>]>> = {
  rankedSuccessors: ['without ranked successors', { rankedSuccessors: false }],
  preVote: ['without pre-vote', { preVote: false }],
  leaseAndQuorumCheck: ['without lease and quorum check', { lease: false, quorumCheck: false }],
  // Disabling only one of these two can leave a cluster without a leader, so it needs `unsafeCombination`.
  lease: ['without lease', { lease: false }],
  quorumCheck: ['without quorum check', { quorumCheck: false }],
  retryWait: ['without retry wait', { retryWait: false }],
  stepDownOnVoteTimeout: ['without stepping down when lost', { stepDownOnVoteTimeout: false }],
  earlyLoss: ['without early loss', { earlyLoss: false }],
  askWhileWriting: ['without asking while writing', { askWhileWriting: false }],
  resendVoteRequests: ['without resending vote requests', { resendVoteRequests: false }],
  fineTimers: ['without fine timers', { fineTimers: false }],
  runningClock: ['without running clock', { runningClock: false }],
  drainBeforeSuspect: ['without draining before suspecting', { drainBeforeSuspect: false }],
  controlLane: ['without control lane', { controlLane: false }],
  restartWait: ['without restart wait', { restartWait: false }],
  promptStart: ['without prompt start', { promptStart: false }],
  exitNotice: ['with exit notice', { exitNotice: true }],
  // New cases go last, because programs may find a case by its position.
  voterSendsEntries: ['without entries from voters', { voterSendsEntries: false }],
  // Only the models of other implementations have these rules.
  repeatingTimer: ['without repeating timer', { repeatingTimer: false }],
  leaseUntilTimeout: ['without lease until timeout', { leaseUntilTimeout: false }],
  preVoteRetry: ['without pre-vote retry', { preVoteRetry: false }],
  plainQuorumCheck: ['with full quorum check', { plainQuorumCheck: false }],
  pauseWhileWriting: ['without pausing while writing', { pauseWhileWriting: false }],
  heartbeatsIgnoreDisk: ['with heartbeats that stop for a hung disk', { heartbeatsIgnoreDisk: false }],
  backdateHeartbeats: ['without backdating heartbeats', { backdateHeartbeats: false }],
};

const simulatedDefaults: CellOptions = {
  elections: 1000,
  linkDelay: { type: 'lognormal', medianMs: 0.3, sigma: 0.5 },
  storeDelay: { type: 'lognormal', medianMs: 0.6, sigma: 0.5 },
};

/**
 * Returns the case with all features, and then one case for each toggled feature.
 * @throws {ElectorateError} `invalidOption`
 */
export function ablationCells(options: AblateOptions): Cell[] {
  const { engine = 'simulation', cluster: given = {} } = options;
  if (given.rules?.exitNotice === true) {
    refuseOption('rules.exitNotice', true, 'to be off in an ablation, which enables it in a case of its own');
  }
  const { electionJitterMs = isModel(given.design) ? undefined : 20 } = given;
  const base: ClusterOptions = { ...given, electionJitterMs, seed: given.seed ?? randomInt(2 ** 32) };
  const shared = withDefaults(
    { ...options, engine, cluster: base },
    engine === 'threads' ? { elections: 20 } : simulatedDefaults,
  );
  const { rules } = resolveCell(shared).cluster;
  // Skip variants that equal the cluster's own rules, because they would show no difference.
  const sides = Object.values(variants).filter(([, changed]) =>
    (Object.keys(changed) as (keyof Rules)[]).some((name) => changed[name] !== rules[name]),
  );
  const cellOptions = [['with all features', {}] as const, ...sides].map(([name, changed]): CellOptions => {
    const cluster = { ...base, rules: { ...base.rules, ...changed }, unsafeCombination: true };
    return { ...shared, name, cluster };
  });
  const cells = resolveCells(cellOptions);
  refuseIdleOptions(cells.map(({ cluster }) => ({ given: base, rules: cluster.rules })));
  return cells;
}

/** Fills in each default that the other options allow. For example, `durationMs` rules out `elections`. */
function withDefaults(options: CellOptions, defaults: CellOptions): CellOptions {
  let filled = options;
  for (const [name, value] of Object.entries(defaults)) {
    const next = { ...filled, [name]: value };
    if (Reflect.get(options, name) === undefined && isValid(next)) filled = next;
  }
  return filled;
}

function isValid(options: CellOptions): boolean {
  try {
    resolveCell(options);
    return true;
  } catch (error) {
    if (error instanceof ElectorateError) return false;
    throw error;
  }
}
