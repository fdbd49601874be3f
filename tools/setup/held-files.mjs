/**
 * Renames and removes files that a virus scanner or an indexer may have open, which Windows refuses for a moment. The
 * set-up runs before the compiler, so it cannot import the same functions from `src/base/files/files.ts`.
 */
import { renameSync, rmSync } from 'node:fs';

const heldCodes = ['EPERM', 'EACCES', 'EBUSY'];
/** These add up to about 3 s on Windows, and to 0.3 s elsewhere, where the errors are usually permanent. */
const pausesMs = [1, 2, 5, 10, 20, 50, ...Array(process.platform === 'win32' ? 30 : 2).fill(100)];

/**
 * Renames a file or folder, replacing a file at `to`. Blocks and retries while either is held.
 *
 * @param {string} from
 * @param {string} to
 */
export function replaceFile(from, to) {
  retry(() => renameSync(from, to), heldCodes);
}

/**
 * Deletes a file or a whole folder, if it exists. Blocks and retries while it is held.
 *
 * @param {string} path
 */
export function removePath(path) {
  // A deleted file stays in its folder until its last reader has closed it. `rmSync` reports `EBUSY` with an empty code.
  retry(() => rmSync(path, { recursive: true, force: true }), [...heldCodes, 'ENOTEMPTY', '']);
}

/**
 * @param {() => void} act
 * @param {readonly string[]} codes
 */
function retry(act, codes) {
  for (const pauseMs of pausesMs) {
    try {
      return act();
    } catch (error) {
      if (!codes.includes(error.code)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
  }
  act();
}
