/** What the subtitle of a chart says of the replay of a file. */
import test from 'ava';
import { stress } from '../../src/lab/experiments/stress.js';
import { renderSheet } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { pauseFile } from '../lab/pause-file/pause-files.js';

test('regression: the replay of a whole file is no run of 0 s', async (t) => {
  const contentions = [`stop:${pauseFile(t, '1s,300ms\n3s,300ms\n')}@current-leader`];
  const result = await stress({ engine: 'simulation', contentions, cluster: { nodes: 3, seed: 1 } });
  const text = (await renderSheet(reportOf(result))).replaceAll(/(?:<[^>]*>|\s)+/gu, ' ');
  t.regex(text, /No injected fault; [\d.]+ s\b[^;]* without a fault/u);
  t.notRegex(text, /run of 0 s/u);
});
