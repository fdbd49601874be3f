/** Finds the timing options and rules that act only with a rule that is off, or that ranked successors leave idle. */
import type { CoreOptions, Rules } from '../../raft/options.js';
import { warn } from '../warn.js';
import { clusterOptionTable, type ClusterOptions, type ResolvedClusterOptions } from './cluster-options.js';
import { refuseOption } from './option-table.js';

/** The options that a caller gave for one cluster, and the rules that follow from them. */
interface Setup {
  readonly given: Pick<ClusterOptions, 'rules'> | undefined;
  readonly rules: Rules;
}

/** The rules that modify another rule. */
const modifiedRules = [
  ['leaseUntilTimeout', 'lease'],
  ['preVoteRetry', 'preVote'],
  ['plainQuorumCheck', 'quorumCheck'],
] as const;

/** An option that has no effect in any of the clusters that set it. */
interface IdleOption {
  readonly option: string;
  readonly value: unknown;
  /** The rules that would use it, as the words of a message. */
  readonly needs: string;
}

/** Warns once of each option that has no effect in any of the clusters that set it. */
export function warnOfIdleOptions(setups: readonly Setup[]): void {
  for (const { option, needs } of idleOptions(setups)) {
    process.emitWarning(
      `${nameOf(option)} has no effect without the rule ${needs}. Turn the rule on, or leave the option out`,
      'ElectorateWarning',
    );
  }
}

/** @throws {ElectorateError} `invalidOption` for the first option that has no effect in any case that sets it. */
export function refuseIdleOptions(setups: readonly Setup[]): void {
  const [first] = idleOptions(setups);
  if (first !== undefined)
    refuseOption(first.option, first.value, `to be omitted without the rule ${first.needs}`);
}

/** The random waits that the slots of ranked successors replace, each with the reason as the end of a sentence. */
const randomWaits = [
  { option: 'electionJitterMs', reason: 'which time out in turn and without jitter' },
  { option: 'retryJitterMs', reason: 'which campaign in turn and seldom fail a round' },
] as const;

/** Returns the times that a cluster would have from its design. */
type DefaultsOf = (cluster: ResolvedClusterOptions) => CoreOptions;

/**
 * Returns the options that hardly affect an experiment, because its clusters rank their successors. Such an option
 * still applies to a node without a rank, so it is not refused. One value for clusters with and without ranks is not idle.
 */
export function idleWaits(
  clusters: readonly ResolvedClusterOptions[],
  defaultsOf: DefaultsOf,
): { readonly option: string; readonly reason: string }[] {
  return randomWaits.filter(({ option }) => {
    const setting = clusters.filter((cluster) => cluster[option] !== defaultsOf(cluster)[option]);
    const rankedValues = new Set(clusters.filter(isRanked).map((cluster) => cluster[option]));
    return setting.some(isRanked) && (rankedValues.size > 1 || setting.every(isRanked));
  });
}

/** Warns of each option that {@link idleWaits} returns. */
export function warnOfIdleWaits(clusters: readonly ResolvedClusterOptions[], defaultsOf: DefaultsOf): void {
  for (const { option, reason } of idleWaits(clusters, defaultsOf))
    warn(`${nameOf(option)} has little or no effect with ranked successors, ${reason}`);
}

function isRanked({ rules }: ResolvedClusterOptions): boolean {
  return rules.rankedSuccessors;
}

function nameOf(option: string): string {
  const flag = clusterOptionTable[option]?.flag?.split(' ')[0];
  return flag === undefined ? `\`${option}\`` : `\`${option}\` (${flag})`;
}

function idleOptions(setups: readonly Setup[]): IdleOption[] {
  const idle: IdleOption[] = [];
  const check = (
    option: string,
    value: unknown,
    usedBy: readonly (keyof Rules)[],
    setting: Setup[],
  ): void => {
    if (setting.length > 0 && !setting.some(({ rules }) => usedBy.some((rule) => acts(rule, rules))))
      idle.push({ option, value, needs: `\`${usedBy.join('` or `')}\`` });
  };
  for (const [option, { usedBy }] of Object.entries(clusterOptionTable)) {
    if (usedBy === undefined) continue;
    const setting = setups.filter(({ given }) => Reflect.get(given ?? {}, option) !== undefined);
    check(option, Reflect.get(setting[0]?.given ?? {}, option), usedBy, setting);
  }
  for (const [rule, modified] of modifiedRules) {
    const setting = setups.filter(({ given }) => given?.rules?.[rule]);
    check(`rules.${rule}`, true, [modified], setting);
  }
  return idle;
}

function acts(rule: keyof Rules, rules: Rules): boolean {
  return rules[rule] === true && modifiedRules.every(([each, modified]) => each !== rule || rules[modified]);
}
