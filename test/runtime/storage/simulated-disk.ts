/**
 * Tracks which changes to one folder are durable, and injects a fault into any one of them. The files are real
 * and stand for the page cache. Flushes are only recorded.
 */
import fs from 'node:fs';
import { basename } from 'node:path';
import { replace } from '../../support/replace.js';

/** After `kill`, no later change takes effect. After `error`, only the one call fails. */
export interface Fault {
  readonly kind: 'kill' | 'error';
  /** The number of changes that succeed before the fault. */
  readonly step: number;
}

interface File {
  flushed: Buffer;
  pending: { readonly at: number; readonly bytes: Buffer }[];
}

export class SimulatedDisk {
  readonly #names = new Map<string, File>();
  #flushedNames = new Map<string, File>();
  readonly #descriptors = new Map<number, File | undefined>();
  #fault: Fault | null = null;
  #steps = 0;

  get openDescriptors(): number {
    return this.#descriptors.size;
  }

  /** Runs a synchronous function on this disk, until it ends or throws the fault. Returns whether the fault occurred. */
  run(act: () => void, fault: Fault | null = null): boolean {
    [this.#fault, this.#steps] = [fault, 0];
    const { openSync, closeSync, writeSync, fdatasyncSync, fsyncSync, renameSync, unlinkSync } = fs;
    const real = { openSync, closeSync, writeSync, fdatasyncSync, fsyncSync, renameSync, unlinkSync };
    const restore = replace(fs, this.#replacements(real));
    try {
      act();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    } finally {
      restore();
    }
    return fault !== null && this.#steps > fault.step;
  }

  /** Returns what a power loss could leave: with or without unflushed names, and with or without unflushed data. */
  afterPowerLoss(): Map<string, Buffer>[] {
    return [this.#flushedNames, this.#names].flatMap((names) => [
      new Map([...names].map(([name, file]) => [name, file.flushed])),
      new Map([...names].map(([name, file]) => [name, withPendingWrites(file)])),
    ]);
  }

  #replacements(
    real: Pick<typeof fs, 'openSync' | 'closeSync' | 'writeSync' | 'renameSync' | 'unlinkSync'>,
  ): object {
    const remove = (path: string): void => {
      this.#step();
      if (this.#names.delete(basename(path))) real.unlinkSync(path);
    };
    return {
      openSync: (path: string, flags: string) => {
        if (flags === 'w') this.#step();
        const descriptor = real.openSync(path, flags);
        if (flags === 'w') this.#names.set(basename(path), { flushed: Buffer.alloc(0), pending: [] });
        this.#descriptors.set(descriptor, this.#names.get(basename(path)));
        return descriptor;
      },
      closeSync: (descriptor: number) => {
        this.#descriptors.delete(descriptor);
        real.closeSync(descriptor);
      },
      writeSync: (descriptor: number, bytes: Uint8Array, from: number, length: number, at: number) => {
        this.#step();
        // A real call may write only a part, too. The next step then comes in the middle of a record.
        const count = length > 100 && from === 0 ? Math.floor(length / 2) : length;
        const part = Buffer.from(bytes.subarray(from, from + count));
        this.#descriptors.get(descriptor)?.pending.push({ at, bytes: part });
        return real.writeSync(descriptor, part, 0, count, at);
      },
      fdatasyncSync: (descriptor: number) => {
        const file = this.#descriptors.get(descriptor);
        if (file === undefined)
          throw new Error('Expected the descriptor of a file that was created on this disk');
        // Linux marks the pages of a failed flush as clean, so a later flush does not write them either.
        if (this.#fault?.kind === 'error' && this.#fault.step === this.#steps) file.pending = [];
        this.#step();
        [file.flushed, file.pending] = [withPendingWrites(file), []];
      },
      fsyncSync: () => {
        this.#step();
        this.#flushedNames = new Map(this.#names);
      },
      renameSync: (from: string, to: string) => {
        this.#step();
        real.renameSync(from, to);
        const file = this.#names.get(basename(from));
        this.#names.delete(basename(from));
        if (file !== undefined) this.#names.set(basename(to), file);
      },
      rmSync: remove,
      unlinkSync: remove,
    };
  }

  #step(): void {
    const fault = this.#fault;
    const step = this.#steps;
    this.#steps += 1;
    if (fault !== null && (fault.kind === 'kill' ? step >= fault.step : step === fault.step))
      throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  }
}

/** Leaves out large runs of zeros at the end of the file, which would only make the tests slow. */
function withPendingWrites({ flushed, pending }: File): Buffer {
  let content = flushed;
  for (const { at, bytes } of pending) {
    const isPadding = bytes.length > 4096 && bytes.equals(Buffer.alloc(bytes.length));
    content = Buffer.concat([content], Math.max(content.length, isPadding ? 0 : at + bytes.length));
    if (at < content.length) bytes.copy(content, at);
  }
  return content;
}
