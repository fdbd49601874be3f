/**
 * The contract of the public `Cluster` API: each method, fault and feature of a state machine at least once, with the
 * same assertions on both engines. A further variant belongs in a test that runs only in virtual time.
 */
import type { ClusterOptions } from '../../../src/index.js';
import { shareCluster } from '../shared.js';
import { quick } from '../support.js';
import { testFaults } from './faults.js';
import { testLeadership } from './leadership.js';
import { testLifecycle } from './lifecycle.js';
import { testProposals } from './proposals.js';
import { testStateMachine } from './state-machine.js';
import { testWaits } from './waits.js';

export function testContract(engine: NonNullable<ClusterOptions['engine']>): void {
  // The tests count terms, so a vote must outlast the delays of a busy machine.
  const options = { ...quick, engine, voteTimeoutMs: 700 };
  const calm = shareCluster(options);
  testLifecycle(options, calm);
  testFaults(options, calm);
  testLeadership(options, calm);
  testWaits(options);
  testProposals(options);
  testStateMachine(options);
}
