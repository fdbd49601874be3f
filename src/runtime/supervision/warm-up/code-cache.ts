/**
 * Shares V8's compiled code among the node threads of a process. Saved code includes the functions that V8 compiled on
 * their first call, so later threads need not compile those again. The cache is in shared memory, so it needs no
 * writable folder and cannot come from another version of Node.js.
 */
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script } from 'node:vm';

/**
 * A slot begins with two words. The first is `empty`, `claimed` while a thread is saving, or the length of the code.
 * The second has the low bits of the file's modification time, because V8 checks only the length of the source.
 */
const headerBytes = 2 * Int32Array.BYTES_PER_ELEMENT;
const empty = 0;
const claimed = -1;
/** About ten times the size of the code. Only the part that is written uses memory. */
const maxBytes = 8 * 1024 * 1024;

/**
 * Two slots, each of which is written once: by the first thread that has warmed up, and by the first that has stopped.
 * The second serves test suites, whose clusters may never run long enough to warm up.
 */
export type CodeCache = Readonly<Record<'warm' | 'stopped', SharedArrayBuffer>>;

/** A thread's view of the cache. */
export interface CompiledCode {
  /** Whether this thread's code comes from one that had warmed up. */
  readonly isWarm: boolean;
  /** Saves the code that this thread has compiled so far, unless another thread has filled the slot. */
  save(slot: keyof CodeCache): void;
}

export function createCodeCache(): CodeCache {
  const options = { maxByteLength: maxBytes };
  return {
    warm: new SharedArrayBuffer(headerBytes, options),
    stopped: new SharedArrayBuffer(headerBytes, options),
  };
}

/**
 * Compiles a CommonJS file that has no `import()`, with the best code in the cache. If V8 rejects that, it compiles the
 * source as usual.
 */
export function compileWithCache(path: string, cache: CodeCache): CompiledCode & { run(): void } {
  const modified = Math.trunc(statSync(path).mtimeMs) | 0;
  const warm = codeIn(cache.warm, modified);
  const script = new Script(`(function (require, __dirname) {${readFileSync(path, 'utf8')}\n})`, {
    filename: path,
    cachedData: warm ?? codeIn(cache.stopped, modified),
  });
  return {
    isWarm: warm !== undefined && script.cachedDataRejected === false,
    run: () => void script.runInThisContext()(createRequire(path), dirname(path)),
    save(slot): void {
      if (warm === undefined) fill(cache[slot], script, modified);
    },
  };
}

function codeIn(slot: SharedArrayBuffer, modified: number): Uint8Array | undefined {
  const header = new Int32Array(slot, 0, 2);
  const length = Atomics.load(header, 0);
  return length > 0 && Atomics.load(header, 1) === modified
    ? new Uint8Array(slot, headerBytes, length)
    : undefined;
}

function fill(slot: SharedArrayBuffer, script: Script, modified: number): void {
  const header = new Int32Array(slot, 0, 2);
  if (Atomics.compareExchange(header, 0, empty, claimed) !== empty) return;
  const code = script.createCachedData();
  if (headerBytes + code.length > maxBytes) return;
  slot.grow(headerBytes + code.length);
  new Uint8Array(slot, headerBytes).set(code);
  Atomics.store(header, 1, modified);
  Atomics.store(header, 0, code.length);
}
