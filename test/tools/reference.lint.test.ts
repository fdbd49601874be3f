/** The generated reference is complete, says nothing twice and matches the sources. `npm run docs:reference` writes it. */
import { existsSync, readFileSync } from 'node:fs';
import test from 'ava';
import * as electorate from '../../src/index.js';
import * as lab from '../../src/lab.js';
import { optionLines } from '../../src/base/options/option-table.js';
import { clusterOptionTable, optionsWhere } from '../../src/base/options/cluster-options.js';
import { engineTable } from '../../src/base/options/engine.js';
import { loadProgram } from '../../src/cli/program.js';
import ReplicatedMap from '../../src/runtime/machine/map.js';
import { eventTypes } from '../../src/runtime/supervision/event-classes.js';
import { anchorOf } from '../../tools/reference/markdown.js';
import { buildReference } from '../../tools/reference/pages.js';
import { committed, documentedFields, entriesOf, ownRows, sectionOf } from './reference-tables.js';

const root = new URL('../../../', import.meta.url);
const { pages, items, undocumented } = await buildReference();
const program = await loadProgram(() => true);

test('every public member has a doc comment', (t) => {
  t.deepEqual(undocumented, []);
});

for (const [name, text] of Object.entries(pages)) {
  test(`docs/reference/${name} is what \`npm run docs:reference\` writes`, (t) => {
    t.is(committed(name), text);
  });

  test(`${name} has no unresolved type and no heading twice, and its links lead somewhere`, (t) => {
    t.notRegex(text, /\(`any`\)|ResolvedOptions<|OptionsOf</u);
    t.deepEqual(repeated(headingsOf(name).map(anchorOf)), []);
    for (const [link, file = '', anchor] of text.matchAll(/\]\(([^)#]*)(?:#([^)]*))?\)/gu)) {
      t.true(existsSync(new URL(`docs/reference/${file}`, root)), link);
      if (anchor !== undefined)
        t.true(
          headingsOf(file || name).some((each) => anchorOf(each) === anchor),
          link,
        );
    }
  });
}

// The tests below compare the pages with the running code, so they also catch what the generator overlooks.

test('every exported function and class has a section, and so has every method', (t) => {
  const expected = [...Object.keys(electorate), ...Object.keys(lab)];
  for (const type of [electorate.Cluster, electorate.Replica, ReplicatedMap]) {
    const names = [type, type.prototype, Object.getPrototypeOf(type.prototype)]
      .filter((holder) => holder !== Object.prototype)
      .flatMap((holder) => Object.getOwnPropertyNames(holder))
      .filter((name) => !['length', 'name', 'prototype', 'constructor'].includes(name));
    expected.push(...names.map((name) => `${type.name}.${name}`));
  }
  const headings = headingsOf('api.md');
  for (const name of expected) t.true(headings.includes(name), name);
});

test('every event stands once for each source that emits it', (t) => {
  const [ofNode = [], ofSupervisor = []] = ['Events of a node', 'Events of the supervisor'].map((heading) => {
    const [events = ''] = sectionOf('api.md', heading).split('The fields that every');
    return entriesOf(events).map(([name]) => name);
  });
  t.deepEqual([...repeated(ofNode), ...repeated(ofSupervisor)], []);
  t.deepEqual([...new Set([...ofNode, ...ofSupervisor])].toSorted(), eventTypes);
});

test('every error code stands once', (t) => {
  const source = readFileSync(new URL('src/base/errors.ts', root), 'utf8');
  const listed = entriesOf(sectionOf('api.md', 'Error codes')).map(([name]) => name);
  t.deepEqual(listed, source.match(/(?<=^ {2}\| ')\w+/gmu));
});

test('every option of every type of options is described, and no description stands twice', (t) => {
  for (const { option } of optionLines(clusterOptionTable))
    t.true(ownRows('ClusterOptions').has(option), option);
  const types = items.filter(({ name }) => /^(?!Resolved)\w+Options$/u.test(name));
  t.true(types.length > 15);
  for (const { name, fields } of types) {
    const described = documentedFields(name);
    for (const { path } of fields) t.true(described.has(path), `${name}.${path}`);
  }
  t.deepEqual(repeated(entriesOf(committed('options.md')).map((entry) => entry.join(''))), []);
});

for (const command of program.commands)
  test(`electorate ${command.name()} names each of its flags once, and each is described`, (t) => {
    const flags = command.options.filter(({ hidden, long }) => !hidden && long !== '--help-all');
    const section = sectionOf('options.md', `electorate ${command.name()}`);
    const own = entriesOf(section).map(([usage]) => usage);
    const named = /^(?:Further f|F)lags: .*/mu.exec(section)?.[0].match(/--[\w-]+/gu) ?? [];
    t.deepEqual(
      [...own.map((usage) => usage.split(' ')[0]), ...named].toSorted(),
      flags.map(({ long }) => long).toSorted(),
    );
    const shared = entriesOf(sectionOf('options.md', 'Flags of several commands')).map(([usage]) => usage);
    const types = /^Its options are those of .*/mu.exec(section)?.[0].match(/(?<=\[)\w+/gu) ?? [];
    const options = types.flatMap((type) => [...documentedFields(type).values()]).join('\n');
    for (const { flags: usage } of flags) {
      const isDescribed = [...own, ...shared].includes(usage) || options.includes(`**Flag:** \`${usage}\``);
      t.true(isDescribed, usage);
    }
  });

test('the result format describes every field of a simulated benchmark', async (t) => {
  const result = await lab.runExperiment('bench', [{ engine: 'simulation', elections: 3, clients: 1 }]);
  const [cell] = result.cells;
  const [election] = cell?.elections ?? [];
  for (const [type, value] of Object.entries({
    Result: result,
    Machine: result.machine,
    CellResult: cell,
    Cell: cell?.cell,
    CellSummary: cell?.summary,
    Summary: cell?.summary.electedMs,
    Election: election,
    Phases: election?.phases,
    Timeline: election?.timeline,
  })) {
    const described = new Map(entriesOf(sectionOf('result-format.md', type)));
    for (const name of Object.keys(value as object)) t.true(described.has(name), `${type}.${name}`);
  }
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

function headingsOf(page: string): string[] {
  return committed(page).match(/(?<=^##+ ).*/gmu) ?? [];
}

function repeated(names: readonly string[]): string[] {
  return names.filter((name, index) => names.indexOf(name) !== index);
}
