/** Runs a program as PID 1 of a namespace, as in a container. */
import { readFileSync } from 'node:fs';
import { ReplicaProcess } from '../../../bench/support/replica-process.js';

/** A command prefix that runs the command as PID 1. */
export const asProcessOne: readonly string[] = ['unshare', '--pid', '--kill-child'];

/** A process whose command contains {@link asProcessOne}. */
export class ProcessOne extends ReplicaProcess {
  /** Signals PID 1 itself, because `unshare` forwards no signal. */
  override signal(signal: NodeJS.Signals): void {
    const { pid } = this.child;
    process.kill(Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10), signal);
  }
}
