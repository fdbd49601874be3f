/** The flag `--fail-above`. */
import type { OptionSpec } from '../base/options/option-table.js';

/** The flag's entry in a command's options. The command must list the flag as `cumulative`. */
export const limitsOption = (examples: string): OptionSpec => ({
  type: 'text',
  defaultText: 'no limit',
  flag: '--fail-above <limits>',
  about: `exit with 1 if a case exceeds a limit, e.g. ${examples}`,
});
