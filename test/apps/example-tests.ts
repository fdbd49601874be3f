/** The examples that must run on both engines and under each test runner. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the five examples of elections and the script of the README, as files for `node:test`. */
export async function exampleTests(packageFolder: string): Promise<string[]> {
  const folder = join(packageFolder, 'examples/elections');
  const elections = (await readdir(folder)).map((name) => readFile(join(folder, name), 'utf8'));
  const readme = await readFile(join(packageFolder, 'README.md'), 'utf8');
  const [, imports, script] = /<!-- ten lines -->\s*```js\n(.*?)\n\n(.*?)```/su.exec(readme) ?? [];
  const wrapped = `import test from 'node:test';\n${imports}\ntest('README', async () => {\n${script}});`;
  return [...(await Promise.all(elections)), wrapped];
}
