/**
 * Searches for networks, options and faults with which the default rules recover more slowly than without ranks or
 * than plain Raft, or keep electing afterwards. Everything runs in virtual time, so a seed repeats its case exactly.
 *
 * `slow-elections.js [--seed FIRST] [--cases 2000] [--trace] [FOLDER]`. `--trace` prints the events of the default
 * rules' slowest trial in each case, and FOLDER is another built checkout to measure instead.
 */
import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { seedOf } from '../src/base/random-streams.js';
import { standardRules, vanillaRules, type Rules } from '../src/raft/options.js';
import type { WorldObserver } from '../src/simulation/observer.js';
import type { World } from '../src/simulation/world.js';
import { describeCase, drawCase, type Case } from './support/election-cases.js';
import { Trial } from './support/election-trial.js';
import { checkTarget, figure, ownBuild, printHeader, size } from './support/harness.js';

const { values, positionals } = parseArgs({
  options: {
    smoke: { type: 'boolean' },
    seed: { type: 'string', default: String(size(randomInt(1, 2 ** 31), 1)) },
    cases: { type: 'string', default: String(size(2000, 5)) },
    trace: { type: 'boolean' },
  },
  allowPositionals: true,
});
const [firstSeed = 0, count = 0] = (['seed', 'cases'] as const).map((name) => {
  if (/^[1-9]\d*$/u.test(values[name])) return Number(values[name]);
  console.error(`Expected --${name} to be a whole number from 1, got ${values[name]}`);
  return process.exit(2);
});
const engine = pathToFileURL(resolve(positionals[0] ?? ownBuild, 'dist/src/simulation/world.js')).href;
const { World: Engine } = (await import(engine)) as { World: typeof World };

const sides: readonly Rules[] = [standardRules, { ...standardRules, rankedSuccessors: false }, vanillaRules];
/** A case counts as slow above this ratio, unless the difference is at most one slot. */
const targetRatio = 1.1;
const slotMs = 8;
const maxLaterElections = 3;
/** Random timeouts vary widely, so a case that seems slow gets more trials. */
const trialCounts = [4, 16, 48];

interface Finding {
  readonly case: Case;
  /** For each side, the time to the first write in each trial. */
  readonly timesMs: number[][];
  /** For each side, the elections in the 100 timeouts after its first trial. */
  readonly later: number[];
}

printHeader(`Search for slow elections in ${count} cases from seed ${firstSeed}`);
report(Array.from({ length: count }, (_, at) => drawCase(firstSeed + at)).map(examine));

function examine(one: Case): Finding {
  const finding: Finding = { case: one, timesMs: sides.map(() => []), later: [] };
  for (const trials of trialCounts) {
    for (const [side, timesMs] of finding.timesMs.entries()) {
      while (timesMs.length < trials && !timesMs.includes(Infinity)) {
        const { trial, tookMs } = runTrial(one, side, timesMs.length);
        if (timesMs.push(tookMs) === 1) finding.later[side] = tookMs === Infinity ? 0 : countElections(trial);
      }
    }
    if (ratioOf(finding) <= targetRatio) break;
  }
  if (values.trace) {
    const [ours = []] = finding.timesMs;
    runTrial(one, 0, ours.indexOf(Math.max(...ours)), ({ id }, { event }, nowMs) =>
      console.log(nowMs.toFixed(1), id, JSON.stringify(event)),
    );
  }
  return finding;
}

function runTrial(
  one: Case,
  side: number,
  index: number,
  log?: WorldObserver['observed'],
): { trial: Trial; tookMs: number } {
  const trial = new Trial(Engine, one, sides[side] ?? standardRules, seedOf(one.seed, String(index)), log);
  const { prepare, isStart, inject } = one.fault;
  prepare?.(trial);
  const leader = isStart ? trial.voters[0] : trial.settle();
  if (leader === undefined) return { trial, tookMs: Infinity };
  if (!isStart) trial.wait(0.5, 1);
  inject(trial, leader);
  if (log !== undefined) console.log(trial.world.nowMs.toFixed(1), 'fault:', one.faultName);
  return { trial, tookMs: trial.write() };
}

function countElections(trial: Trial): number {
  const { elections, world } = trial;
  trial.runUntil(() => false, 100 * (world.leader()?.state.timeoutMs ?? trial.case.timeoutMs));
  return trial.elections - elections;
}

function meansOf({ timesMs }: Finding): number[] {
  return timesMs.map((times) => times.reduce((sum, ms) => sum + ms, 0) / times.length);
}

/** Returns the default rules' mean time over that of the better other side, and at most 1 within a slot of it. */
function ratioOf(finding: Finding): number {
  const [ours = 0, ...others] = meansOf(finding);
  const bestMs = Math.min(...others);
  if (bestMs === Infinity) return ours === Infinity ? 1 : 0;
  return ours <= bestMs + slotMs ? Math.min(1, ours / bestMs) : ours / bestMs;
}

function report(findings: readonly Finding[]): void {
  const stuck = findings.filter((finding) => ratioOf(finding) === Infinity);
  const slow = findings
    .filter((finding) => ratioOf(finding) > targetRatio && !stuck.includes(finding))
    .toSorted((a, b) => ratioOf(b) - ratioOf(a));
  const restless = findings.filter(({ later: [ours = 0] }) => ours > maxLaterElections);
  const groups = [
    ['without a leader, where another side elects', stuck],
    [`more than ${targetRatio} times slower than the better other side`, slow],
    [`with more than ${maxLaterElections} later elections`, restless],
  ] as const;
  for (const [what, group] of groups) {
    checkTarget(`cases ${what}`, group.length, '≤', 0, `of ${findings.length}`);
    for (const finding of group.slice(0, 5)) {
      console.log(`  ${describeCase(finding.case)}`);
      console.log(
        `    default, no ranks, vanilla: ${meansOf(finding).map(figure).join(' | ')} ms, then ${finding.later.join(' | ')} elections`,
      );
      console.log(`    node dist/bench/slow-elections.js --seed ${finding.case.seed} --cases 1 --trace`);
    }
  }
  const ratios = findings
    .map(ratioOf)
    .filter((ratio) => ratio > 0 && ratio < Infinity)
    .toSorted((a, b) => a - b);
  const at = (share: number): string => figure(ratios[Math.ceil(share * ratios.length) - 1] ?? NaN);
  console.log(
    `Time over that of the better other side: p50 ${at(0.5)}, p90 ${at(0.9)}, p99 ${at(0.99)}, max ${at(1)}`,
  );
}
