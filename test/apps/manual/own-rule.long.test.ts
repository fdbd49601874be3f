/** Follows "Try your own election rule" in docs/benchmark.md, in a copy of the project. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../cluster/support.js';
import { linkPackages } from '../../support/packages.js';
import { testRequiring } from '../../support/requirements.js';
import { packageRoot as root } from '../program.js';
import { Project } from '../project.js';
import { blocks, codeBlock } from '../readme.js';

testRequiring('posix')('the rule of the page builds, and `compare` prints what the page shows', async (t) => {
  await using folder = await temporaryFolder();
  for (const name of readdirSync(root).filter((each) => !['.git', 'node_modules'].includes(each)))
    cpSync(join(root, name), join(folder.path, name), { recursive: true, preserveTimestamps: true });
  linkPackages(folder.path);
  const clone = new Project(folder.path);
  const run = (line: string): Promise<string> =>
    clone.run(line.replace('npx electorate', 'node dist/src/cli/main.js'));
  const at = blocks.findIndex(({ name }) => name === 'own rule');
  const [before = '', , after = '', output = ''] = blocks.slice(at - 1).map(({ text }) => text.trim());

  await run(before);
  const file = join(folder.path, 'src/raft/extensions/slots.ts');
  const rule = /^export function detectionTimeout\(.*?^\}\n/msu;
  writeFileSync(file, readFileSync(file, 'utf8').replace(rule, codeBlock('own rule')));
  const [build = '', measure = '', compare = ''] = after.split('\n');
  await run(build);
  await run(measure);
  const { message } = await t.throwsAsync(run(compare));
  for (const line of output.split('\n').filter((each) => each !== '…'))
    t.true(message.includes(line), message);
});
