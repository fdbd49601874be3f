/**
 * Checks election latency against Figure 16 of the Raft paper. `--threads` uses real threads and takes half
 * an hour.
 */
import { isWon } from '../src/lab/result/election.js';
import { measureFigure16 } from '../src/lab/experiments/figure-16.js';
import { raftFigure16 } from '../src/lab/result/published.js';
import { kolmogorovSmirnov, summarize } from '../src/lab/result/statistics.js';
import { figure16 } from '../src/simulation/figure-16.js';
import { checkTarget, printHeader, isSmoke, size, printReport } from './support/harness.js';

const engine = process.argv.includes('--threads') ? 'threads' : 'simulation';
printHeader(`Figure 16 of the Raft paper, ${engine}: ms from the crash to the next leader`);
const startMs = performance.now();
const all = await measureFigure16({ engine, seed: 1, elections: isSmoke ? 10 : undefined });
printReport(all);
if (engine === 'simulation') {
  checkTarget('run time for ten ranges and two profiles', (performance.now() - startMs) / 1000, '≤', 5, 's');
}

const ranges = figure16.filter(({ departure }) => departure === null).map(({ range }) => range);
const profiles = ['vanilla'] as const;
// With the paper's 1,000 elections per range, the mean has an error of 3 %. Checking a 5 % tolerance needs a
// larger sample.
const { cells } =
  engine === 'threads'
    ? all
    : await measureFigure16({ ranges, profiles, seed: 1, elections: size(20_000, 10) });
for (const range of ranges) {
  const measured = cells.find(({ cell }) => cell.name === `${range} vanilla`);
  const times = (measured?.elections ?? []).filter(isWon).map(({ firstElectedMs }) => firstElectedMs);
  const paper = raftFigure16().get(range) ?? [];
  const distance = Math.abs(summarize(times).mean / summarize(paper).mean - 1);
  checkTarget(`${range}, deviation of the mean from the paper`, 100 * distance, '≤', 5, '%');
  checkTarget(`${range}, Kolmogorov–Smirnov distance`, kolmogorovSmirnov(times, paper), '≤', 0.1, '');
}
