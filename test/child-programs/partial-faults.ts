/**
 * A preload that injects faults into every thread of a replica: `--import partial-faults.js?folder=FOLDER`. A fault
 * lasts while the folder has a file of its name, and each occurrence appends a byte to that file.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import threads, { type WorkerOptions } from 'node:worker_threads';

/** `slow-disk` adds 400 ms to each flush of the log. `entries-lost` drops each outgoing message that has entries. */
export type Fault = 'slow-disk' | 'entries-lost';

interface Frame {
  readonly type?: string;
  readonly messages: readonly { message: { entries?: unknown[]; missing?: unknown } }[];
}

const folder = new URL(import.meta.url).searchParams.get('folder') ?? '';

function occurs(fault: Fault): boolean {
  const file = join(folder, fault);
  if (!fs.existsSync(file)) return false;
  fs.appendFileSync(file, '.');
  return true;
}

// A replica starts its own threads without the application's preloads.
threads.Worker = class extends threads.Worker {
  constructor(entry: string | URL, options: WorkerOptions = {}) {
    super(entry, { ...options, execArgv: [...(options.execArgv ?? []), '--import', import.meta.url] });
  }
};

const { fdatasyncSync } = fs;
fs.fdatasyncSync = (file) => {
  if (occurs('slow-disk')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
  fdatasyncSync(file);
};
syncBuiltinESMExports();

// Frames are filtered as they are serialized, because a proxy would see only TLS records.
JSON.stringify = new Proxy(JSON.stringify, {
  apply(stringify, _, args: [Frame | null | undefined]) {
    const [frame] = args;
    if (frame?.type !== 'deliver') return stringify(...args);
    const messages = frame.messages.filter(
      ({ message: { entries = [], missing } }) =>
        (entries.length === 0 && missing === undefined) || !occurs('entries-lost'),
    );
    return stringify({ ...frame, messages });
  },
});
