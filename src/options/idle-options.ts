/** Warns of timing options that only a rule uses, if that rule is off. */
import type { Rules } from '../raft/options.js';
import { coreTable } from './core-options.js';

type Option = 'successorSlotMs' | 'retryJitterMs' | 'quorumPatience' | 'stallGraceMs';

/** Each option has an effect if any of its rules is on. */
const rulesOf: Readonly<Record<Option, readonly (keyof Rules)[]>> = {
  successorSlotMs: ['rankedSuccessors', 'resendVoteRequests'],
  retryJitterMs: ['retryWait', 'exitNotice'],
  quorumPatience: ['quorumCheck'],
  stallGraceMs: ['runningClock'],
};

/** The options that a caller gave for one cluster, and the rules that follow from them. */
interface Setup {
  readonly given: Readonly<Partial<Record<Option, unknown>>> | undefined;
  readonly rules: Rules;
}

/** Warns once of each option that has no effect in any of the clusters that set it. */
export function warnOfIdleOptions(setups: readonly Setup[]): void {
  for (const option of Object.keys(rulesOf) as Option[]) {
    const needed = rulesOf[option];
    const setting = setups.filter(({ given }) => given?.[option] !== undefined);
    if (setting.length === 0 || setting.some(({ rules }) => needed.some((rule) => rules[rule]))) continue;
    const [flag] = coreTable[option].flag.split(' ');
    process.emitWarning(
      `\`${option}\` (${flag}) has no effect without the rule \`${needed.join('` or `')}\`. ` +
        'Turn the rule on, or leave the option out',
      'ElectorateWarning',
    );
  }
}
