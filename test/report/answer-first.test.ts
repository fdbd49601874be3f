/** Tests that the answer of a report precedes its warnings. */
import test from 'ava';
import { renderPage } from '../../src/report/render/page.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { kinds, resultWith } from '../lab/verdict/kinds.js';

for (const [kind, measured] of Object.entries(kinds))
  test(`the text and the page of the kind ${kind} give the answer before a warning about the machine`, async (t) => {
    const result = resultWith(measured);
    const report = reportOf({ ...result, machine: { ...result.machine, stolen: 0.3 } });
    t.like(report.blocks[0], { tone: 'answer' });
    t.regex(renderText(report), /\nThe hypervisor withheld/u);
    t.regex(await renderPage(report), /<h1>.*<p class="warning">The hypervisor withheld/su);
  });
