/** Names each place that a new option needs and that does not derive from its entry. */
import test from 'ava';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import { cellOptionTable, type CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { resolveCells } from '../../../../src/lab/run/options/cells.js';
import { createWorld } from '../../../../src/lab/run/simulation/simulated-world.js';
import { clusterOptionTable, optionsWhere } from '../../../../src/base/options/cluster-options.js';
import { coreOptions } from '../../../../src/base/options/core-options.js';
import { optionLines, type OptionTable } from '../../../../src/base/options/option-table.js';
import { unfolded } from '../../../../src/report/blocks.js';
import { conditions } from '../../../../src/report/setup/conditions.js';
import { cellOf, electionOf, resultOf } from '../../../report/fixture.js';
import { contextOptions, merged, optionsOf, rows, type Context } from './option-rows.js';

const rowsFile = 'test/lab/run/options/option-rows.ts';
const namesIn = (table: OptionTable): string[] =>
  optionLines(table).flatMap(({ option, spec }) =>
    spec.type === 'group' || option === 'cluster' ? [] : [option],
  );
const clusterRows = Object.entries(rows).filter(([option]) => namesIn(clusterOptionTable).includes(option));
const entryOf = (option: string): string => option.replace(/\..*/u, '');
const simulated: Context = { engine: 'simulation', placement: 'threads', kind: 'elections', fault: 'crash' };

test('every option of a case or a cluster has a row', (t) => {
  const names = [...namesIn(cellOptionTable), ...namesIn(clusterOptionTable)];
  const known = [...Object.keys(rows), ...contextOptions];
  for (const name of names) t.true(known.includes(name), `Add a row for \`${name}\` to ${rowsFile}`);
  for (const name of known) t.true(names.includes(name), `Remove the row of \`${name}\` from ${rowsFile}`);
});

test('a simulated case refuses the cluster options whose rows say so', (t) => {
  for (const [option, { set, needs, isRefused, isUnused }] of clusterRows) {
    const resolve = (): unknown => resolveCells([merged(optionsOf(simulated), needs, set)]);
    const message = `\`applies.simulatedCase\` of \`${option}\` contradicts its row in ${rowsFile}`;
    if (isRefused?.(simulated) === true || isUnused?.(simulated) === true)
      t.throws(resolve, { code: 'invalidOption' }, message);
    else t.notThrows(resolve, message);
  }
});

function worldOf(options: CellOptions): object {
  const cell = resolveCell(merged(optionsOf(simulated), options));
  const world = createWorld(cell, cell.cluster.seed, {}).options;
  // The world gets the options of the whole cluster as `core`, but reads only those of the core.
  return { ...world, core: coreOptions(world.core) };
}

test('each cluster option that applies to a simulated case reaches its world', (t) => {
  for (const [option, { set, needs, shows }] of clusterRows) {
    if (shows === 'label' || !optionsWhere('simulatedCase', true).includes(entryOf(option))) continue;
    t.not(
      JSON.stringify(worldOf(merged(needs, set))),
      JSON.stringify(worldOf(merged(needs))),
      `Pass \`${option}\` to the world in src/lab/run/simulation/simulated-world.ts, or correct its \`applies.simulatedCase\``,
    );
  }
});

/** A report shows these only among all of its options. The setup line counts the nodes, but does not name them. */
const notInSetupLine = new Set([
  'nodes',
  'stateMachine',
  'stateMachineTimeoutMs',
  'niceness',
  'maxValueBytes',
  'restart',
]);

function setupOf(options: CellOptions): string {
  const cell = cellOf(merged({ cluster: { seed: 1 } }, options), [electionOf(140)]);
  return unfolded(conditions(resultOf('bench', [cell])))
    .map((block) => ('text' in block ? block.text : ''))
    .join(' ');
}

test('the setup line of a report shows each cluster option that can explain its figures', (t) => {
  for (const [option, { set, needs }] of clusterRows) {
    const entry = entryOf(option);
    if (notInSetupLine.has(entry) || clusterOptionTable[entry]?.comparison !== undefined) continue;
    t.not(
      setupOf(merged(needs, set)),
      setupOf(merged(needs)),
      `Give the entry of \`${option}\` in src/base/options a \`setupText\`, or \`comparison: 'unlisted'\``,
    );
  }
});
