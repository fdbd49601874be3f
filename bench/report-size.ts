/** Measures the render time and file size of an HTML report with 10,000 elections. */
import { runExperiment } from '../src/lab/run/experiment.js';
import { renderPage } from '../src/report/page.js';
import { reportOf } from '../src/report/report.js';
import { checkTarget, printHeader, size } from './support/harness.js';

printHeader('HTML report of simulated elections: T = R = 150, h = 30, median message delay 0.5 ms');
const elections = size(10_000, 200);
const linkDelay = { type: 'lognormal', medianMs: 0.5, sigma: 1 } as const;
const cell = { engine: 'simulation', elections, linkDelay, cluster: { seed: 1 } } as const;
const result = await runExperiment('bench', [cell]);
const before = performance.now();
const page = await renderPage(reportOf(result));
const seconds = (performance.now() - before) / 1000;
console.log(`${elections} elections`);
checkTarget('render time', seconds, '≤', 2, 's');
checkTarget('file size', Buffer.byteLength(page) / 1e6, '≤', 3, 'MB');
