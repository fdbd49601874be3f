import { readdirSync, readFileSync } from 'node:fs';
import test from 'ava';

const folder = new URL('../workers/', import.meta.url);
const parts = readdirSync(folder).filter((file) => /^raft-node\..+\.js$/u.test(file));
const text = ['raft-node.js', ...parts].map((file) => readFileSync(new URL(file, folder), 'utf8')).join('\n');

test('the thread of a node imports only its own parts, Node.js and LevelDB', (t) => {
  for (const [, from = ''] of text.matchAll(/^(?:import|\}).* from ["'](.*)["'];$/gmu))
    t.regex(from, /^(?:node:|\.\/raft-node\.|classic-level$)/u);
});

test('a tool that traces the files of a deployment can see LevelDB and the thread of a state machine', (t) => {
  t.regex(text, /^import .* from "classic-level";$/mu);
  t.deepEqual(text.match(/new URL\(.*?import\.meta\.url\)/gu), [
    'new URL("./state-machine.js", import.meta.url)',
  ]);
});

test('every part of the thread loads, also those that few nodes need', async (t) => {
  for (const file of parts) await t.notThrowsAsync(import(new URL(file, folder).href), file);
});
