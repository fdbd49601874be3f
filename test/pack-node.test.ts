import { readdirSync, readFileSync } from 'node:fs';
import test from 'ava';

const folder = new URL('../workers/', import.meta.url);
const parts = readdirSync(folder).filter((file) => /^raft-node\..+\.js$/u.test(file));

test('the thread of a node imports only its own parts and Node.js', (t) => {
  const text = ['raft-node.js', ...parts]
    .map((file) => readFileSync(new URL(file, folder), 'utf8'))
    .join('\n');
  for (const [, from = ''] of text.matchAll(/^(?:import|\}).* from ["'](.*)["'];$/gmu))
    t.regex(from, /^(?:node:|\.\/raft-node\.)/u);
});

test('every part of the thread loads, also those that few nodes need', async (t) => {
  for (const file of parts) await t.notThrowsAsync(import(new URL(file, folder).href), file);
});
