/** Opens a node's vote log, store and state machine, before the node takes part in its group. */
import type { MessagePort } from 'node:worker_threads';
import { ElectorateError } from '../../base/errors.js';
import { FailureError, failureOf, inContext } from '../../base/failure.js';
import type { Platform } from '../../base/platform.js';
import { createLogOnly } from '../machine/local-machine.js';
import { MachineThread } from '../machine/machine-thread.js';
import { withSiblingThreads } from '../machine/sibling-thread.js';
import type { Halt, Machine } from '../machine/state-machine.js';
import type { Store } from '../storage/store.js';
import { restoreSnapshot } from './apply/replay.js';
import type { NodeSettings } from './node-ports.js';
import type { Runtime } from './runtime.js';
import type { VoteLog } from './vote-log.js';

/** What a node has opened, and must close when it stops. */
export interface Opened {
  readonly store: Store;
  readonly machine: Machine;
  /** Set if the state machine halted because it does not understand the stored snapshot. */
  readonly halt: Halt | null;
  readonly voteLog: VoteLog;
}

/** Returns an expected failure as a value, with nothing left open. Rejects only on a bug. */
export async function openNode(
  init: NodeSettings,
  machinePort: MessagePort | undefined,
  runtime: Runtime,
): Promise<Opened | ElectorateError> {
  let voteLog: VoteLog | null = null;
  let store: Store | null = null;
  try {
    voteLog = runtime.openVoteLog(init);
    store = await runtime.openStore(init);
    const { platform } = runtime;
    const threads = machinePort === undefined ? platform : withSiblingThreads(platform, machinePort);
    return { voteLog, store, ...(await openMachine(init, store, threads)) };
  } catch (error) {
    await store?.close();
    voteLog?.close();
    if (error instanceof ElectorateError) return error;
    throw error;
  }
}

export async function closeNode({ machine, store, voteLog }: Opened): Promise<void> {
  await machine.close();
  await store.close();
  voteLog.close();
}

/**
 * Starts the state machine and restores the stored snapshot.
 *
 * @throws {ElectorateError} `stateMachineFailed` if the module cannot be loaded or fails to restore the
 * snapshot.
 */
async function openMachine(
  { id, stateMachine, isReplica = false }: NodeSettings,
  store: Store,
  threads: Platform,
): Promise<Pick<Opened, 'machine' | 'halt'>> {
  const machine =
    stateMachine === null ? createLogOnly(isReplica) : new MachineThread(stateMachine, id, threads);
  try {
    return { machine, halt: await restoreSnapshot(machine, store) };
  } catch (error) {
    await machine.close();
    const what = stateMachine === null ? 'The snapshot' : `The state machine ${stateMachine}`;
    // An error of the state machine names its own source. Any other comes from reading the snapshot.
    throw new FailureError(
      inContext(`${what} failed to load`, failureOf('store', error), 'stateMachineFailed'),
    );
  }
}
