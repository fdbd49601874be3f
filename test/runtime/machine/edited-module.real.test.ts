import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { Cluster, type StateMachine } from '../../../src/index.js';
import { quick, temporaryFolder } from '../../cluster/support.js';

const formats = [
  ['mjs', "import part from './part.mjs';", 'export default'],
  ['cjs', "const part = require('./part.cjs');", 'module.exports ='],
] as const;

for (const engine of ['simulation', 'threads'] as const)
  for (const [extension, imports, exports] of formats)
    test.serial(
      `${engine}: a new cluster runs the edited .${extension} module and its imports`,
      async (t) => {
        await using folder = await temporaryFolder();
        const stateMachine = join(folder.path, `machine.${extension}`);
        const run = async (own: string, part: string): Promise<string> => {
          await writeFile(
            stateMachine,
            `${imports} ${exports} class { apply() { return '${own}' + part; } snapshot() { return 0; } restore() {} }`,
          );
          await writeFile(join(folder.path, `part.${extension}`), `${exports} '${part}';`);
          await using cluster = await Cluster.start<StateMachine<null, string>>({
            ...quick,
            nodes: 1,
            engine,
            stateMachine,
          });
          return (await cluster.propose(null)).result;
        };
        t.is(await run('a', '1'), 'a1');
        t.is(await run('b', '1'), 'b1');
        await t.throwsAsync(run("'", '1'), { code: 'stateMachineFailed' });
        t.is(await run('b', '1'), 'b1');
        t.is(await run('b', '2'), 'b2');
      },
    );
