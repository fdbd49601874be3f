/** Calls leave a leader that does not report its replacement, in virtual time. */
import { testFollowing } from './follow-leader.js';
import { simulated } from '../support.js';

const faults = ['hang', 'isolate', 'stallDisk'] as const;
testFollowing('standard', simulated, faults);
testFollowing(
  'vanilla',
  { engine: 'simulation', seed: 1, profile: 'vanilla', electionTimeoutMs: 500 },
  faults,
);
