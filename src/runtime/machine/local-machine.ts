/**
 * The stand-in for a cluster without a state machine. It runs on the node's own thread and tracks only client
 * sessions.
 */
import type { Machine } from './state-machine.js';
import { StateMachineHost } from './state-machine-host.js';

/** Creates a machine that ignores commands, so that they are stored only in the log. */
export function createLogOnly(): Machine {
  const host = new StateMachineHost(null);
  return {
    apply: (entries) => host.apply(entries),
    query: () => Promise.resolve(null),
    snapshot: () => host.snapshot(),
    restore: (parts) => host.restore(parts),
    close: () => Promise.resolve(),
  };
}
