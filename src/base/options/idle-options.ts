/** Warns of timing options and rules that act only with another rule, if that rule is off. */
import type { Rules } from '../../raft/options.js';
import { clusterOptionTable, type ClusterOptions } from './cluster-options.js';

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

/** Warns once of each option that has no effect in any of the clusters that set it. */
export function warnOfIdleOptions(setups: readonly Setup[]): void {
  for (const [option, { usedBy, flag }] of Object.entries(clusterOptionTable)) {
    if (usedBy === undefined) continue;
    const setting = setups.filter(({ given }) => Reflect.get(given ?? {}, option) !== undefined);
    warnUnlessUsed(`\`${option}\`${flag === undefined ? '' : ` (${flag.split(' ')[0]})`}`, usedBy, setting);
  }
  for (const [rule, modified] of modifiedRules) {
    const setting = setups.filter(({ given }) => given?.rules?.[rule]);
    warnUnlessUsed(`\`rules.${rule}\``, [modified], setting);
  }
}

function acts(rule: keyof Rules, rules: Rules): boolean {
  return rules[rule] === true && modifiedRules.every(([each, modified]) => each !== rule || rules[modified]);
}

function warnUnlessUsed(name: string, usedBy: readonly (keyof Rules)[], setting: readonly Setup[]): void {
  if (setting.length === 0 || setting.some(({ rules }) => usedBy.some((rule) => acts(rule, rules)))) return;
  process.emitWarning(
    `${name} has no effect without the rule \`${usedBy.join('` or `')}\`. Turn the rule on, or leave the option out`,
    'ElectorateWarning',
  );
}
