/** How often a replica asks its peers why the group does not work. */
import test from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import { PeerFailures } from '../../../src/replica/health/peer-failures.js';
import { replace } from '../../support/replace.js';

for (const [isStarved, requests] of [
  [false, 20],
  [true, 2],
] as const)
  test(`a ${isStarved ? 'starved' : 'healthy'} replica asks a peer in ${requests} of 20 rounds without a leader`, async (t) => {
    const checks: (() => void)[] = [];
    const setInterval = (run: () => void) => {
      checks.push(run);
      return { unref: () => undefined };
    };
    t.teardown(replace(globalThis, { setInterval }));
    let asked = 0;
    void new PeerFailures({
      heartbeatMs: 100,
      peers: () => [{ id: asNodeId('b'), address: '127.0.0.1:1' }],
      healthOf: async () => (asked += 1),
      isFailing: () => false,
      isStarved: () => isStarved,
      onChange: () => {},
    });
    for (let round = 0; round <= 20; round += 1) {
      for (const check of checks) check();
      for (let hop = 0; hop < 5; hop += 1) await Promise.resolve();
    }
    t.is(asked, requests);
  });
