/** A control code in a user's text never reaches the terminal. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { renderText } from '../../src/report/render/text.js';
import { say, type Block } from '../../src/report/blocks.js';
import { temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';
import { inProcess } from './in-process.js';

const evil = 'a\u001B[31m\u009Bb';
const controls = /[^\P{Cc}\n]/u;

const blocks: readonly Block[] = [
  say(evil),
  { type: 'heading', text: evil },
  { type: 'table', caption: evil, head: [evil], rows: [[evil]], note: evil },
  { type: 'facts', facts: [[evil, evil]] },
  { type: 'paste', text: evil },
];

for (const block of blocks)
  test(`a block of the type ${block.type} shows control codes as symbols`, (t) => {
    for (const render of [renderText, renderMarkdown]) {
      const text = render({ blocks: [block, say('Markdown omits a heading with nothing below it.')] });
      t.notRegex(text, controls);
      t.regex(text, /␛/u);
    }
  });

const stress = 'stress --engine simulation --seed 1 --nodes 3 --duration 10s';
const bench = 'bench --engine simulation --seed 1 --nodes 3 --elections 2';
// Windows allows no control code in the name of a file.
const withFiles = testRequiring('posix').serial;

for (const commands of [
  [`${stress} --contention stop:EVIL/pauses.csv@all`],
  [`${stress} --contention stop:EVIL/missing.csv@all`],
  [`${stress} --contention stop:EVIL/pauses.csv@all --election-timeout 150,300`],
  ['stress --contention stop:EVIL/pauses.csv@all'],
  ['bench --writes --contention stop:EVIL/pauses.csv@all'],
  [
    `${bench} --json EVIL/a.json --csv EVIL/a.csv --report EVIL/a.md`,
    'report EVIL/a.json --csv EVIL/b.csv',
    'compare EVIL/a.json EVIL/a.json --report EVIL/b.md',
  ],
  ['report EVIL/missing.json'],
  ['replay EVIL/pauses.csv'],
  ['certificates n1 --out EVIL/tls'],
  ['bench --EVIL'],
  ['EVIL'],
])
  withFiles(`regression: \`${commands.join('; ')}\` prints no control code`, async (t) => {
    await using folder = await temporaryFolder();
    const path = join(folder.path, evil);
    mkdirSync(path);
    writeFileSync(join(path, 'pauses.csv'), 'start_s,duration_ms\n1,200\n5,40\n9,300\n');
    for (const command of commands) {
      const args = command.split(' ').map((word) => word.replace('EVIL', path));
      const { stdout, stderr } = await inProcess(args, { env: { FORCE_COLOR: '0' } });
      t.notRegex(stdout + stderr, controls);
      t.regex(stdout + stderr, /␛|\\u001b|\\x1B/u);
    }
  });
