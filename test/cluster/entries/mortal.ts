/** A counter whose thread a command can end, also at each replay of that command. */
import { existsSync } from 'node:fs';

export interface Command {
  readonly death?: 'rejection' | 'timer' | 'exit' | 'restore';
  /** How long `apply` computes before the thread ends, in ms. */
  readonly afterMs?: number;
  /** A file whose existence makes the command harmless. */
  readonly cure?: string;
}

export default class Mortal {
  #count = 0;
  #isRestorable = true;

  apply({ death, afterMs = 0, cure }: Command): number {
    if (death !== undefined && (cure === undefined || !existsSync(cure))) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, afterMs);
      if (death === 'rejection') void writeAuditLog();
      else if (death === 'timer') setTimeout(flushAuditLog, 20);
      else if (death === 'exit') giveUpAuditLog();
      else this.#isRestorable = false;
    }
    this.#count += 1;
    return this.#count;
  }

  /** The query `'fatal'` ends the thread and never settles. */
  query(query: 'fatal' | null): number | Promise<number> {
    return query === 'fatal' ? new Promise(() => void writeAuditLog()) : this.#count;
  }

  snapshot(): [number, boolean] {
    return [this.#count, this.#isRestorable];
  }

  restore([count, isRestorable]: [number, boolean]): void | Promise<void> {
    if (!isRestorable) flushAuditLog();
    this.#count = count;
  }
}

async function writeAuditLog(): Promise<void> {
  throw new Error('the audit log is down');
}

function flushAuditLog(): void {
  throw new Error('the audit log is down');
}

function giveUpAuditLog(): void {
  process.exit(3);
}
