/** Calls leave a hung thread or process. The other faults of a leader are tested in virtual time. */
import { testFollowing } from './follow-leader.js';
import { quick } from '../support.js';

testFollowing('threads', quick, ['hang']);
testFollowing('processes', { ...quick, store: 'disk', placement: 'processes' }, ['hang']);
