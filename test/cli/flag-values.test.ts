/** Tests the parsing of flag values. */
import test from 'ava';
import { parseFlagValue } from '../../src/cli/flag-values.js';
import type { OptionSpec } from '../../src/base/options/option-table.js';

const specs = {
  '--duration <ms>': { type: 'number', min: 0, about: '' },
  '--election-timeout <ms>': { type: 'number', min: 1, or: 'adaptive', about: '' },
  '--for <seconds>': { type: 'number', above: 0, about: '' },
  '--max-regression <percent>': { type: 'number', min: 0, about: '' },
  '--speed <factor>': { type: 'number', above: 0, about: '' },
  '--elections <count>': { type: 'count', min: 1, about: '' },
  '--link-delay <delay>': { type: 'custom', default: null, about: '' },
  '--exit-notice <on|off>': { type: 'switch', about: '' },
  '--fault <kind>': { type: 'choice', of: ['crash', 'cut-in'], about: '' },
  '--profiles <list>': { type: 'list', of: ['vanilla', 'standard'], about: '' },
  '--ranges <list>': { type: 'list', about: '' },
  '--out <folder>': { type: 'path', about: '' },
} as const satisfies Readonly<Record<string, OptionSpec>>;

const understood: readonly (readonly [flag: keyof typeof specs, text: string, value: unknown])[] = [
  ['--duration <ms>', '150', 150],
  ['--duration <ms>', '150ms', 150],
  ['--duration <ms>', '1.5 s', 1500],
  ['--duration <ms>', '10S', 10_000],
  ['--duration <ms>', '2min', 120_000],
  ['--duration <ms>', '1e3', 1000],
  ['--duration <ms>', '.5', 0.5],
  ['--duration <ms>', '−1', -1],
  ['--election-timeout <ms>', 'Adaptive', 'adaptive'],
  ['--for <seconds>', '2m', 120],
  ['--for <seconds>', '500ms', 0.5],
  ['--max-regression <percent>', '5%', 5],
  ['--speed <factor>', '0.05x', 0.05],
  ['--elections <count>', '1e3', 1000],
  ['--link-delay <delay>', '5ms', 5],
  ['--link-delay <delay>', 'uniform:30:40', 'uniform:30:40'],
  ['--exit-notice <on|off>', 'true', true],
  ['--exit-notice <on|off>', 'No', false],
  ['--fault <kind>', 'Crash', 'crash'],
  ['--fault <kind>', 'cut‑in', 'cut-in'],
  ['--fault <kind>', 'fire', 'fire'],
  ['--profiles <list>', 'Vanilla, standard', ['vanilla', 'standard']],
  ['--ranges <list>', '150–300,12–24', ['150-300', '12-24']],
  ['--out <folder>', 'Mine – 7', 'Mine – 7'],
];
for (const [flag, text, value] of understood) {
  test(`${flag.replace(/<.*/u, text)} is understood`, (t) => {
    t.deepEqual(parseFlagValue(flag, specs[flag], text), value);
  });
}

const refused: readonly (readonly [flag: keyof typeof specs, text: string, rule: string])[] = [
  ['--duration <ms>', '5 parsecs', 'to be a number with an optional unit (ms, s, m, min, h, d)'],
  ['--duration <ms>', '', 'to be a number with an optional unit (ms, s, m, min, h, d)'],
  ['--duration <ms>', '0,15', 'to be a number without a comma'],
  ['--elections <count>', '0x10', 'to be a number'],
  ['--elections <count>', '5ms', 'to be a number'],
  ['--elections <count>', '1_000', 'to be a number'],
  ['--elections <count>', 'Infinity', 'to be a number'],
  ['--exit-notice <on|off>', 'perhaps', 'to be on or off'],
];
for (const [flag, text, rule] of refused) {
  test(`${flag.replace(/<.*/u, text)} is refused`, (t) => {
    t.throws(() => parseFlagValue(flag, specs[flag], text), {
      message: `Expected \`${flag}\` ${rule}, got '${text}'`,
    });
  });
}
