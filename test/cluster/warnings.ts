/** Collects the process warnings of a test. */
import type { ExecutionContext } from 'ava';

/** Returns a list that receives the message of each warning until the test ends. The test must be serial. */
export function collectWarnings(t: ExecutionContext): string[] {
  const messages: string[] = [];
  const printers = process.listeners('warning');
  process.removeAllListeners('warning').on('warning', ({ message }) => messages.push(message));
  t.teardown(() => {
    process.removeAllListeners('warning');
    for (const print of printers) process.on('warning', print);
  });
  return messages;
}
