/**
 * The stand-in for a node without a state machine. It runs on the node's own thread and tracks only client
 * sessions.
 */
import { absentResult } from './results.js';
import type { Machine, MachineResult } from './state-machine.js';
import { StateMachineHost } from './state-machine-host.js';

/**
 * Creates a machine that ignores commands, so that they are stored only in the log, and refuses queries.
 *
 * @param isReplica Whether a caller may have a state machine all the same, as while a group gets its first one.
 */
export function createLogOnly(isReplica: boolean): Machine {
  const host = new StateMachineHost(null);
  return {
    apply: (entries) => host.apply(entries, isReplica ? markAbsent : undefined),
    query: () => Promise.resolve({ error: 'The leader has no `stateMachine`', isAbsent: true }),
    snapshot: () => host.snapshot(),
    restore: (parts) => host.restore(parts),
    close: () => Promise.resolve(),
  };
}

function markAbsent(result: MachineResult): MachineResult {
  return result ?? absentResult;
}
