/**
 * Regenerates the tables, console sessions and pictures of the README and docs/: `node dist/tools/write-docs.js [PAGE…]`, for
 * example `README stress`. All sessions and pictures are simulated, so they are the same on every machine.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { format } from 'oxfmt';
import { runExperiment } from '../src/lab/run/experiment.js';
import { measureFigure16 } from '../src/lab/experiments/figure-16.js';
import { explanationReport } from '../src/report/explain.js';
import { renderPictures } from '../src/report/render/pictures.js';
import { reportOf } from '../src/report/report.js';
import { docs, pages, putTable, tables } from './docs.js';
import { withFreshSessions } from './sessions.js';

/** The pictures, by their path in docs/. Each is redrawn together with the page that shows it. */
const pictures: Readonly<Record<string, () => Promise<string>>> = {
  'images/election.svg': async () => {
    const { cells } = await runExperiment('bench', [
      {
        engine: 'simulation',
        linkDelay: { type: 'lognormal', medianMs: 0.5, sigma: 0.4 },
        storeDelay: { type: 'lognormal', medianMs: 0.9, sigma: 0.4 },
        cluster: { seed: 16, electionJitterMs: 20, rules: { rankedSuccessors: false } },
      },
    ]);
    const [cell] = cells;
    const election = cell?.elections.find(
      ({ timeline, rounds, splitVotes }) => timeline !== null && rounds === 3 && splitVotes === 1,
    );
    if (cell === undefined || election === undefined)
      throw new Error('No simulated election matches the title of election.svg');
    const title = 'n1 crashes, two candidates split the vote, and one retries';
    return await lastPicture({ ...explanationReport(cell, election), title });
  },
  'images/designs.svg': async () => {
    const cases = (['standard', 'etcd', 'hashicorp'] as const).flatMap((design) =>
      [150, 180, 300].map((electionTimeoutMs) => ({
        engine: 'simulation' as const,
        contention: 'hog:~80/~1000@all',
        durationMs: 3 * 3_600_000,
        cluster: { design, electionTimeoutMs, seed: 1 },
      })),
    );
    const [tradeOff = ''] = (await renderPictures(reportOf(await runExperiment('bench', cases)))).values();
    return tradeOff;
  },
  'images/figure-16.svg': async () => {
    const ranges = ['150-300', '12-24', '25-50', '50-100', '100-200'];
    return await lastPicture(reportOf(await measureFigure16({ ranges, profiles: ['vanilla'], seed: 16 })));
  },
};

async function lastPicture(report: Parameters<typeof renderPictures>[0]): Promise<string> {
  return [...(await renderPictures(report)).values()].at(-1) ?? '';
}

const names = process.argv.slice(2);
for (const page of pages) {
  const file = fileURLToPath(page);
  const name = basename(file, '.md');
  if (names.length > 0 && !names.includes(name)) continue;
  console.log(name);
  const before = readFileSync(file, 'utf8');
  for (const [picture, draw] of Object.entries(pictures)) {
    if (before.includes(`${picture})`)) writeFileSync(new URL(picture, docs), await draw());
  }
  const filled = Object.entries(tables).reduce((text, [table, rows]) => putTable(text, table, rows), before);
  const style = JSON.parse(readFileSync(new URL('../.oxfmtrc.json', docs), 'utf8'));
  writeFileSync(file, (await format(file, withFreshSessions(filled), style)).code);
}
