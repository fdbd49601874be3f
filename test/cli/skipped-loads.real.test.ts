/** Runs `stress` with only a load that it must skip, on an imitation of macOS. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { readResult } from '../../src/lab/result/files/read.js';
import { testRequiring } from '../support/requirements.js';
import { inProcess } from './in-process.js';
import { folderOf } from './support.js';

const stress = 'stress --contention quota:50 --nodes 1 --store memory --duration 500'.split(' ');
const reason = /only\s+available\s+on\s+Linux/gu;

test.before(() => void Object.defineProperty(process, 'platform', { value: 'darwin' }));

testRequiring('posix').serial(
  'regression: if every load is skipped, stress measures no control and gives the reason once',
  async (t) => {
    const page = join(await folderOf(t), 'a.html');
    const { code, stdout, stderr } = await inProcess([...stress, '--report', page]);
    t.is(code, 1, stderr);
    t.regex(stdout, /^Not tested: .* was skipped/u);
    t.is(`${stderr}${stdout}`.match(reason)?.length, 1);
    t.truthy((await readFile(page, 'utf8')).match(reason));
    t.like(await inProcess([...stress, '--report', page, '--fail-above', 'false-elections=0']), { code: 1 });
  },
);

testRequiring('posix').serial(
  'a result for other programs keeps its control if every load is skipped',
  async (t) => {
    const json = join(await folderOf(t), 'a.json');
    t.like(await inProcess([...stress, '--json', json]), { code: 1 });
    const { cells } = await readResult(json);
    t.like(cells, [
      { runs: [{ missing: null }] },
      { cell: { isDefaultLoad: false }, runs: [{ missing: { type: 'skipped' } }] },
    ]);
  },
);
