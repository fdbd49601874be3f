/** The API reference is complete and matches the sources. `npm run docs:reference` regenerates it. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import * as electorate from '../../src/index.js';
import * as lab from '../../src/lab.js';
import { optionLines } from '../../src/base/options/option-table.js';
import { clusterOptionTable, optionsWhere } from '../../src/base/options/cluster-options.js';
import { engineTable } from '../../src/base/options/engine.js';
import { buildReference } from '../../tools/reference/pages.js';
import { documentedFields, ownRows } from './reference-tables.js';

const { pages, undocumented } = buildReference();
const committed = (name: string): string =>
  readFileSync(new URL(`../../../docs/reference/${name}`, import.meta.url), 'utf8');

test('every public member has a doc comment', (t) => {
  t.deepEqual(undocumented, []);
});

for (const [name, text] of Object.entries(pages)) {
  test(`docs/reference/${name} is what \`npm run docs:reference\` writes`, (t) => {
    t.is(committed(name), text);
  });
}

// The tests below compare the pages with the running code, so they also catch what the generator overlooks.

test('the reference has a section for every exported function and class', (t) => {
  for (const name of Object.keys(electorate)) t.true(committed('api.md').includes(`\n### ${name}\n`), name);
  for (const name of Object.keys(lab)) t.true(committed('lab.md').includes(`\n### ${name}\n`), name);
});

test('the reference has a section for every method of Cluster and Replica', (t) => {
  for (const type of [electorate.Cluster, electorate.Replica]) {
    const names = [type, type.prototype, Object.getPrototypeOf(type.prototype)]
      .filter((holder) => holder !== Object.prototype)
      .flatMap((holder) => Object.getOwnPropertyNames(holder))
      .filter((name) => !['length', 'name', 'prototype', 'constructor'].includes(name));
    for (const name of names) t.true(committed('api.md').includes(`#### \`${type.name}.${name}\``), name);
  }
});

test('the generator has resolved every type', (t) => {
  for (const text of Object.values(pages)) t.notRegex(text, /\| `any` \||ResolvedOptions<\{/u);
});

test('the reference lists every cluster option', (t) => {
  for (const { option } of optionLines(clusterOptionTable))
    t.true(committed('options.md').includes(`| \`${option}?\` |`), option);
});

test('each public method has one signature, and so one heading', (t) => {
  const headings: string[] = pages['api.md']?.match(/^#### `\w+\.\w+`/gmu) ?? [];
  t.true(headings.includes('#### `Cluster.heal`'));
  t.deepEqual(headings, [...new Set(headings)]);
});

test('regression: the reference offers a replica no option that it refuses', (t) => {
  const offered = [...documentedFields('ReplicaOptions').keys()];
  const refused = new Set([...optionsWhere('replica', false), ...Object.keys(engineTable)]);
  // A replica has a `dataDir` of its own.
  t.deepEqual(
    offered.filter((name) => refused.has(name)),
    ['dataDir'],
  );
  for (const name of optionsWhere('replica', true)) t.true(offered.includes(name), name);
});

test('a derived type names the fields that it shares, and links to their rows', (t) => {
  for (const [type, field] of [
    ['ReplicaOptions', 'mailbox.data'],
    ['ResolvedClusterOptions', 'routing'],
    ['StressVariant', 'contentions'],
    ['RecordedElection', 'electedMs'],
    ['LinkPolicyInput', 'loss'],
  ] as const) {
    t.true(documentedFields(type).has(field), type);
    t.false(ownRows(type).has(field), type);
  }
});
