/**
 * Measures whether the live page adds election latency: with no page, with only its event stream open, and
 * with a local browser.
 */
import { existsSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { showExperiment } from '../../src/live/experiment-page.js';
import { runExperiment, type ExperimentRun } from '../../src/lab/run/experiment.js';
import { summarize } from '../../src/lab/result/statistics.js';
import { checkTarget, printHeader, figure, size } from '../support/harness.js';

printHeader('Election latency with and without the live page: five nodes, disk store');

/** Each variant connects to the live page and returns a function that disconnects. */
const sides: Readonly<Record<string, (address: string) => Promise<() => Promise<void>>>> = {
  'event stream only': async (address) => {
    // Only drain the stream. This models a browser on another machine, which uses none of this machine's CPU.
    const { body } = await fetch(`${address}story`);
    const read = body?.pipeTo(new WritableStream());
    return async () => await read?.catch(() => {});
  },
  'local browser': async (address) => {
    // Without Debian's Chromium, Playwright finds an installed Chrome on every system.
    const debian = '/usr/bin/chromium';
    const which = existsSync(debian) ? { executablePath: debian } : { channel: 'chrome' };
    const options = { ...which, args: ['--no-sandbox'] };
    const browser = await chromium.launch(options);
    await (await browser.newPage()).goto(address);
    return async () => await browser.close();
  },
};

const electedMs = new Map<string, number[]>();
const measure = async (side: string, turn: number, run?: ExperimentRun): Promise<void> => {
  const cell = { elections: size(20, 2), cluster: { seed: turn + 1 } };
  const { cells } = await runExperiment('bench', [cell], run);
  const found = cells.flatMap(({ elections }) => elections.flatMap((election) => election.electedMs ?? []));
  electedMs.set(side, [...(electedMs.get(side) ?? []), ...found]);
};
// Interleave the variants, so that machine stalls affect them all equally.
for (let turn = 0; turn < size(6, 1); turn += 1) {
  await measure('no live page', turn);
  for (const [side, open] of Object.entries(sides)) {
    const shown = await showExperiment();
    const close = await open(shown.address);
    await measure(side, turn, { onCluster: shown.attach });
    await shown[Symbol.asyncDispose]();
    await close();
  }
}

const [alone = Number.NaN, streamed = Number.NaN] = [...electedMs].map(([side, times]) => {
  const { p50, max } = summarize(times);
  console.log(`${side}: p50 ${figure(p50)} ms, max ${figure(max)} ms`);
  return p50;
});
checkTarget('p50 latency added by the event stream', streamed - alone, '≤', 2, 'ms');
