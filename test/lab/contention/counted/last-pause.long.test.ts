/** Ends whole stress runs in, with and just before a pause of each kind. */
import { fileURLToPath } from 'node:url';
import ava, { type ExecutionContext } from 'ava';
import { readResult } from '../../../../src/lab.js';
import { whyUnavailable } from '../../../../src/lab/contention/availability.js';
import { testRequiring } from '../../../support/requirements.js';
import { needing, runnerOf } from '../../systems/run-command.js';

const test = testRequiring('/proc').serial;
const sharedLoads = ['stop:900/1400', 'freeze:900/1400', 'realtime:800/3000'];
const refusals = await Promise.all(sharedLoads.map((load) => whyUnavailable(load)));

async function measure(t: ExecutionContext, line: string) {
  const { output, json } = await runnerOf('stress')(t, `--seed 1 --runs 1 --contention ${line}`);
  const measured = (await readResult(json)).cells.at(-1);
  const run = measured?.runs[0];
  if (run?.exerted !== true) throw new Error(output);
  return { ...run, lost: run.system?.interruptions?.count ?? measured?.summary.falseElections };
}

for (const kind of ['hog', 'stop'])
  for (const end of ['1500', '800 --clients 0'])
    test(`regression: the gap of the only ${kind} counts with --duration ${end}`, async (t) => {
      const line = `${kind}:850/1500@current-leader --election-timeout 1300 --heartbeat 50 --duration ${end}`;
      const { heartbeatGaps, series, lost } = await measure(t, line);
      t.is(lost, 0);
      t.true((heartbeatGaps?.max ?? 0) > 0.5, `${heartbeatGaps?.max}`);
      t.true((series?.gapMs.at(-1) ?? 0) > 650);
    });

for (const [line, program] of [
  ['hog:1500/2000@current-leader'],
  ['hog:1500/2000@current-leader --recovery'],
  ['stop:1500/2000@current-leader'],
  ['disk:5000/5500@current-leader'],
  ['stop:1500/2000@current-leader --system electorate'],
  ['stop:1500/2000@current-leader --system etcd', 'etcd'],
] as const)
  needing(program ?? process.execPath)(
    `regression: the election and the wait after the run count under ${line}`,
    async (t) => {
      const { lost, clients, withoutLeaderMs, system } = await measure(
        t,
        `${line} --election-timeout 400 --duration 700`,
      );
      t.is(lost, 1);
      t.true((clients?.longestWaitMs ?? 0) > 300);
      t.true(system !== undefined || withoutLeaderMs > 280, `${withoutLeaderMs}`);
    },
  );

for (const [at, load] of sharedLoads.entries())
  (refusals[at] === null ? test : ava.skip)(
    `regression: a gap that ends after the last ${load} counts`,
    async (t: ExecutionContext) => {
      const { heartbeatGaps } = await measure(
        t,
        `${load} --design vanilla --election-timeout 300 --duration 700`,
      );
      t.true((heartbeatGaps?.max ?? 0) > 1, `${heartbeatGaps?.max}`);
    },
  );

for (const line of ['hog:1200/1500@current-leader', 'stop:1200/1500@current-leader'])
  test(`a later ${line} adds no election while the run waits for another pause`, async (t) => {
    const { lost } = await measure(t, `${line}+disk:1800/3200 --election-timeout 400 --duration 1600`);
    t.is(lost, 1);
  });

test('a later pause adds no interruption of a system', async (t) => {
  const load = 'stop:1200/1500@current-leader';
  const { lost } = await measure(t, `${load} --system electorate --election-timeout 400 --duration 1800`);
  t.is(lost, 1);
});

test('regression: a system that its last pause breaks has stopped serving, and the run ends', async (t) => {
  const adapter = fileURLToPath(new URL('../../systems/fails-on-resume.js', import.meta.url));
  const { system } = await measure(t, `stop:2500/3000@n3 --system ${adapter} --duration 1000`);
  t.regex(system?.stoppedServing ?? '', /^no write was acknowledged in 60 s .*broken by the pause/u);
});
