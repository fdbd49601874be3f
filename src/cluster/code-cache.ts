/**
 * Shares V8's compiled code among the node threads of a process. The first thread that has warmed up saves its code,
 * which includes the functions that V8 compiled on their first call. Later threads need not compile those again.
 * The cache is in shared memory, so it needs no writable folder and cannot come from another version of Node.js.
 */
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script } from 'node:vm';

/**
 * The memory begins with two words. The first is `empty`, `claimed` while a thread is saving, or the length of the code.
 * The second has the low bits of the file's modification time, because V8 checks only the length of the source.
 */
const headerBytes = 2 * Int32Array.BYTES_PER_ELEMENT;
const empty = 0;
const claimed = -1;
/** About ten times the size of the code. Only the part that is written uses memory. */
const maxBytes = 8 * 1024 * 1024;

/** A thread's view of the cache. */
export interface CompiledCode {
  /** Whether V8 took this thread's code from the cache. */
  readonly isCached: boolean;
  /** Saves the code that this thread has compiled so far, unless another thread has saved its own. */
  save(): void;
}

export function createCodeCache(): SharedArrayBuffer {
  return new SharedArrayBuffer(headerBytes, { maxByteLength: maxBytes });
}

/**
 * Compiles a CommonJS file that has no `import()`, with the cache if it has been filled. If V8 rejects the cache, it
 * compiles the source as usual.
 */
export function compileWithCache(path: string, cache: SharedArrayBuffer): CompiledCode & { run(): void } {
  const header = new Int32Array(cache, 0, 2);
  const modified = Math.trunc(statSync(path).mtimeMs) | 0;
  const length = Atomics.load(header, 0);
  const isUsable = length > 0 && Atomics.load(header, 1) === modified;
  const script = new Script(`(function (require, __dirname) {${readFileSync(path, 'utf8')}\n})`, {
    filename: path,
    ...(isUsable ? { cachedData: new Uint8Array(cache, headerBytes, length) } : {}),
  });
  return {
    isCached: script.cachedDataRejected === false,
    run: () => void script.runInThisContext()(createRequire(path), dirname(path)),
    save(): void {
      if (Atomics.compareExchange(header, 0, empty, claimed) !== empty) return;
      const code = script.createCachedData();
      if (headerBytes + code.length > maxBytes) return;
      cache.grow(headerBytes + code.length);
      new Uint8Array(cache, headerBytes).set(code);
      Atomics.store(header, 1, modified);
      Atomics.store(header, 0, code.length);
    },
  };
}
