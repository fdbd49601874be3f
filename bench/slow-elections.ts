/**
 * Searches for networks, options and faults with which the default rules recover more slowly than without ranks or
 * than plain Raft, or keep electing afterwards. Everything runs in virtual time, so a seed repeats its case exactly.
 *
 * `slow-elections.js [--seed FIRST] [--cases 2000] [--trace] [FOLDER]`. `--trace` prints the events of the default
 * rules' slowest trial in each case, and FOLDER is another built checkout to measure instead. The exit code
 * is 1 if a case misses a target.
 */
import { seedOf } from '../src/base/random-streams.js';
import type { NodeId } from '../src/raft/brands.js';
import { standardRules, vanillaRules, type Rules } from '../src/raft/options.js';
import type { WorldObserver } from '../src/lab/core-simulator/observer.js';
import { describeCase, drawCase, type Case } from './support/election-cases.js';
import { Trial } from './support/election-trial.js';
import { checkTarget, figure, printHeader } from './support/harness.js';
import { printEvent, readSearch } from './support/search.js';

const { Engine, seeds, isSet } = await readSearch();

const sides: readonly Rules[] = [standardRules, { ...standardRules, rankedSuccessors: false }, vanillaRules];
/** A case counts as slow above this ratio, unless the difference is at most one slot. */
const targetRatio = 1.1;
const slotMs = 8;
const listed = 60;
const maxLaterElections = 3;
/** Random timeouts vary widely, so a case that seems slow gets more trials. */
const trialCounts = [4, 16, 48, 144];

interface Sample {
  /** The leader that the fault hit, or undefined if the cluster had elected none. */
  readonly leader: NodeId | undefined;
  /** The time from the fault to the first write. */
  readonly tookMs: number;
}

interface Finding {
  readonly case: Case;
  /** The trials of each side. */
  readonly samples: Sample[][];
  /** The elections in the 100 timeouts after the default rules' first trial. */
  readonly later: number;
}

printHeader(`Search for slow elections in ${seeds.length} cases from seed ${seeds[0]}`);
report(seeds.map(drawCase).map(examine));

function examine(one: Case): Finding {
  const finding: Finding = { case: one, samples: sides.map(() => []), later: countElections(one, 0) };
  for (const trials of trialCounts) {
    for (const [side, samples] of finding.samples.entries()) {
      while (samples.length < trials && samples.at(-1)?.tookMs !== Infinity) {
        const { leader, tookMs } = runTrial(one, side, samples.length);
        samples.push({ leader, tookMs });
      }
    }
    const ratio = ratioOf(finding);
    if (ratio <= targetRatio || ratio === Infinity) break;
  }
  if (isSet('trace')) {
    const ours = finding.samples[0]?.map(({ tookMs }) => tookMs) ?? [];
    runTrial(one, 0, ours.indexOf(Math.max(...ours)), printEvent);
  }
  return finding;
}

function runTrial(
  one: Case,
  side: number,
  index: number,
  log?: WorldObserver['observed'],
): Sample & { trial: Trial } {
  const trial = new Trial(Engine, one, sides[side] ?? standardRules, seedOf(one.seed, String(index)), log);
  const { prepare, isStart, inject } = one.fault;
  prepare?.(trial);
  const leader = isStart ? trial.voters[0] : trial.settle();
  if (leader === undefined) return { trial, leader, tookMs: Infinity };
  inject(trial, leader);
  if (log !== undefined) console.log(trial.world.nowMs.toFixed(1), 'fault:', one.faultName);
  return { trial, leader, tookMs: trial.write() };
}

function countElections(one: Case, side: number): number {
  const { trial } = runTrial(one, side, 0);
  const { elections, world } = trial;
  trial.runUntil(() => false, 100 * (world.leader()?.state.timeoutMs ?? trial.case.timeoutMs));
  return trial.elections - elections;
}

function meanOf(samples: readonly Sample[]): number {
  return samples.reduce((sum, { tookMs }) => sum + tookMs, 0) / samples.length;
}

/**
 * Returns the default rules' mean time over that of the better other side, and at most 1 within a slot of it. Every
 * case leaves a connected quorum, so a trial without a write gives infinity, whatever the other sides do.
 */
function ratioOf({ case: { knownMs = Infinity }, samples: [ours = [], ...others] }: Finding): number {
  if (meanOf(ours) === Infinity) return Infinity;
  const ratios = others.map((theirs) => {
    // A side can fail to make a distant node the leader, and the loss of another leader is another case.
    if (meanOf(theirs) === Infinity) return 0;
    const isPaired = (_: Sample, at: number): boolean => ours[at]?.leader === theirs[at]?.leader;
    const oursMs = meanOf(ours.filter(isPaired));
    const theirsMs = meanOf(theirs.filter(isPaired));
    return oursMs <= theirsMs + slotMs ? Math.min(1, oursMs / theirsMs) : oursMs / theirsMs || 0;
  });
  return Math.max(meanOf(ours) / knownMs, ...ratios);
}

function report(findings: readonly Finding[]): void {
  const stuck = findings.filter((finding) => ratioOf(finding) === Infinity);
  const slow = findings
    .filter((finding) => ratioOf(finding) > targetRatio && !stuck.includes(finding))
    .toSorted((a, b) => ratioOf(b) - ratioOf(a));
  const restless = findings.filter(({ later }) => later > maxLaterElections);
  const groups = [
    ['without a leader', stuck],
    [`more than ${targetRatio} times slower than the better other side`, slow],
    [`with more than ${maxLaterElections} later elections`, restless],
  ] as const;
  for (const [what, group] of groups) {
    checkTarget(`cases ${what}`, group.length, '≤', 0, `of ${findings.length}`);
    if (group.length > 0) process.exitCode = 1;
    for (const finding of group.slice(0, listed)) {
      console.log(`  ${describeCase(finding.case)}`);
      console.log(
        `    default, no ranks, vanilla: ${finding.samples.map(meanOf).map(figure).join(' | ')} ms, then ${sides.map((_, side) => countElections(finding.case, side)).join(' | ')} elections`,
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
