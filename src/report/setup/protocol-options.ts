/** Describes how the protocol of a benchmark case differs from the default, for the setup line of a report. */
import { resolveClusterOptions, type ResolvedClusterOptions } from '../../options/cluster-options.js';
import { coreOptions } from '../../options/core-options.js';
import { standardRules, vanillaRules, type Rules } from '../../raft/options.js';

/** Returns one phrase for the profile, for each rule that differs from it, and for each other setting off its default. */
export function describeProtocol(cluster: ResolvedClusterOptions): string[] {
  const { profile, rules, electionTimeoutMs, adaptiveTimeout } = cluster;
  // A benchmark turns the exit notice off unless it is asked for.
  const ofProfile = { ...(profile === 'vanilla' ? vanillaRules : standardRules), exitNotice: false };
  const changed = (Object.keys(ofProfile) as (keyof Rules)[]).filter(
    (rule) => rules[rule] === !ofProfile[rule],
  );
  // Several defaults depend on the election timeout.
  const plain = resolveClusterOptions({ electionTimeoutMs: 'adaptive' });
  const defaults = settingsOf({
    ...plain,
    ...coreOptions({ electionTimeoutMs, adaptiveTimeout }),
    rules,
    adaptiveTimeout: plain.adaptiveTimeout,
  });
  return [
    ...(profile === 'vanilla' ? ['profile vanilla (plain Raft)'] : []),
    ...changed.map((rule) => `rule ${rule} ${rules[rule] ? 'on' : 'off'}`),
    ...settingsOf(cluster).filter((setting) => !defaults.includes(setting)),
  ];
}

/** Words the settings that the setup line does not always show. Results of earlier releases lack some. */
function settingsOf(cluster: ResolvedClusterOptions): string[] {
  const { rules, adaptiveTimeout, mailbox } = cluster;
  const settings: [name: string, value: number | null | undefined, unit: string][] = [
    ['jitter of unranked nodes up to', rules.rankedSuccessors ? cluster.electionJitterMs : null, ' ms'],
    ['retry jitter', cluster.retryJitterMs, ' ms'],
    ['vote timeout', cluster.voteTimeoutMs, ' ms'],
    ['quorum patience', cluster.quorumPatience, ''],
    ['stall grace', cluster.stallGraceMs, ' ms'],
    ['longest gap held for', adaptiveTimeout?.holdMs, ' ms'],
    ['longest gap halved every', adaptiveTimeout?.halfLifeMs, ' ms'],
    ['at most', cluster.maxAppendEntries, ' entries per message'],
    ['a snapshot after', cluster.snapshotAfter, ' entries'],
    ['a mailbox for', mailbox?.control, ' control messages'],
    ['a mailbox for', mailbox?.data, ' data messages'],
  ];
  return settings.flatMap(([name, value, unit]) =>
    typeof value === 'number' ? [`${name} ${value}${unit}`] : [],
  );
}
