/** What a leader does when the leader lease of its service has ended. */
import test from 'ava';
import { serviceOf, h, T } from '../setup.js';
import { Stores } from '../stores.js';

for (const [will, othersGoFirst] of [
  ['willing', false],
  ['unwilling', true],
] as const)
  test(`a leader whose ${will} service has lost its lease campaigns ${othersGoFirst ? "after its followers' leases" : 'within a timeout'}`, (t) => {
    const all = ['a1', 'b1', 'c1'];
    const stores = Stores.found(...all);
    for (const store of all)
      stores.step(store, { type: 'service', service: serviceOf({ will: 'willing', endedTerm: 0 }) });
    stores.advance(h);
    stores.fire('a1', 'heartbeat');
    stores.exchange(all);
    const state = stores.state('a1');
    stores.step('a1', { type: 'service', service: serviceOf({ will, endedTerm: state.currentTerm }) });
    t.is(state.role, 'follower');
    t.is(state.timers.election.delayMs >= 2 * T, othersGoFirst);
  });
