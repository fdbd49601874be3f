/** Measures a counter whose run restores no snapshot by itself. */
import test from 'ava';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { watchWarnings } from '../../warnings.js';

const runners = {
  bench: { elections: 1 },
  'bench without a restart': { elections: 1, fault: 'transfer' },
  'loaded bench': { elections: 1, contention: 'disk:1' },
  stress: { durationMs: 500, contention: 'none' },
  'stress with crashes': { durationMs: 500, contention: 'none', fault: 'crash' },
} as const;

type ClassName = 'sound' | 'forgetful' | 'unsavable' | 'unrestorable';
/** The module of a class, whether it passes, and what the verdict says. */
type Expected = readonly [module: string, passes: boolean, words: RegExp];

const classes: Readonly<Record<ClassName, Expected>> = {
  sound: ['flawed-counter.js?none', true, /[1-9]\d* snapshots? and [1-9]\d* restores?\.$/mu],
  forgetful: ['flawed-counter.js?restore-loses-state', false, /`snapshot` and `restore` lose nothing/u],
  unsavable: ['flawed-counter.js?snapshot-throws', false, /cannot be saved/u],
  unrestorable: ['flawed-counter.js?restore-throws', false, /cannot come back/u],
};

export const runnerNames = Object.keys(runners) as (keyof typeof runners)[];
export const classNames = Object.keys(classes) as ClassName[];

/** Declares the test of one class in one runner. */
export function testRestore(
  runner: keyof typeof runners,
  name: ClassName,
  options: ClusterOptions = {},
  [module, passes, words]: Expected = classes[name],
): void {
  test.serial(`regression: ${runner} with ${JSON.stringify(options)} judges a ${name} class`, async (t) => {
    watchWarnings(t);
    const stateMachine = new URL(`../../../state-machines/${module}`, import.meta.url).href;
    const cluster = { nodes: 3, stateMachine, ...options };
    const result = await runExperiment('bench', [
      { ...runners[runner], clients: 1, clientCommands: [1], cluster },
    ]);
    const { passed, message } = checkResult(result);
    t.is(passed, passes, message);
    t.regex(message, words);
  });
}
