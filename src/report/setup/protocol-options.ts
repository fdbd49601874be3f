/** Describes how the protocol of a benchmark case differs from the default, for the setup line of a report. */
import { clusterOptionTable, resolveClusterOptions } from '../../base/options/cluster-options.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { coreOptions } from '../../base/options/core-options.js';
import { optionLines } from '../../base/options/option-table.js';
import { standardRules, vanillaRules, type Rules } from '../../raft/options.js';
import { plainText } from '../../base/text/plain-text.js';

/** Returns one phrase for a profile other than the default, and one for each rule that differs from the profile. */
export function describeRules({ profile, rules }: ResolvedClusterOptions): string[] {
  // A benchmark turns the exit notice off unless it is asked for.
  const ofProfile = { ...(profile === 'vanilla' ? vanillaRules : standardRules), exitNotice: false };
  const changed = (Object.keys(ofProfile) as (keyof Rules)[]).filter(
    (rule) => rules[rule] === !ofProfile[rule],
  );
  return [
    ...(profile === 'vanilla' ? ['profile vanilla (plain Raft)'] : []),
    ...changed.map((rule) => `rule ${rule} ${rules[rule] ? 'on' : 'off'}`),
  ];
}

/** Returns one phrase for each other setting of the protocol that differs from its default. */
export function describeTuning(cluster: ResolvedClusterOptions): string[] {
  const { rules, electionTimeoutMs, adaptiveTimeout } = cluster;
  // Several defaults depend on the election timeout.
  const plain = resolveClusterOptions({ electionTimeoutMs: 'adaptive' });
  const defaults = settingsOf({
    ...plain,
    ...coreOptions({ electionTimeoutMs, adaptiveTimeout }),
    rules,
    adaptiveTimeout: plain.adaptiveTimeout,
  });
  return settingsOf(cluster).filter((setting) => !defaults.includes(setting));
}

/** Words each option whose entry has a `setupText`. Results of earlier releases lack some. */
function settingsOf(cluster: ResolvedClusterOptions): string[] {
  // Without ranked successors, the setup line always shows the jitter.
  const shown = cluster.rules.rankedSuccessors ? cluster : { ...cluster, electionJitterMs: null };
  return optionLines(clusterOptionTable).flatMap(({ option, spec: { setupText } }) => {
    const value = option.split('.').reduce<unknown>((group, name) => Object(group)[name] ?? null, shown);
    return setupText === undefined || value === null
      ? []
      : [setupText.split('%s').join(plainText(String(value)))];
  });
}
