/** Release 41f75d43 kept the default timeout whatever `maxValueBytes` was, so a longer one causes a warning. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../src/index.js';
import { runExperiment } from '../../src/lab/index.js';
import { collectWarnings } from '../cluster/warnings.js';

const large = { nodes: 3, placement: 'processes', maxValueBytes: 16_000_000 } as const;

const starters = {
  'Cluster.start': (options: ClusterOptions, signal: AbortSignal) => Cluster.start(options, { signal }),
  runExperiment: (cluster: ClusterOptions, signal: AbortSignal) =>
    runExperiment('bench', [{ cluster }, { cluster, fault: 'hang' }], { signal }),
};

for (const [name, start] of Object.entries(starters))
  for (const [what, options, count] of [
    ['large values in processes', large, 1],
    ['large values and a given timeout', { ...large, electionTimeoutMs: 1600 }, 0],
    ['large values and an adaptive timeout', { ...large, electionTimeoutMs: 'adaptive' }, 0],
    ['large values on threads', { ...large, placement: 'threads' }, 0],
    ['default values in processes', { ...large, maxValueBytes: undefined }, 0],
  ] as const)
    test.serial(
      `${name} with ${what} gives ${count === 1 ? 'a' : 'no'} warning about the timeout`,
      async (t) => {
        const warnings = collectWarnings(t);
        const controller = new AbortController();
        const starting = start(options, controller.signal);
        controller.abort();
        await starting.catch(() => {});
        await setImmediate();
        const expected = '`maxValueBytes` of 16000000 raises the election timeout from 150 to 1600 ms';
        t.is(warnings.filter((text) => text.startsWith(expected)).length, count);
        t.is(warnings.length, count);
      },
    );
