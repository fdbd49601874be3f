/** Runs the command that `process.argv` names, and turns every error into an exit code and a short message. */
import { CommanderError } from 'commander';
import { ElectorateError } from '../base/errors.js';
import { exitStatusOf, stderrLine, uncaught } from './exit.js';

// Bound now, so that an error is still shown after a command has reserved stderr for a document.
const printError = process.stderr.write.bind(process.stderr);

function reportError(error: unknown): number {
  // Commander has already printed its own error or help text.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
  const { line, exitCode } = exitStatusOf(error);
  if (line !== '') printError(stderrLine(line));
  return exitCode;
}

uncaught.handle = (error) => process.exit(reportError(error));
process.on('uncaughtException', (error) => uncaught.handle(error));

// A write error on stdout must not stop the command from writing its output files. A closed pipe or terminal
// is not a failure.
process.stdout.once('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE' || error.code === 'EIO') return;
  process.exitCode = reportError(
    new ElectorateError('resultUnwritable', `Cannot write to stdout: ${error.message}`),
  );
});
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

try {
  // Imported dynamically so that a load failure, such as a low limit on open files, is reported like any
  // other error.
  const { loadProgram } = await import('./program.js');
  const program = await loadProgram((name) => process.argv.includes(name, 2));
  // Without arguments, show the help.
  const args = process.argv.length > 2 ? process.argv.slice(2) : ['--help'];
  const topic = (args[0] === 'help' ? args[1] : args[0]) ?? 'help';
  const names = ['help', ...program.commands.map((command) => command.name())];
  // Commander suggests a similar command only for one that is run, not for one whose help is requested.
  const isMistyped = !topic.startsWith('-') && !names.includes(topic);
  await program.parseAsync(isMistyped ? [topic] : args, { from: 'user' });
} catch (error) {
  // Avoid `process.exit`, which could cut off pending output. The command has cleaned up, so the process
  // exits by itself.
  process.exitCode ||= reportError(error);
}
