/** Validates the option `clientCommands`, and gives its value a short label. */
import { createHash } from 'node:crypto';
import { ElectorateError } from '../../../base/errors.js';
import type { JsonValue } from '../../../base/json-value.js';
import type { ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import { toJson } from '../../../base/options/json.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { counted } from '../../../base/text/format.js';
import { plainText } from '../../../base/text/plain-text.js';
import { withSortedKeys } from './sorted-keys.js';

/** A longer list would not fit in the name of a case or the cell of a table. */
const maxLabelLength = 40;

/**
 * Returns a copy of the commands as the nodes will read them.
 * @throws {ElectorateError} `invalidOption` if `propose` would refuse one, or if no state machine would get them.
 */
export function resolveCommands(
  given: unknown,
  { stateMachine, maxValueBytes }: ResolvedClusterOptions,
): JsonValue[] {
  if (!Array.isArray(given) || given.length === 0)
    refuseOption('clientCommands', given, 'to be an array of at least one command');
  if (stateMachine === null)
    refuseOption('clientCommands', given, 'to be omitted without `cluster.stateMachine`');
  return Array.from(given, (command: unknown, at) => {
    const name = `clientCommands[${at}]`;
    try {
      return JSON.parse(toJson(command, maxValueBytes, name)) as JsonValue;
    } catch (error) {
      if (!(error instanceof ElectorateError && error.code === 'valueTooLarge')) throw error;
      return refuseOption(
        name,
        command,
        `to be at most ${maxValueBytes} characters long as JSON (\`maxValueBytes\`)`,
      );
    }
  });
}

/** Returns the JSON of a short list, or else its length and a hash. The order of keys makes no difference. */
export function describeCommands(commands: readonly unknown[]): string {
  // A caller's commands may have `toJSON` methods, so they become plain data first.
  const json = JSON.stringify(withSortedKeys(JSON.parse(JSON.stringify(commands))));
  if (json.length <= maxLabelLength) return plainText(json);
  return `${counted(commands.length, 'command')} #${createHash('sha256').update(json).digest('hex').slice(0, 8)}`;
}
