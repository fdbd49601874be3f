/** The memory that a table of pauses needs does not depend on its padding. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { pauseFile } from './pause-files.js';

const rowCount = 1_000_000;
const program = `
  const { parentPort, workerData } = require('node:worker_threads');
  import(workerData.module).then(({ resolveCell }) => {
    const { pauseFiles } = resolveCell({ engine: 'simulation', contention: workerData.contention });
    parentPort.postMessage(pauseFiles[0].count);
  });`;

for (const [form, rowOf] of Object.entries<(start: string, length: string) => string>({
  commas: (start, length) => `${start},${length}`,
  spaces: (start, length) => `${start.padStart(30)}${length.padStart(30)}`,
  'padded quotes': (start, length) => `${`"${start}"`.padStart(35)},${`"${length}"`.padStart(35)}`,
}))
  test.serial(`a table of a million rows with ${form} is read in a heap of 256 MB`, async (t) => {
    const rows = Array.from({ length: rowCount }, (_, at) => rowOf(`${(at / 100).toFixed(3)}`, '1.250'));
    const path = pauseFile(t, `${rowOf('start_s', 'duration_ms')}\n${rows.join('\n')}`);
    const module = import.meta.resolve('../../../src/lab/run/options/cell.js');
    const worker = new Worker(program, {
      eval: true,
      workerData: { module, contention: `stop:${path}@all` },
      resourceLimits: { maxOldGenerationSizeMb: 256 },
    });
    t.deepEqual(await once(worker, 'message'), [rowCount]);
  });
