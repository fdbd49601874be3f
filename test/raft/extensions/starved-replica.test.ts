/** A replica that leads on a machine where a round trip takes longer than a lease. */
import test from 'ava';
import { isLeaderConfirmed } from '../../../src/raft/extensions/follower-lease.js';
import { Stores } from '../stores.js';

test('a replica whose leases have expired accepts a proposal, and commits it only when a quorum replies', (t) => {
  const stores = Stores.found('a1', 'b1', 'c1');
  stores.pause();
  t.false(isLeaderConfirmed(stores.state('a1'), stores.time));
  stores.step('a1', {
    type: 'propose',
    requests: [{ requestId: 1, proposal: { type: 'command', json: '1' } }],
  });
  t.deepEqual(stores.outcomes, []);
  stores.exchange(['a1', 'b1']);
  t.deepEqual(stores.outcomes, ['committed']);
});
