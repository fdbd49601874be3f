/** Tests what `tools/bundle.ts` adds to the compiled modules. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeFileTrace } from '@vercel/nft';
import test from 'ava';
import { FailureError } from '../../src/base/failure.js';
import { packageFiles } from '../../src/base/package-files.js';
import { manifest } from '../../src/base/version.js';
import * as electorate from '../../src/index.js';

const require = createRequire(import.meta.url);
const root = new URL('../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const threads = readdirSync(new URL('dist/workers/bundled', root))
  .filter((name) => name.endsWith('.js'))
  .map((name) => read(`dist/workers/bundled/${name}`));
const main = require('electorate') as typeof electorate;
const commonJs = require('../../src/index.cjs') as typeof electorate;

test('a bundled thread requires only Node.js and libraries, and imports no file of the package', (t) => {
  for (const text of threads) {
    for (const [, from = ''] of text.matchAll(/\brequire\("(.*?)"\)/gu))
      t.regex(from, /^(?:node:|ws$|classic-level$|\.\.\/\.\.\/src\/base\/libraries\/)/u);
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

test('regression: the command is at cli/main.js relative to the resolved package, as in earlier releases', (t) => {
  t.true(existsSync(new URL('cli/main.js', import.meta.resolve('electorate'))));
});

test('regression: each source of a bundle is a file, without which Node.js reports no coverage', (t) => {
  for (const folder of ['dist/workers/bundled/', 'dist/src/bundled/'])
    for (const name of readdirSync(new URL(folder, root)).filter((file) => file.endsWith('.map'))) {
      const { sources } = JSON.parse(read(folder + name)) as { sources: string[] };
      for (const source of sources) t.true(existsSync(new URL(folder + source, root)), source);
    }
});

test('the main bundle loads only two more modules of the package', (t) => {
  const text = read('dist/src/bundled/index.js');
  const imported = [...text.matchAll(/^import .*"(?!node:)(.*)";$/gmu)].map(([, from]) => from);
  t.deepEqual([...new Set(imported)].toSorted(), ['../base/errors.js', '../base/linked-coverage.js']);
});

test('the bundle of a node needs nothing that the code cache does not provide', (t) => {
  t.notRegex(read('dist/workers/bundled/raft-node.js'), /\bimport\(|\b__filename\b|\bmodule\.exports\b/u);
});

test('each bundle of the main entry point exports the same classes, under their own names', (t) => {
  for (const entry of [electorate, main, commonJs])
    t.deepEqual(
      Object.values(entry).map(({ name }) => name),
      ['Cluster', 'ElectorateError', 'Replica'],
    );
});

test('a stack trace through the main bundle names its functions', async (t) => {
  const error = await t.throwsAsync(main.Cluster.start({ nodes: 0 }));
  t.regex(error.stack ?? '', /at resolveClusterOptions /u);
});

test('Node.js gives `require` and `import` the same error class', (t) => {
  t.is(main.ElectorateError, electorate.ElectorateError);
});

test('an error of any bundle is an instance of the error class of every entry point, and nothing else is', (t) => {
  const map = require('../../src/machine/map.cjs') as {
    default: new () => { apply(command: unknown): unknown };
  };
  const classes = [electorate.ElectorateError, commonJs.ElectorateError];
  const errors = [
    ...classes.map((Class) => new Class('startFailed', '')),
    t.throws(() => new map.default().apply({ sett: 'a' })),
  ];
  const others: unknown[] = [null, undefined, 'text', new Error(), { ...errors[0] }];
  for (const Class of classes) {
    for (const error of errors) t.true(error instanceof Class);
    for (const other of others) t.false(other instanceof Class);
  }
  for (const error of errors) t.false(error instanceof FailureError);
  t.true(Object.create(FailureError.prototype) instanceof FailureError);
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
