/** The timeouts that `stress` and `advise` name hold in a simulation, and are not needlessly long. */
import test from 'ava';
import { designNames } from '../../../src/base/options/designs.js';
import { adviseTimeouts } from '../../../src/lab/experiments/advise.js';
import { stress } from '../../../src/lab/experiments/stress.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { textOf } from '../../report/sweep-cases.js';
import { seeded } from '../../support/seeded.js';
import { pauseFile } from '../pause-file/pause-files.js';
import { mixOf, namedTimeoutMs, retimed, type StressOptions } from './mixes.js';

async function outcomeAt(timeoutMs: number, options: StressOptions): Promise<string | undefined> {
  const { verdict } = await stress({
    engine: 'simulation',
    durationMs: 60_000,
    ...retimed(options, timeoutMs),
  });
  return verdict?.outcome;
}

test('the timeout named for a random mix of pauses, delay and loss holds with another seed', async (t) => {
  const { seed: firstSeed, numRuns } = seeded(30, 30);
  const failed: number[] = [];
  const tooLong: number[] = [];
  for (let seed = firstSeed; seed < firstSeed + numRuns; seed += 1) {
    const timeoutMs = await namedTimeoutMs(mixOf(seed));
    const outcome = await outcomeAt(timeoutMs, mixOf(seed));
    if (outcome !== 'held' && outcome !== 'noMargin') failed.push(seed);
    if ((await outcomeAt(Math.round(timeoutMs / 2), mixOf(seed))) === 'held') tooLong.push(seed);
  }
  t.log(
    `Of ${numRuns} mixes, ${failed.length} failed, and ${tooLong.length} were stable at half the timeout.`,
  );
  t.true(failed.length <= numRuns / 15, `failed: ${failed.join()}`);
  // The longest delay of a long tail seldom meets a pause within one minute.
  t.true(tooLong.length <= numRuns / 4, `too long: ${tooLong.join()}`);
});

const regions = { a: ['n1'], b: ['n2'], c: ['n3'] };

for (const [title, design, options] of [
  ['a delay', 'standard', { linkDelay: 100 }],
  ['jitter', 'vanilla', { linkDelay: { type: 'uniform', minMs: 1, maxMs: 300 } }],
  ['regions', 'standard', { regions, regionDelay: 120 }],
  ['a store delay', 'etcd', { storeDelay: 400 }],
] as const)
  test(`if the control of ${design} fails for ${title} alone, the named timeout holds`, async (t) => {
    const mix = { ...options, cluster: { design, nodes: 3, seed: 1 } };
    const timeoutMs = await namedTimeoutMs(mix);
    t.true(timeoutMs > 150);
    t.is(await outcomeAt(timeoutMs, mix), 'held');
  });

for (const contentions of [['none'], ['stop:1000/5000@current-leader']])
  test(`regression: links over which no leader is elected name one timeout, which holds under ${contentions.join()}`, async (t) => {
    const mix = { contentions, linkDelay: 400, cluster: { nodes: 3, seed: 1 } };
    t.is(await outcomeAt(await namedTimeoutMs(mix), mix), 'held');
    t.is(textOf(await stress({ ...mix, engine: 'simulation' })).match(/Use a timeout/gu)?.length, 1);
  });

test('regression: a timeout that is too short for a first election fails its setting, and not the sweep', async (t) => {
  const mix = { engine: 'simulation', linkDelay: 200 } as const;
  const result = await stress(
    [150, 800].map((electionTimeoutMs) => ({ ...mix, cluster: { electionTimeoutMs, seed: 1 } })),
  );
  t.like(result.verdict, {
    passed: true,
    cases: [{ reason: 'neverElected' }],
    timeouts: [{ stableMs: 800 }],
  });
  t.notRegex(textOf(result), /Use a timeout|--duration/u);
});

test('regression: the advice over regions counts the votes, and its command has no idle link delay', async (t) => {
  const result = await stress({
    engine: 'simulation',
    contentions: ['hog:300/4000@current-leader'],
    regions,
    regionDelay: 70,
    linkDelay: 20,
    cluster: { nodes: 3, seed: 1 },
  });
  t.regex(textOf(result), /plus up to 280 ms for the votes.*--region-delay/su);
  t.notRegex(textOf(result), /--link-delay/u);
});

for (const design of designNames)
  for (const [source, clients] of [
    ['periodic', 2],
    ['file', 2],
    ['file', 0],
  ] as const)
    test(`for ${source} disk stalls and ${clients} clients, ${design} gets a stable timeout close to the shortest`, async (t) => {
      for (const stallMs of [350, 600, 2000]) {
        const rows = Array.from({ length: 10 }, (_, at) => `${at * (5 * stallMs + 37)}ms,${stallMs}ms`);
        const amount = source === 'file' ? pauseFile(t, rows.join('\n')) : `${stallMs}/~${5 * stallMs}`;
        const contentions = [`disk:${amount}@current-leader`];
        const mix = {
          contentions,
          clients,
          durationMs: 55 * stallMs,
          cluster: { design, nodes: 3, seed: 1 },
        };
        const timeoutMs = await namedTimeoutMs(mix);
        t.is(await outcomeAt(timeoutMs, mix), 'held', `${stallMs} ms`);
        // Two designs send heartbeats through any stall, and keep the default timeout.
        if (design === 'sofajraft' || design === 'hashicorp') t.is(timeoutMs, 150);
        else t.not(await outcomeAt(Math.floor((timeoutMs - 50) / 1.25), mix), 'held', `${stallMs} ms`);
      }
    });

for (const design of ['standard', 'vanilla'] as const)
  for (const [loopLagMs, roundTripMs, lostHeartbeats] of [
    [400, 0.2, 3],
    [100, 20, 3],
    [1000, 2, 1],
  ] as const)
    test(`advise and stress name one timeout for ${design} and stalls of ${loopLagMs} ms`, async (t) => {
      const given = {
        design,
        nodes: 3,
        loopLagMs,
        roundTripMs,
        lostHeartbeats,
        flushMs: 1,
        elections: 30,
        seed: 1,
      };
      const { electionTimeoutMs = 0, heartbeatMs } = (await adviseTimeouts(given)).advice ?? {};
      const contentions = [`hog:${loopLagMs}/~5000@current-leader`];
      const mix = { contentions, linkDelay: roundTripMs / 2, cluster: { design, nodes: 3, seed: 1 } };
      t.is(await outcomeAt(electionTimeoutMs, { ...mix, cluster: { ...mix.cluster, heartbeatMs } }), 'held');
      if (lostHeartbeats === 3) t.is(electionTimeoutMs, await namedTimeoutMs(mix));
    });

test('a simulated benchmark that loses leaders names a timeout, and the stress command that tests it', async (t) => {
  const cell = {
    engine: 'simulation',
    contention: 'hog:900/4000@current-leader',
    linkDelay: { type: 'uniform', minMs: 10, maxMs: 30 },
    elections: 10,
    durationMs: 20_000,
  } as const;
  const cases = (['standard', 'vanilla'] as const).map((design) => ({
    ...cell,
    cluster: { design, seed: 1 },
  }));
  const single = textOf(await runExperiment('bench', cases.slice(0, 1)));
  const both = textOf(await runExperiment('bench', cases));
  for (const text of [single, both])
    t.regex(text, /Use a timeout of 1,700 ms.*electorate stress .*--election-timeout 1700 .*--link-delay/su);
  t.regex(both, /^.* Every setting failed\./u);
});
