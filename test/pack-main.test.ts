import { existsSync, readFileSync } from 'node:fs';
import { createRequire, SourceMap, type SourceMapping } from 'node:module';
import test from 'ava';
import { ElectorateError } from '../src/base/errors.js';
import { Cluster } from '../src/cluster/cluster.js';
import * as electorate from '../src/index.js';
import { Replica } from '../src/replica/replica.js';

const bundle = new URL('../src/packed/main.js', import.meta.url);
const text = readFileSync(bundle, 'utf8');

test('the bundled entry point and the modules export the same classes, under their own names', (t) => {
  t.deepEqual({ ...electorate }, { Cluster, ElectorateError, Replica });
  t.deepEqual([Cluster.name, Replica.name], ['Cluster', 'Replica']);
});

test('the main bundle imports only Node.js and the modules that the built-in map needs', (t) => {
  const imported = [...text.matchAll(/^import .* from "(?!node:)(.*)";$/gmu)].map(([, from]) => from);
  t.deepEqual([...new Set(imported)].toSorted(), [
    '../base/errors.js',
    '../base/limits.js',
    '../options/option-table.js',
  ]);
});

test('a deployment file tracer finds the files that the main bundle starts', (t) => {
  const paths = [...text.matchAll(/new URL\("(.*?)", import\.meta\.url\)/gu)].map(([, path = '']) => path);
  t.true(paths.includes('../../workers/bundled/replica.js'));
  for (const path of paths) t.true(existsSync(new URL(path, bundle)), path);
});

test('a stack trace through the main bundle names its functions', async (t) => {
  const error = await t.throwsAsync(Cluster.start({ nodes: 0 }));
  t.regex(error.stack ?? '', /at resolveClusterOptions /u);
});

test('the CommonJS entry points have the same class names, and the same error class', (t) => {
  const require = createRequire(import.meta.url);
  const commonJs = require('../src/index.cjs') as typeof electorate;
  t.deepEqual([commonJs.Cluster.name, commonJs.Replica.name], ['Cluster', 'Replica']);
  t.is(commonJs.ElectorateError, ElectorateError);
  const map = require('../src/machine/map.cjs') as {
    default: new () => { apply(command: unknown): unknown };
  };
  t.throws(() => new map.default().apply({ sett: 'a' }), { instanceOf: ElectorateError });
});

test('the source map of the main bundle leads to the line and column of each `new ElectorateError`', (t) => {
  const map = new SourceMap(JSON.parse(readFileSync(new URL('main.js.map', bundle), 'utf8')));
  const call = 'new ElectorateError(';
  for (const [line, code] of text.split('\n').entries()) {
    if (!code.includes(call)) continue;
    const { originalSource, originalLine, originalColumn } = map.findEntry(
      line,
      code.indexOf(call),
    ) as SourceMapping;
    const source = readFileSync(new URL(originalSource, bundle), 'utf8').split('\n');
    t.true(source[originalLine]?.startsWith(call, originalColumn), `${originalSource}:${originalLine + 1}`);
  }
});
