/** Runs each design that models another implementation through every fault, on real threads. */
import test from 'ava';
import { faultNames } from '../../../src/lab/model/faults.js';
import { measure } from './threads/measure.js';

for (const [row, design] of (['lease-only', 'sofajraft', 'etcd', 'hashicorp'] as const).entries()) {
  for (const [column, fault] of faultNames.entries()) {
    // `kept-leader.long.test.ts` covers the designs that keep such a leader.
    if (fault === 'disk-stall' && (design === 'sofajraft' || design === 'hashicorp')) continue;
    const routing = (row + column) % 2 === 0 ? 'direct' : 'supervisor';
    // A process that starts on a busy machine can delay the others by more than hashicorp's patience of T/2.
    const place =
      fault === 'kill'
        ? ({ placement: 'processes', electionTimeoutMs: 500 } as const)
        : ({ store: 'memory', routing } as const);
    test.serial(`${design} recovers from ${fault}, or refuses it`, async (t) => {
      const measured = measure({ fault, cluster: { design, nodes: 3, ...place } });
      if (design === 'lease-only' && fault === 'cut-in')
        await t.throwsAsync(measured, { code: 'invalidOption' });
      else t.is((await measured).won.length, 2);
    });
  }

  test.serial(
    `a stress test of ${design} gets a fault even if it is shorter than the wait for one`,
    async (t) => {
      const cluster = { design, nodes: 3, store: 'memory', electionTimeoutMs: 500 } as const;
      const { won } = await measure({
        fault: 'hang',
        contention: 'none',
        elections: undefined,
        runs: 1,
        durationMs: 900,
        cluster,
      });
      t.true(won.length > 0);
    },
  );
}
