/** The wrong file gets a refusal, and exhausts neither the heap nor the stack. */
import { execFileSync } from 'node:child_process';
import test from 'ava';

for (const [form, expression] of Object.entries({
  'a row of 62 MB': `'1,80\\n' + '1,'.repeat(31e6)`,
  'a row of 62 MB on many lines': `'1,80\\n' + '"${'a'.repeat(20)}\\n",,,,,,,,'.repeat(2e6)`,
  'a quoted field of 4 MB beyond Latin-1': `'1,80\\n2,\\'' + '→'.repeat(3.9e6)`,
  'a long line of JSON beyond Latin-1': `'[' + '{"start":1,"duration":20,"heap":"24M→4M"},'.repeat(1e6)`,
}))
  test(`${form} is refused within a heap of 256 MB`, (t) => {
    const module = new URL('../../../src/lab/contention/pause-file/rows.js', import.meta.url);
    const script = `import('${module.href}')
      .then(({ parseRows }) => parseRows(${expression}))
      .catch((error) => console.log(error.constructor.name))`;
    const output = execFileSync(process.execPath, ['--max-old-space-size=256', '--eval', script]);
    t.is(output.toString().trim(), 'UnreadablePauses');
  });
