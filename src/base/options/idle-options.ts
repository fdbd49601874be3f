/** Finds the timing options and rules that act only with another rule, if that rule is off. */
import type { Rules } from '../../raft/options.js';
import { clusterOptionTable, type ClusterOptions } from './cluster-options.js';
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
    const flag = clusterOptionTable[option]?.flag?.split(' ')[0];
    const name = flag === undefined ? `\`${option}\`` : `\`${option}\` (${flag})`;
    process.emitWarning(
      `${name} has no effect without the rule ${needs}. Turn the rule on, or leave the option out`,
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
