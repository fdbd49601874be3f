/** Warns of timing options that only a rule uses, if that rule is off. */
import type { Rules } from '../../raft/options.js';
import { clusterOptionTable } from './cluster-options.js';

/** The options that a caller gave for one cluster, and the rules that follow from them. */
interface Setup {
  readonly given: object | undefined;
  readonly rules: Rules;
}

/** Warns once of each option that has no effect in any of the clusters that set it. */
export function warnOfIdleOptions(setups: readonly Setup[]): void {
  for (const [option, { usedBy, flag }] of Object.entries(clusterOptionTable)) {
    if (usedBy === undefined) continue;
    const setting = setups.filter(({ given }) => Reflect.get(given ?? {}, option) !== undefined);
    if (setting.length === 0 || setting.some(({ rules }) => usedBy.some((rule) => rules[rule]))) continue;
    const name = `\`${option}\`${flag === undefined ? '' : ` (${flag.split(' ')[0]})`}`;
    process.emitWarning(
      `${name} has no effect without the rule \`${usedBy.join('` or `')}\`. Turn the rule on, or leave the option out`,
      'ElectorateWarning',
    );
  }
}
