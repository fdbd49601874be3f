/**
 * Tries every option with every fault, engine, placement and kind of case. Each combination is honored or
 * refused.
 * `every-option.long.test.ts` checks the effects on real threads and processes.
 */
import test from 'ava';
import { ElectorateError } from '../../../../src/base/errors.js';
import { faultNames, type FaultName } from '../../../../src/lab/model/faults.js';
import type { Cell } from '../../../../src/lab/model/cell.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { refuseIneffectiveOptions } from '../../../../src/lab/run/options/ineffective-options.js';
import { createWorld } from '../../../../src/lab/run/simulation/simulated-world.js';
import { electionJob } from '../../../../src/lab/run/simulation/simulated.js';
import { merged, optionsOf, rows, type Context } from './option-rows.js';

const contexts = (['threads', 'simulation'] as const).flatMap((engine) =>
  (['threads', 'processes'] as const).flatMap((placement) =>
    (['elections', 'writes', 'contention'] as const).flatMap((kind) =>
      [undefined, ...faultNames].map((fault): Context => ({ engine, placement, kind, fault })),
    ),
  ),
);

function isPossible({ engine, placement, kind, fault }: Context): boolean {
  if (engine === 'simulation' && (kind === 'writes' || placement === 'processes')) return false;
  if (kind === 'contention' && fault === 'remove') return false;
  return fault === 'kill' ? placement === 'processes' : fault !== 'start' || kind === 'elections';
}

/** Returns the cell, or the error if it gives a rule that an option breaks. */
function tryCell(options: CellOptions): Cell | ElectorateError {
  try {
    const cell = resolveCell(options);
    refuseIneffectiveOptions([cell]);
    return cell;
  } catch (error) {
    if (error instanceof ElectorateError && /^Expected `[\w.]+` to .{8,}, got /u.test(error.message))
      return error;
    throw error;
  }
}

test('each combination of fault, engine, placement and kind is recorded or refused', (t) => {
  for (const context of contexts) {
    const cell = tryCell(optionsOf(context));
    t.is(cell instanceof Error, !isPossible(context), JSON.stringify(context));
    if (cell instanceof Error) continue;
    const {
      engine,
      placement,
      kind,
      fault = kind === 'elections' || engine === 'simulation' ? 'crash' : null,
    } = context;
    t.like(cell, { engine, fault, cluster: { placement } });
    t.deepEqual([cell.writes !== null, cell.contention !== null], [kind === 'writes', kind === 'contention']);
  }
});

test('each option is honored in every combination, or is refused where its row says so', (t) => {
  const wrong = Object.entries(rows).flatMap(([option, { set, needs, isRefused, isUnused }]) =>
    contexts.filter(isPossible).flatMap((context) => {
      const cell = tryCell(merged(optionsOf(context), needs, set));
      const where = `${option} in ${JSON.stringify(context)}`;
      if (isRefused?.(context) === true || isUnused?.(context) === true)
        return cell instanceof Error ? [] : [`${where} is accepted`];
      if (cell instanceof Error) return [`${where}: ${cell.message}`];
      const without = tryCell(merged(optionsOf(context), needs));
      return JSON.stringify(cell) === JSON.stringify(without) ? [`${where} is dropped`] : [];
    }),
  );
  t.deepEqual(wrong, []);
});

/** Whether the same seeds give another election with the option than without it. */
function changesElections(base: CellOptions, set: CellOptions): boolean {
  const [before, after] = [base, merged(base, set)].map((options) => {
    const simulate = electionJob.prepare({ cell: resolveCell(options), run: 1 });
    // The seed option selects the seeds of the elections.
    return (at: number): string => JSON.stringify(simulate(1000 * (options.cluster?.seed ?? 0) + at, 0));
  });
  return Array.from({ length: 100 }).some((_, at) => before?.(at) !== after?.(at));
}

const simulated = (fault: FaultName): Context => ({
  engine: 'simulation',
  placement: 'threads',
  kind: 'elections',
  fault,
});

test('each option that a simulation accepts changes its elections, or reaches its nodes', (t) => {
  // Lost and late messages make rounds fail, so that the options for retries act too.
  const rough: CellOptions = { linkLoss: 0.15, linkDelay: { type: 'uniform', minMs: 1, maxMs: 12 } };
  // The amounts to measure are no properties of a single election.
  const { elections: _count, durationMs: _length, ...others } = rows;
  for (const [option, { set, needs, isRefused, isUnused, shows }] of Object.entries(others)) {
    if (shows === 'label') continue;
    if (shows === 'world') {
      const { core, mailbox } = createWorld(
        resolveCell(merged({ engine: 'simulation' }, needs, set)),
        1,
        {},
      ).options;
      t.like({ ...core, mailbox }, set.cluster ?? {}, option);
      continue;
    }
    for (const context of (shows === undefined ? faultNames : [shows]).map(simulated)) {
      if (!isPossible(context) || isRefused?.(context) === true || isUnused?.(context) === true) continue;
      // Without loss, a crash takes the simulation's fast path, which must honor the option too.
      const base = merged(
        optionsOf(context),
        shows === undefined ? { linkDelay: rough.linkDelay } : rough,
        needs,
      );
      t.true(changesElections(base, set), `${option} with ${context.fault}`);
    }
  }
});
