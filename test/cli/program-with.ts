import { Command } from 'commander';
import { addCommand, type CommandSpec } from '../../src/cli/command.js';

/** Returns a program with only these commands, which throws instead of exiting. */
export function programWith(specs: readonly CommandSpec[]): Command {
  const program = new Command('electorate').exitOverride();
  for (const spec of specs) addCommand(program, spec);
  return program;
}
