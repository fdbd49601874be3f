import test from 'ava';
import { say, type Block } from '../../../src/report/blocks.js';
import { judgement } from '../../../src/report/findings/judgement.js';
import { renderText } from '../../../src/report/render/text.js';

const lines = (blocks: readonly Block[], columns?: number): string[] =>
  renderText({ blocks }, columns === undefined ? {} : { columns }).split('\n');

function letters(text: string): string {
  return [...text.replaceAll(/[\s─]/gu, '')].toSorted().join('');
}

const table: Block = {
  type: 'table',
  head: ['Under', 'needless elections', 'what happened'],
  rows: [
    [
      'quota:50/100+burners:2@nice5',
      '12',
      'n1 was ready to run and got no processor for 148 ms of 155 ms of silence.',
    ],
    ['none', '3', ''],
  ],
};

test('no line is wider than the terminal, and tables lose no content to fit', (t) => {
  for (const columns of [32, 40, 80, 200]) {
    const shown = lines(
      [table, say('A sentence that is longer than a narrow terminal, which breaks it between its words.')],
      columns,
    );
    t.true(
      shown.every((line) => line.length <= columns),
      shown.join('\n'),
    );
    t.is(
      letters(shown.slice(0, shown.indexOf('')).join('')),
      letters([...table.head, ...table.rows.flat()].join('')),
    );
  }
});

test('80 columns by default; a figure stays with its unit', (t) => {
  const [first = ''] = lines([say(`${'word '.repeat(15)}150 ms`)]);
  t.false(first.endsWith('150'));
  const long = { blocks: [say('word '.repeat(40))] };
  t.true(lines(long.blocks).every((line) => line.length <= 80));
  t.is(renderText(long, { columns: 0 }), renderText(long), 'a terminal that does not know says 0');
});

test('numbers are right-aligned and text is left-aligned', (t) => {
  const [, , first = '', second = ''] = lines([{ type: 'table', head: ['', 'ms', 'why'], rows: [['a', '100', 'x'], ['b', '1.5', 'long']] }]); // prettier-ignore
  t.deepEqual([first, second], ['a  100  x', 'b  1.5  long']);
});

test('colours appear only on request, and HTML-only blocks are omitted', (t) => {
  const blocks = [judgement('Beware.', 'warning'), { ...say('Only on a page.'), pageOnly: true }];
  t.is(renderText({ blocks }), 'Beware.');
  t.is(renderText({ blocks }, { colour: true }), '\u001B[33mBeware.\u001B[39m');
});

test('a curve climbs from the lower left to the upper right', (t) => {
  const chart = {
    type: 'lines' as const,
    title: 'Over',
    note: '',
    x: 'ms',
    y: '%',
    lines: [{ label: 'measured', series: 0, origin: 'measured' as const, points: [1, 2, 3, 4].map((ms) => [ms, 25 * ms] as const) }], // prettier-ignore
  };
  const plot = lines([chart], 60).filter((line) => line.includes('│'));
  const starts = plot.map((line) => line.indexOf('●')).filter((at) => at !== -1);
  t.is(starts.length, plot.length);
  t.deepEqual(
    starts,
    starts.toSorted((a, b) => b - a),
  );
});

test('regression: a table never cuts a name inside a word', (t) => {
  const label = 'quota:10@leader+burners:1@follower, election timeout 15000 ms';
  const head = ['Case', 'elections', 'acknowledged', 'leaderless', 'throttled'];
  const named: Block = { type: 'table', head, rows: [[label, '1', '2', '3', '4']] };
  for (let columns = 34; columns <= 80; columns += 1) {
    const shown = lines([named], columns);
    const words = [...label.split(/\W+/u), ...head];
    t.deepEqual(
      words.filter((word) => !shown.join(' ').includes(word)),
      [],
    );
    t.true(shown.every(({ length }) => length <= columns));
  }
});
