/**
 * The main function of a contention run's child process, and the messages that it exchanges with its parent.
 */
import { on } from 'node:events';
import { messageOf } from '../../base/errors.js';
import { invariant } from '../../raft/invariant.js';
import {
  runUnderContention,
  type ContendedReport,
  type ContendedTask,
  type ParentProcess,
} from './contended-run.js';

/** A message from the parent to the child. All but `run` are replies. */
export type ToRun =
  | { readonly type: 'run'; readonly task: ContendedTask }
  /** The external contention has started. */
  | { readonly type: 'exerted' }
  /** The external contention has ended. */
  | { readonly type: 'relieved'; readonly outside: Awaited<ReturnType<ParentProcess['relieve']>> };

export type FromRun =
  /** The cluster is stable, so the parent can start the external contention. */
  | { readonly type: 'settled' }
  /**
   * The duration has passed and the in-process contention has ended, so the parent can end the external one.
   */
  | { readonly type: 'measured' }
  | { readonly type: 'analysed'; readonly report: ContendedReport }
  | { readonly type: 'failed'; readonly reason: string };

/**
 * Performs one run, sends the report and waits to be killed. If the parent exits first, the child kills its
 * whole process group.
 */
export async function serveRun(): Promise<void> {
  process.on('disconnect', () => {
    if (process.platform !== 'win32') process.on('exit', () => process.kill(-process.pid, 'SIGKILL'));
    process.exit(1);
  });
  const messages = on(process, 'message');
  const receive = async <K extends ToRun['type']>(type: K): Promise<Extract<ToRun, { type: K }>> => {
    const [message] = ((await messages.next()) as IteratorResult<[ToRun]>).value as [ToRun];
    invariant(message.type === type, () => `The parent process sent ${message.type} instead of ${type}`);
    return message as Extract<ToRun, { type: K }>;
  };
  const parent: ParentProcess = {
    exert: async () => {
      send({ type: 'settled' });
      await receive('exerted');
    },
    relieve: async () => {
      send({ type: 'measured' });
      return (await receive('relieved')).outside;
    },
  };
  try {
    const { task } = await receive('run');
    send({ type: 'analysed', report: await runUnderContention(task, parent, new AbortController().signal) });
  } catch (error) {
    send({ type: 'failed', reason: messageOf(error) });
  }
}

function send(message: FromRun): void {
  process.send?.(message);
}
