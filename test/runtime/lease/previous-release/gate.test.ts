import test from 'ava';
import { asLogIndex, asNodeId, asTerm } from '../../../../src/raft/brands.js';
import type { ConfigurationInForce } from '../../../../src/raft/log.js';
import { PreviousReleaseGate } from '../../../../src/runtime/lease/previous-release/gate.js';
import type { Hello } from '../../../../src/runtime/network/hello.js';
import { configurationOf } from '../../../raft/stores.js';

const claim = { id: asNodeId('a'), incarnation: 1, term: asTerm(1), leaseMs: 4_000 };

function membersAt(index: number, hasClaim: boolean): ConfigurationInForce {
  const configuration = configurationOf(['a1', 'b1'], ['c1']);
  return {
    position: { term: asTerm(Math.min(1, index)), index: asLogIndex(index) },
    configuration: hasClaim ? { ...configuration, claim } : configuration,
  };
}

function helloOf(id: string, version: string, index = 1): Hello {
  return { id, version, configured: membersAt(index, false).position } as Hello;
}

/** @param versions The release of each peer that replica `a` has met. */
function gateOf(versions: Readonly<Record<string, string>>, allowRollback = false) {
  const met = new Map(Object.entries(versions).map(([id, version]) => [id, helloOf(id, version)]));
  const steps: string[] = [];
  const gate = new PreviousReleaseGate({
    id: asNodeId('a'),
    allowRollback,
    helloOf: (id) => met.get(id),
    disconnect: (isChosen) =>
      steps.push(
        ...met
          .values()
          .filter(isChosen)
          .map(({ id }) => `disconnect ${id}`),
      ),
    markFolder: (hasClaim) => steps.push(hasClaim ? 'mark' : 'unmark'),
  });
  return { gate, steps };
}

for (const [group, versions, members, allowRollback, mayClaim] of [
  ['has only members of 4.0.0 and later', { b: '4.0.0', c: '10.1.0' }, membersAt(5, false), false, true],
  ['has a voter of 3.0.0', { b: '3.0.0', c: '4.0.0' }, membersAt(5, false), false, false],
  ['has a learner of 3.0.0', { b: '4.0.0', c: '3.0.0' }, membersAt(5, false), false, false],
  ['has a member that was never met', { b: '4.0.0' }, membersAt(5, false), false, false],
  [
    'has removed its member of 3.0.0',
    { b: '4.0.0', c: '4.0.0', d: '3.0.0' },
    membersAt(5, false),
    false,
    true,
  ],
  ['has a claim, and members that are down', {}, membersAt(5, true), false, true],
  ['is new', { b: '4.0.0' }, membersAt(0, false), false, true],
  ['is new, with a member of 3.0.0', { b: '3.0.0' }, membersAt(0, false), false, false],
  ['prepares a rollback', { b: '4.0.0', c: '4.0.0' }, membersAt(5, true), true, false],
] as const)
  test(`the leader of a group that ${group} makes ${mayClaim ? 'a' : 'no'} claim`, (t) => {
    const { gate } = gateOf(versions, allowRollback);
    gate.afterWrite(members);
    t.is(gate.mayClaim, mayClaim);
  });

test('before a claim leaves the node, its folder and its connections are closed to 3.0.0', (t) => {
  const { gate, steps } = gateOf({ b: '4.0.0', c: '3.0.0' });
  gate.afterWrite(membersAt(1, false));
  t.is(gate.refuse(helloOf('c', '3.0.0')), null);
  const claimed = membersAt(2, true);
  gate.beforeSend(claimed);
  t.deepEqual(steps, ['unmark', 'mark', 'disconnect c']);
  t.like(gate.refuse(helloOf('c', '3.0.0')), { reason: 'otherVersion' });
  t.is(gate.refuse(helloOf('b', '4.0.0')), null);
  gate.afterWrite(claimed);
  t.is(steps.length, 3);
});

test('the folder opens to 3.0.0 again only when the removal of the claim is durable', (t) => {
  const { gate, steps } = gateOf({}, true);
  gate.afterWrite(membersAt(1, true));
  const removed = membersAt(2, false);
  gate.beforeSend(removed);
  t.deepEqual(steps, ['mark']);
  gate.afterWrite(removed);
  t.deepEqual(steps, ['mark', 'unmark']);
  t.is(gate.refuse(helloOf('c', '3.0.0')), null);
});

test('a replica that lags behind a rollback accepts a leader of 3.0.0 with a newer configuration', (t) => {
  const { gate } = gateOf({});
  gate.afterWrite(membersAt(5, true));
  t.not(gate.refuse(helloOf('b', '3.0.0', 5)), null);
  t.is(gate.refuse(helloOf('b', '3.0.0', 6)), null);
});
