/**
 * Tests option tables in general. The cluster's options and their constraints are tested in cluster-options.test.ts.
 */
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { optionLines, resolveOptions } from '../../../src/base/options/option-table.js';

const table = {
  heartbeatMs: { type: 'number', min: 1, default: 30, about: 'between two heartbeats' },
  patience: { type: 'number', above: 0, max: 9, or: 'adaptive', default: null, about: 'or a word' },
  nodes: { type: 'count', min: 1, max: 9, default: 5, about: 'voters' },
  store: { type: 'choice', of: ['disk', 'memory'], default: 'disk', about: 'where entries are kept' },
  kinds: { type: 'list', of: ['crash', 'hang'], default: ['crash'], about: 'faults' },
  label: { type: 'text', about: 'without a default' },
  restart: {
    type: 'group',
    canBeOff: true,
    about: 'restarts',
    of: {
      backoffMs: { type: 'number', min: 0, default: 50, flag: '--backoff <ms>', about: 'the first wait' },
    },
  },
} as const;

function messageOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof ElectorateError && error.code === 'invalidOption') return error.message;
    throw error;
  }
  return 'no error';
}

test('omitted options take their defaults, and those without a default stay absent', (t) => {
  const options = resolveOptions(table, { nodes: undefined, patience: null });
  t.deepEqual(options, {
    heartbeatMs: 30,
    patience: null,
    nodes: 5,
    store: 'disk',
    kinds: ['crash'],
    restart: { backoffMs: 50 },
  });
  t.is(resolveOptions(table, { restart: false }).restart, null);
  t.is(resolveOptions(table, { patience: 'adaptive' }).patience, 'adaptive');
});

for (const [given, message] of [
  [{ heartbeat: 10 }, 'There is no option `heartbeat` (did you mean `heartbeatMs`?)'],
  [{ Nodes: 3 }, 'There is no option `Nodes` (did you mean `nodes`?)'],
  [{ colour: 1 }, 'There is no option `colour`'],
  [{ toString: 1 }, 'There is no option `toString`'],
  [{ restart: { backoff: 1 } }, 'There is no option `restart.backoff` (did you mean `backoffMs`?)'],
  [{ restart: true }, 'Expected `restart` to be an object, got true'],
  [{ heartbeatMs: 0.5 }, 'Expected `heartbeatMs` to be from 1 to 2147483647, got 0.5'],
  [{ heartbeatMs: null }, 'Expected `heartbeatMs` to be a finite number, got null'],
  [{ patience: 10 }, 'Expected `patience` to be greater than 0 and at most 9, got 10'],
  [{ patience: 'long' }, "Expected `patience` to be a number of milliseconds or 'adaptive', got 'long'"],
  [{ nodes: 2.5 }, 'Expected `nodes` to be a whole number from 1 to 9, got 2.5'],
  [{ store: 'tape' }, "Expected `store` to be one of 'disk', 'memory', got 'tape'"],
  [{ label: '' }, "Expected `label` to be a non-empty string, got ''"],
  [
    { kinds: ['crash', 'hand'] },
    "Expected `kinds` to contain only 'crash', 'hang' (not 'hand'), got [ 'crash', 'hand' ]",
  ],
] as const) {
  test(`refused: ${JSON.stringify(given)}`, (t) => {
    t.is(
      messageOf(() => resolveOptions(table, given)),
      message,
    );
  });
}

test('a table describes its options and defaults, and lists the members of a group after the group', (t) => {
  const lines = optionLines(table).map(({ option, defaultText: usual }) => `${option}: ${usual}`);
  t.deepEqual(lines, [
    'heartbeatMs: 30',
    'patience: none',
    'nodes: 5',
    'store: disk',
    'kinds: crash',
    'label: none',
    'restart: ',
    'restart.backoffMs: 50',
  ]);
});
