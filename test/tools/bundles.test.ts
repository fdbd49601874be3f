/** Tests the classes that the bundles of `tools/bundle.ts` export. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import test from 'ava';
import { FailureError } from '../../src/base/failure.js';
import * as electorate from '../../src/index.js';

const require = createRequire(import.meta.url);
const main = require('electorate') as typeof electorate;
const commonJs = require('../../src/index.cjs') as typeof electorate;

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

test('regression: a stack trace through the main bundle names the line of the TypeScript source', async (t) => {
  const { stack = '' } = await t.throwsAsync(main.Cluster.start({ nodes: 0 }));
  // AVA runs this process with source maps.
  const [, file = '', line] = /^ +at .*?\((.*\.ts):(\d+):\d+\)$/mu.exec(stack) ?? [];
  t.regex(readFileSync(file, 'utf8').split('\n')[Number(line) - 1] ?? '', /new ElectorateError\(/u);
});

for (const name of Object.keys(electorate) as (keyof typeof electorate)[]) {
  test(`regression: the package and the modules that the lab imports have the same ${name}`, (t) => {
    t.is(main[name], Reflect.get(electorate, name));
  });

  test(`\`instanceof\` recognizes the ${name} that Jest's \`require\` loads`, (t) => {
    t.true(Object.create(commonJs[name].prototype) instanceof main[name]);
    t.true(Object.create(main[name].prototype) instanceof commonJs[name]);
    t.false({} instanceof main[name]);
  });
}
