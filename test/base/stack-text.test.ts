import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { userFramesOf } from '../../src/base/stack-text.js';

const root = new URL('../../../', import.meta.url);

function stackOf(files: readonly string[]): string {
  const urls = files.map((file) => new URL(file, root));
  return urls.map((url) => `\n    at ${url.href}:1:1\n    at run (${fileURLToPath(url)}:1:1)`).join('');
}

for (const folder of ['src/', 'workers/', 'dist/src/', 'dist/workers/'])
  test(`regression: no file in ${folder} counts as the user's code`, (t) => {
    const files = readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' });
    t.is(userFramesOf({ stack: stackOf(files.map((file) => folder + file)) }).slice(0, 200), '');
  });

test("regression: a user's frames remain, even if their files are named like the package's", (t) => {
  const stack = stackOf([
    '../user/src/machine/sessions.js',
    '../user/workers/state-machine.ts',
    'examples/a.js',
  ]);
  t.is(userFramesOf({ stack: `Error${stack}\n    at run (node:events:1:1)` }), stack);
});
