import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Piscina } from 'piscina';
import { poolThreadOptions } from '../../../src/base/process/launch.js';
import { temporaryFolder } from '../../cluster/support.js';

test('regression: a pool does not load its module with `require`, during which terminating a thread aborts the process', async (t) => {
  await using folder = await temporaryFolder();
  const filename = join(folder.path, 'task.mjs');
  writeFileSync(
    filename,
    `import { createRequire } from 'node:module';
     const isRequired = import.meta.filename in createRequire(import.meta.url).cache;
     export default () => isRequired;`,
  );
  const pool = new Piscina({ filename, minThreads: 1, maxThreads: 1, ...poolThreadOptions() });
  t.teardown(() => pool.destroy());
  t.false(await pool.run(null));
});
