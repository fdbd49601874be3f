/** Describes how the protocol of a benchmark case differs from the default, for the setup line of a report. */
import { clusterOptionTable, resolveClusterOptions } from '../../base/options/cluster-options.js';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { designOf } from '../../base/options/designs.js';
import { idleWaits } from '../../base/options/idle-options.js';
import { optionLines } from '../../base/options/option-table.js';
import type { Rules } from '../../raft/options.js';
import { plainText } from '../../base/text/plain-text.js';
import { listed } from '../../base/text/format.js';
import { designDefaults, modelledBy } from '../../lab/result/cases/case-design.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';

const plain = resolveClusterOptions({ electionTimeoutMs: 'adaptive' });

/** The options that a setup line can name, and the text around the value of each. */
const wordedOptions = optionLines(clusterOptionTable).flatMap(({ option, spec: { setupText } }) =>
  setupText === undefined ? [] : [{ path: option.split('.'), around: setupText.split('%s') }],
);

/** Names the design, and says what it stands for. */
export function describeDesign(cluster: ResolvedClusterOptions): string {
  const design = designOf(cluster);
  const model = modelledBy(cluster);
  if (model !== undefined) return `design ${design} (a model of ${model})`;
  return `design ${design}${design === 'vanilla' ? ' (plain Raft)' : ''}`;
}

/** Returns a sentence that names the models among several designs, or nothing. */
export function describeModels(cells: readonly CellResult[]): string[] {
  const clusters = cells.flatMap(({ cell }) => (cell.system === undefined ? cell.cluster : []));
  const models = [...new Set(clusters.filter(modelledBy).map(designOf))];
  if (models.length === 0 || new Set(clusters.map(designOf)).size === 1) return [];
  return [
    models.length === 1 ? `The design ${models[0]} is a model.` : `The designs ${listed(models)} are models.`,
  ];
}

/** Names the options that ranked successors left idle. The other experiments choose those options themselves. */
export function describeIdleOptions({ experiment, cells }: Result): string[] {
  if (experiment !== 'bench' && experiment !== 'stress') return [];
  const clusters = cells.flatMap(({ cell }) => (cell.system === undefined ? cell.cluster : []));
  return idleWaits(clusters, designDefaults).map(({ option, reason }) => {
    const flag = clusterOptionTable[option]?.flag?.split(' ')[0];
    return `\`${flag}\` has little or no effect with ranked successors, ${reason}. To measure it, use \`--ranked-successors off\`.`;
  });
}

/** Returns one phrase for each rule that differs from the design. */
export function describeRules(cluster: ResolvedClusterOptions): string[] {
  const { rules } = cluster;
  const ofDesign = designDefaults(cluster).rules;
  return (Object.keys(ofDesign) as (keyof Rules)[])
    .filter((rule) => rules[rule] === !ofDesign[rule])
    .map((rule) => `rule ${rule} ${rules[rule] ? 'on' : 'off'}`);
}

/** Returns one phrase for each other setting of the protocol that differs from the design. */
export function describeTuning(cluster: ResolvedClusterOptions): string[] {
  const defaults = settingsOf({
    ...plain,
    ...designDefaults(cluster),
    rules: cluster.rules,
    adaptiveTimeout: plain.adaptiveTimeout,
  });
  return settingsOf(cluster).filter((setting) => !defaults.includes(setting));
}

/** Words each option whose entry has a `setupText`. A stored result may lack some. */
function settingsOf(cluster: ResolvedClusterOptions): string[] {
  // Without ranked successors, the setup line always shows the range of the timeout.
  const shown = cluster.rules.rankedSuccessors ? cluster : { ...cluster, electionJitterMs: null };
  return wordedOptions.flatMap(({ path, around }) => {
    const value = path.reduce<unknown>((group, name) => Object(group)[name] ?? null, shown);
    return value === null ? [] : [around.join(plainText(String(value)))];
  });
}
