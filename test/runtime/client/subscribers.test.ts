import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { replace } from '../../support/replace.js';

for (const [chain, calls, warnings] of [
  [3, 3, 0],
  // The chain is finite only so that the test fails instead of hanging.
  [50_000, 10_001, 1],
] as const)
  test.serial(
    `regression: a listener that resubscribes ${chain} times gets one event ${calls} times`,
    async (t) => {
      await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
      const seen = { calls: 0, warnings: 0 };
      t.teardown(replace(process, { emitWarning: () => (seen.warnings += 1) }));
      const listenOnce = (): void => {
        const unsubscribe = cluster.subscribe(({ type }) => {
          if (type !== 'isolated') return;
          unsubscribe();
          if ((seen.calls += 1) < chain) listenOnce();
        });
      };
      listenOnce();
      await cluster.isolate('n2');
      t.deepEqual(seen, { calls, warnings });
    },
  );
