/** The texts that say why a node's thread has exited or did not start. */

/** Follows the error of a thread that has run out of heap. */
export const heapRemedy = 'To allow more, set `--max-old-space-size` in `NODE_OPTIONS`';

/** The reason of a node whose start has timed out. */
export function slowStart(limitMs: number): string {
  return (
    `its store was not open, or its state machine not loaded and restored, after ${limitMs} ms. ` +
    'To allow more, raise `stateMachineTimeoutMs`: a start may take 1.5 times as long'
  );
}
