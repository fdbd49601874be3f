/** The flag `--rule`, which sets or sweeps single protocol rules. */
import { coreTable } from '../base/options/core-options.js';
import { nearestName, refuseOption, type OptionSpec } from '../base/options/option-table.js';
import { parseFlagValue } from './flag-values.js';

/** The flag's entry in a command's options. The command must list the flag as `cumulative`. */
export const ruleOption: OptionSpec = {
  type: 'text',
  defaultText: "the design's",
  flag: '--rule <name=on|off>',
  about: 'set a protocol rule, or compare both values, e.g. slowLeaderHandover=off,on; may be repeated',
};

const ruleNames = Object.keys(coreTable.rules.of) as (keyof typeof coreTable.rules.of)[];

/**
 * Parses texts such as `slowLeaderHandover=off,on` or `pre-vote=off,lease=off` into the values of each rule.
 *
 * @param flags The other flags, because some rules also have a flag of their own.
 * @throws {ElectorateError} `invalidOption`
 */
export function parseRules(texts: readonly string[], flags: object): Map<string, unknown[]> {
  const rules = new Map<string, unknown[]>();
  for (const text of texts.flatMap((each) => each.split(/,(?=[^,]*=)/u))) {
    const [word = '', values = '', ...rest] = text.split('=').map((part) => part.trim());
    const likely = nearestName(word.replaceAll('-', ''), ruleNames);
    const hint = likely === undefined ? '' : ` (did you mean ${likely}?)`;
    const name =
      ruleNamed(word) ?? refuseOption('rule', text, `to name one of ${ruleNames.join(', ')}${hint}`);
    if (values === '' || rest.length > 0)
      refuseOption('rule', text, `to be like ${name}=on or ${name}=off,on`);
    if (rules.has(name))
      refuseOption('rule', text, `to set ${name} only once (to compare, write ${name}=off,on)`);
    if (name in flags) refuseOption('rule', text, `not to set the same rule as \`${name}\``);
    rules.set(
      name,
      values.split(',').map((value) => parseFlagValue(`--rule ${name}`, coreTable.rules.of[name], value)),
    );
  }
  return rules;
}

/** Returns a hint if one of these arguments uses a rule as a flag, as `--pre-vote=off` and `--no-lease` do. */
export function ruleHint(args: readonly string[]): string | undefined {
  const name = args
    .map((arg) => ruleNamed(/^--(?:no-|rules?\.)?([^=]+)/u.exec(arg)?.[1] ?? ''))
    .find(Boolean);
  return name && `(${name} is one of the \`rules\`. In bench and stress, write --rule ${name}=on or =off)`;
}

function ruleNamed(word: string): (typeof ruleNames)[number] | undefined {
  return ruleNames.find((name) => name.toLowerCase() === word.toLowerCase().replaceAll('-', ''));
}
