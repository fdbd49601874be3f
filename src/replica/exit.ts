/**
 * The end of a process whose replicas were not stopped: `process.exit()`, an uncaught error, or nothing left to do. No event loop turns
 * in the service's thread any more, but the supervisor's thread still runs and can tell the others.
 */

const lastWords = new Set<() => void>();

/** Calls `speak` when the process exits, after the listeners of the service, until the returned function is called. */
export function atExit(speak: () => void): () => void {
  if (lastWords.size === 0) process.on('exit', speakAll).on('newListener', stayLast);
  lastWords.add(speak);
  return () => {
    lastWords.delete(speak);
    if (lastWords.size === 0) process.off('exit', speakAll).off('newListener', stayLast);
  };
}

/** A listener of the service may do a leader's last work, which has to be done before the others elect. */
function stayLast(event: string | symbol, listener: unknown): void {
  if (event !== 'exit' || listener === speakAll) return;
  // The new listener is added after this event.
  queueMicrotask(() => {
    if (lastWords.size > 0) process.off('exit', speakAll).on('exit', speakAll);
  });
}

/**
 * Many services call `process.exit` when their signal is aborted. Here that would end the process before the others are told, with
 * another code, and before an uncaught error is printed. So the call ends only its listener: the signal catches what that throws.
 */
function speakAll(): void {
  const { exit, exitCode } = process;
  process.exit = () => {
    throw new Error('The process is exiting already');
  };
  try {
    for (const speak of lastWords) speak();
  } finally {
    process.exit = exit;
    process.exitCode = exitCode;
  }
}
