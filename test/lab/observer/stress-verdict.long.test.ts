/** The observer checks sweeps of the election timeout, with pauses of the leader alone and of all nodes. */
import { testAgreement } from './agreement.js';

const sweep = { command: 'stress', fault: null, timeouts: '100,1000' } as const;

testAgreement({ ...sweep, factors: ['clients'], contention: 'hog:600/900@leader' });
testAgreement({ ...sweep, factors: ['clients', 'pause'] });
