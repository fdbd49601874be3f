/** A diverged follower halts in the same way on real threads and in processes. */
import { testDivergence } from '../diverging.js';
import { patient } from '../support.js';

testDivergence('threads with memory stores', patient);
testDivergence('threads with disk stores', { ...patient, store: 'disk' });
testDivergence('processes', { ...patient, store: 'disk', placement: 'processes' });
