/** Checks the text of what `tools/bundle.ts` adds to the compiled modules. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire, SourceMap, type SourceMapping } from 'node:module';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeFileTrace } from '@vercel/nft';
import test from 'ava';
import { packageFiles } from '../../src/base/package-files.js';
import { manifest } from '../../src/base/version.js';

const require = createRequire(import.meta.url);
const root = new URL('../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const threads = readdirSync(new URL('dist/workers/bundled', root))
  .filter((name) => name.endsWith('.js'))
  .map((name) => read(`dist/workers/bundled/${name}`));

test('a bundled thread requires only Node.js and libraries, and imports no file of the package', (t) => {
  for (const text of threads) {
    for (const [, from = ''] of text.matchAll(/\brequire\("(.*?)"\)/gu))
      t.regex(from, /^(?:node:|ws$|\.\.\/\.\.\/src\/base\/libraries\/)/u);
    t.notRegex(text, /\bimport\("(?!node:)/u);
  }
});

test('each URL in a bundle comes from package-files.ts, and leads to a file', (t) => {
  const module = 'dist/src/base/package-files.js';
  for (const text of [...threads, read('dist/src/index.cjs')])
    for (const [, path = ''] of text.matchAll(/new URL\("(.*?)", __moduleUrl\)/gu)) {
      t.true(read(module).includes(`'${path}'`), path);
      t.true(existsSync(new URL(path, new URL(module, root))), path);
    }
});

test('regression: the command is at cli/main.js relative to the resolved package', (t) => {
  t.true(existsSync(new URL('cli/main.js', import.meta.resolve('electorate'))));
});

test('regression: each source of a bundle is a file, without which Node.js reports no coverage', (t) => {
  for (const folder of ['dist/workers/bundled/', 'dist/src/bundled/'])
    for (const name of readdirSync(new URL(folder, root)).filter((file) => file.endsWith('.map'))) {
      const { sources } = JSON.parse(read(folder + name)) as { sources: string[] };
      for (const source of sources) t.true(existsSync(new URL(folder + source, root)), source);
    }
});

for (const bundle of [
  'dist/src/bundled/index.js',
  ...['raft-node', 'replica', 'supervisor'].map((name) => `dist/workers/bundled/${name}.js`),
])
  test(`the source map of ${bundle} leads to the line and column of each \`new ElectorateError\``, (t) => {
    const map = new SourceMap(JSON.parse(read(`${bundle}.map`)));
    for (const [line, code] of read(bundle).split('\n').entries()) {
      const column = code.search(/new _?ElectorateError\d*\(/u);
      if (column < 0) continue;
      const { originalSource, originalLine, originalColumn } = map.findEntry(line, column) as SourceMapping;
      const source = readFileSync(new URL(originalSource, new URL(bundle, root)), 'utf8').split('\n');
      const place = `${originalSource}:${originalLine + 1}`;
      t.regex(place, /\.ts:\d+$/u);
      t.true(source[originalLine]?.startsWith('new ElectorateError(', originalColumn), place);
    }
  });

test('the main bundle loads only one more module of the package', (t) => {
  const text = read('dist/src/bundled/index.js');
  const imported = [...text.matchAll(/^import .*"(?!node:)(.*)";$/gmu)].map(([, from]) => from);
  t.deepEqual([...new Set(imported)].toSorted(), ['../base/errors.js']);
});

test('the bundle of a node needs nothing that the code cache does not provide', (t) => {
  t.notRegex(read('dist/workers/bundled/raft-node.js'), /\bimport\(|\b__filename\b|\bmodule\.exports\b/u);
});

test('the committed notices are those of the bundled libraries', (t) => {
  const name = 'THIRD-PARTY-NOTICES.md';
  t.is(read(name), read('dist/notices.md'), `Copy dist/notices.md to ${name}`);
  const { version } = require('comlink/package.json') as { version: string };
  t.true(read(name).includes(`## comlink ${version} `));
});

test('the program has the version and description of package.json', (t) => {
  t.like(JSON.parse(read('package.json')), manifest, 'Update src/base/version.ts');
});

test.serial('regression: a deployment file tracer finds each file that is loaded by URL', async (t) => {
  const base = fileURLToPath(root);
  const entry = require.resolve('electorate');
  const parsed = new Set([entry, require.resolve('../../src/bundled/index.js')]);
  // The other files count as empty, because parsing them takes seconds.
  const readFile = async (path: string): Promise<string | null> =>
    existsSync(path) ? (parsed.has(path) || path.endsWith('.json') ? readFileSync(path, 'utf8') : '') : null;
  const { fileList } = await nodeFileTrace([entry], { base, readFile });
  for (const [name, urlOf] of Object.entries(packageFiles))
    t.true(fileList.has(relative(base, fileURLToPath(urlOf()))), name);
});
