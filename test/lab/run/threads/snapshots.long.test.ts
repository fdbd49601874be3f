/** Every runner that sends the user's commands counts the snapshots, and fails a class whose snapshots are wrong. */
import test from 'ava';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import { watchWarnings } from '../../warnings.js';

const runners = {
  bench: { elections: 4 },
  loadedBench: { elections: 4, contention: 'disk:1' },
  stress: { durationMs: 3000, contention: 'disk:1', fault: 'crash' },
} as const;

const flaws = {
  none: /had [1-9][\d,]* writes, [1-9]\d* faults?, [1-9]\d* snapshots and [1-9]\d* restores?\.$/mu,
  'snapshot-throws': /`snapshot` failed.*cannot be saved/u,
  'snapshot-is-a-map': /`snapshot` failed.*Map/u,
  'snapshot-loses-state': /`snapshot` and `restore` lose nothing/u,
  'restore-throws': /cannot come back/u,
};

for (const [runner, options] of Object.entries(runners))
  for (const placement of ['threads', 'processes'] as const)
    for (const [flaw, words] of Object.entries(flaws))
      test.serial(
        `regression: ${runner} on ${placement} judges a counter with the flaw ${flaw}`,
        async (t) => {
          watchWarnings(t);
          const stateMachine = new URL(`../../../state-machines/flawed-counter.js?${flaw}`, import.meta.url)
            .href;
          const cluster = { nodes: 3, placement, stateMachine, snapshotAfter: 10 };
          const measuring = runExperiment('bench', [
            { ...options, clients: 1, clientCommands: [1], cluster },
          ]);
          // Without a load, a node that cannot start ends the whole experiment.
          if (runner === 'bench' && flaw === 'restore-throws')
            return void (await t.throwsAsync(measuring, { message: words }));
          const { passed, message } = checkResult(parseResult(JSON.stringify(await measuring), 'the result'));
          t.is(passed, flaw === 'none', message);
          t.regex(message, words);
        },
      );

/** These runs end during their only fault, so no client writes after the restart. */
const shortRunners = {
  bench: { elections: 1 },
  loadedBench: { elections: 1, contention: 'disk:1' },
  stress: { durationMs: 500, clientIntervalMs: 300, contention: 'none', fault: 'crash' },
} as const;

for (const [runner, options] of Object.entries(shortRunners))
  for (const placement of ['threads', 'processes'] as const)
    test.serial(
      `regression: ${runner} on ${placement} tests a restore at the very end of a run`,
      async (t) => {
        watchWarnings(t);
        const stateMachine = new URL(
          '../../../state-machines/flawed-counter.js?snapshot-loses-state',
          import.meta.url,
        ).href;
        const cluster = { nodes: 3, placement, stateMachine, snapshotAfter: 1 };
        const result = await runExperiment('bench', [
          { ...options, clients: 1, clientCommands: [1], cluster },
        ]);
        const { passed, message } = checkResult(result);
        t.false(passed, message);
        t.regex(message, flaws['snapshot-loses-state']);
      },
    );
