/** A seed repeats a simulated run exactly. `real-time.real.test.ts` adds real timers and a second process. */
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'ava';
import { fakeRealLimits } from '../fake-limits.js';
import { digestOf } from './scenario.js';

test.serial('a seed gives the same run on every machine and version of Node.js', async (t) => {
  fakeRealLimits(t);
  const digests = await Promise.all([1, 2, 3].map((seed) => digestOf(seed)));
  // After an intended change to the runtime or its events, regenerate the digests with UPDATE_SCENARIOS=1.
  const file = new URL('../../../../test/cluster/simulator/digests.txt', import.meta.url);
  if (process.env['UPDATE_SCENARIOS'] === '1') writeFileSync(file, `${digests.join('\n')}\n`);
  t.deepEqual(digests, readFileSync(file, 'utf8').trimEnd().split('\n'));
});
