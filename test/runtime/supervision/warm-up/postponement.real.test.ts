/** Tests how long the warm-up waits for a client, on a clock that the test sets. */
import { EventEmitter, once } from 'node:events';
import timers from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { stoppedClock } from '../../../support/stopped-clock.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import { runActor } from '../../../../src/runtime/actor/port-host.js';
import { runNode } from '../../../../src/runtime/supervision/run-node.js';
import { runWithWarmUp } from '../../../../src/runtime/supervision/warm-up/schedule.js';
import { slow, startLocal } from '../../actor/harness.js';
import { replace } from '../../../support/replace.js';

/** Makes every sleep last until the returned emitter emits `end`. */
function holdSleeps(t: ExecutionContext): EventEmitter {
  const sleeps = new EventEmitter();
  const setTimeout = (_ms: number, _value: unknown, options: { signal: AbortSignal }) =>
    once(sleeps, 'end', options);
  t.teardown(replace(timers, { setTimeout }));
  return sleeps;
}

test.serial('regression: a busy client postpones the warm-up for 30 s, and no longer', async (t) => {
  const sleeps = holdSleeps(t);
  // Only the warm-up reads this clock.
  let readings = 0;
  const warmUpNowMs = (): number => (readings += 1);
  const voters = [asNodeId('n1')];
  const startMs = stoppedClock.nowMs;
  const node = await startLocal(
    t,
    {
      roster: voters,
      configuration: { voters, oldVoters: null, learners: [] },
      options: { ...slow, heartbeatMs: 100 },
    },
    {},
    { run: (init) => runNode(init, undefined, warmUpNowMs) },
  );
  for (const [ageMs, hasBegun] of [
    [1_000, false],
    [29_999, false],
    [30_000, true],
  ] as const) {
    for (let sent = 0; sent < 150; sent += 1) await node.propose('1');
    stoppedClock.nowMs = startMs + ageMs;
    t.true(sleeps.emit('end'));
    await timers.setImmediate();
    t.is(readings > 0, hasBegun, `after ${ageMs} ms`);
  }
});

test.serial('a starved thread postpones the warm-up until it has enough CPU time', async (t) => {
  const sleeps = holdSleeps(t);
  let readings = 0;
  let isStarved = true;
  const options = { nowMs: () => (readings += 1), isStarved: () => isStarved };
  const voters = [asNodeId('n1')];
  const node = await startLocal(
    t,
    { roster: voters, configuration: { voters, oldVoters: null, learners: [] } },
    {},
    { run: (init) => runWithWarmUp(init, (parts) => runActor(init, parts), options) },
  );
  await node.propose('1');
  for (isStarved of [true, true, false]) {
    t.true(sleeps.emit('end'));
    await timers.setImmediate();
    t.is(readings > 0, !isStarved);
  }
});
