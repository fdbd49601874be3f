/** The flag `--rule`, which sets or sweeps single protocol rules. */
import { coreTable } from '../options/core-options.js';
import { refuseOption, type OptionSpec } from '../options/option-table.js';
import { parseFlagValue } from './flag-values.js';

/** The flag's entry in a command's options. The command must list the flag as `cumulative`. */
export const ruleOption: OptionSpec = {
  type: 'text',
  defaultText: "the profile's",
  flag: '--rule <name=on|off>',
  about: 'set a protocol rule, or compare both values, e.g. slowLeaderHandover=off,on; may be repeated',
};

/**
 * Parses texts such as `slowLeaderHandover=off,on` or `pre-vote=off,lease=off` into the values of each rule.
 *
 * @param flags The other flags, because some rules also have a flag of their own.
 * @throws {ElectorateError} `invalidOption`
 */
export function parseRules(texts: readonly string[], flags: object): Map<string, unknown[]> {
  const known = Object.entries(coreTable.rules.of);
  const rules = new Map<string, unknown[]>();
  for (const text of texts.flatMap((each) => each.split(/,(?=[^,]*=)/u))) {
    const [word = '', values = '', ...rest] = text.split('=').map((part) => part.trim());
    const [name, spec] =
      known.find(([each]) => each.toLowerCase() === word.toLowerCase().replaceAll('-', '')) ??
      refuseOption('rule', text, `to name one of ${known.map(([each]) => each).join(', ')}`);
    if (values === '' || rest.length > 0)
      refuseOption('rule', text, `to be like ${name}=on or ${name}=off,on`);
    if (rules.has(name))
      refuseOption('rule', text, `to set ${name} only once (to compare, write ${name}=off,on)`);
    if (name in flags) refuseOption('rule', text, `not to set the same rule as \`${name}\``);
    rules.set(
      name,
      values.split(',').map((value) => parseFlagValue(`--rule ${name}`, spec, value)),
    );
  }
  return rules;
}
