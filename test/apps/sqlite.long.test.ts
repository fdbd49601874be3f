/** A state machine on a real native addon, which aborts the process if its thread is terminated inside a call. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { toolsFolder } from './tools.js';

const program = join(import.meta.dirname, '../child-programs/end-under-writes.js');
const stateMachine = new URL('../state-machines/sqlite.js', import.meta.url).href;

for (const ending of ['crash', 'shutDown', 'restart', 'stop', 'replica'])
  test.serial(`regression: a script with SQLite survives 20 endings under writes: ${ending}`, async (t) => {
    t.timeout(600_000);
    const env = {
      ...process.env,
      SQLITE_ADDON: join(await toolsFolder('libsql'), 'node_modules/libsql'),
    };
    const { stdout } = await promisify(execFile)(process.execPath, [program, ending, '20', stateMachine], {
      env,
      timeout: 240_000,
    });
    t.regex(stdout, /^0 of \d{2,} lost/u);
  });
