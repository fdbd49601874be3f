/**
 * The contract of the public `Cluster` API: each method, fault and feature of a state machine at least once, with the
 * same assertions on both engines. A further variant belongs in a test that runs only in virtual time.
 */
import type { ClusterOptions } from '../../../src/index.js';
import { calmCluster } from '../calm.js';
import { patient, simulated } from '../support.js';
import { testEvents } from './events.js';
import { testErrors } from './errors.js';
import { testFaults } from './faults.js';
import { testIndependentFaults } from './independent-faults.js';
import { testLeadership } from './leadership.js';
import { testLifecycle } from './lifecycle.js';
import { testProposals } from './proposals.js';
import { testStateMachine } from './state-machine.js';
import { testTeardown } from './teardown.js';
import { testVerdict } from './verdict.js';
import { testWaits } from './waits.js';

export function testContract(engine: NonNullable<ClusterOptions['engine']>): void {
  const options = { ...(engine === 'threads' ? patient : simulated), engine };
  const calm = calmCluster(options);
  testLifecycle(options, calm);
  testFaults(options, calm);
  testIndependentFaults(options, calm);
  testLeadership(options, calm);
  testErrors(options);
  testVerdict(options);
  testTeardown(options);
  testWaits(options);
  testEvents(options);
  testProposals(options);
  testStateMachine(options);
}
