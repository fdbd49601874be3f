import { existsSync, readFileSync } from 'node:fs';
import test from 'ava';
import { bundledThreads } from '../tools/pack-threads.js';

const folder = new URL('../workers/bundled/', import.meta.url);
const textOf = (name: string): string => readFileSync(new URL(`${name}.js`, folder), 'utf8');

test('a bundled thread requires only Node.js and libraries, and imports only the certificate generator', (t) => {
  for (const text of bundledThreads.map(textOf)) {
    for (const [, from = ''] of text.matchAll(/\brequire\("(.*?)"\)/gu))
      t.regex(from, /^(?:node:|ws$|classic-level$|\.\/prom-client\.js$)/u);
    t.notRegex(text, /\bimport\("(?!node:|.*\/certificates\.js")/u);
  }
});

test('a deployment file tracer finds the files that the bundled threads start', (t) => {
  const paths = bundledThreads.flatMap((name) =>
    [...textOf(name).matchAll(/__dirname \+ "\/(.*?)"/gu)].map(([, path = '']) => path),
  );
  t.true(paths.includes('state-machine.js'));
  for (const path of paths) t.true(existsSync(new URL(path, folder)), path);
});

test('the bundle of a node needs nothing that the code cache does not provide', (t) => {
  t.notRegex(textOf('raft-node'), /\bimport\(|\b__filename\b|\bmodule\.exports\b/u);
});
