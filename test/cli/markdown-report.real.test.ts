/** A report whose name ends in `.md` is Markdown, wherever it comes from. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { readResult, writeReport } from '../../src/lab.js';
import { renderMarkdown } from '../../src/report/render/markdown.js';
import { temporaryFolder } from '../cluster/support.js';
import { inProcess } from './in-process.js';

test.serial(
  'regression: each command and writeReport write Markdown to NAME.md, and replace only their own',
  async (t) => {
    await using folder = await temporaryFolder();
    const json = join(folder.path, 'a.json');
    const file = join(folder.path, 'a.md');
    const checkFile = async (): Promise<void> => {
      const text = await readFile(file, 'utf8');
      t.regex(text, /^\*\*.+\*\*$/mu);
      t.regex(text, /^\| --- \|/mu);
      t.notRegex(text, /<html|<svg/u);
    };
    const bench = ['bench', '--engine', 'simulation', '--seed', '1', '--elections', '10', '--json', json];
    for (const words of [bench, ['report', json], ['compare', json, json]]) {
      const { code, stdout, stderr } = await inProcess([...words, '--report', file]);
      t.is(code, 0, stderr);
      t.true(stdout.includes(`Markdown report: ${file}`));
      await checkFile();
    }
    await writeFile(file, '');
    await writeReport(await readResult(json), { html: file });
    await checkFile();
    await writeFile(file, '# My notes\n');
    t.is((await inProcess(['report', json, '--report', file])).code, 2);
    t.is(await readFile(file, 'utf8'), '# My notes\n');
  },
);

test('the text of a user stays text in Markdown', (t) => {
  const texts = ['- a', '1. b', '    c', '---', '<b>\r[d](e)'];
  const blocks = texts.map((text) => ({ type: 'sentence', tone: 'plain', text }) as const);
  t.deepEqual(renderMarkdown({ blocks: [...blocks, { type: 'paste', text: '```\n<b>' }] }).split('\n\n'), [
    '\\- a',
    '1\\. b',
    'c',
    '\\---',
    '\\<b\\> \\[d\\](e)',
    '````\n```\n<b>\n````\n',
  ]);
});
