/** `stop()` finds a divergence in the last command, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { fakeRealLimits } from '../fake-limits.js';
import { collectWarnings } from '../warnings.js';

const stateMachine = new URL('../../state-machines/flawed-counter.js?random', import.meta.url);

for (const delay of [0, 60, 200, { type: 'uniform', minMs: 100, maxMs: 300 }] as const)
  test.serial(`regression: stop rejects behind a delay of ${JSON.stringify(delay)}`, async (t) => {
    collectWarnings(t);
    fakeRealLimits(t);
    const cluster = await Cluster.start({
      engine: 'simulation',
      seed: 1,
      nodes: 3,
      electionTimeoutMs: 1000,
      stateMachine,
      audit: false,
    });
    await cluster.settle();
    await cluster.setLink('*', '*', { delay });
    await cluster.propose(1);
    await t.throwsAsync(cluster.stop(), { code: 'unexpectedFailure', message: /have diverged/u });
  });
