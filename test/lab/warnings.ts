/** Collects process warnings, in tests that run serially. */
import type { ExecutionContext } from 'ava';

/** Returns a list that receives the message of each `ElectorateWarning` until the test ends. */
export function watchWarnings(t: ExecutionContext): string[] {
  const messages: string[] = [];
  const collect = ({ name, message }: Error): void => {
    if (name === 'ElectorateWarning') messages.push(message);
  };
  process.on('warning', collect);
  t.teardown(() => void process.off('warning', collect));
  return messages;
}
