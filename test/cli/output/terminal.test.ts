import { PassThrough } from 'node:stream';
import test from 'ava';
import { repeatHeadline } from '../../../src/cli/output/terminal.js';
import { say, type Report } from '../../../src/report/blocks.js';
import { judgement } from '../../../src/report/findings/judgement.js';

/** Returns what is repeated after a report of this many lines on a screen of ten lines. */
function repeated(lines: number, screen: object = { isTTY: true }): string {
  const text = Array.from({ length: lines }, () => 'line').join('\n');
  const blocks = [judgement('The machine was busy.', 'warning'), say('The answer.', 'answer'), { type: 'paste', text }] as const; // prettier-ignore
  const stream = Object.assign(new PassThrough(), { rows: 10, columns: 80 }, screen);
  repeatHeadline({ title: '', cells: [], blocks } satisfies Report, stream as unknown as NodeJS.WriteStream);
  return String(stream.read() ?? '');
}

test('the summary is repeated at the end of a report only if it has scrolled off the screen', (t) => {
  t.true(repeated(50).includes('The answer.'));
  t.is(repeated(2), '');
  t.is(repeated(50, { isTTY: false }), '');
});
