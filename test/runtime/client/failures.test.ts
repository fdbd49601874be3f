import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import type { NodeStatus } from '../../../src/runtime/actor/node-status.js';
import type { NodeFailure } from '../../../src/runtime/supervision/node-health.js';
import { Failures } from '../../../src/runtime/client/failures.js';
import type { SupervisorEvent } from '../../../src/runtime/supervision/events.js';
import { asNodeId } from '../../../src/raft/brands.js';

const members = { voters: ['a', 'b', 'c'].map(asNodeId), oldVoters: null, learners: [asNodeId('d')] };

async function failuresOf(states: Record<string, NodeFailure['state']>, local?: string): Promise<Failures> {
  const failures = new Failures({
    localId: local === undefined ? null : asNodeId(local),
    learners: members.learners,
    started: () => [...members.voters, ...members.learners],
    peek: async () => new Map(),
    onWeighed: () => {},
  });
  for (const [id, state] of Object.entries(states))
    failures.set(asNodeId(id), { code: 'nodeDown', reason: `${id} broke`, state });
  // A new failure counts only after `peek` has resolved.
  await setImmediate();
  return failures;
}

test('failed learners and former members do not count against the quorum', async (t) => {
  t.is((await failuresOf({ a: 'failed', d: 'failed', gone: 'failed' })).outage, null);
});

test('an outage is final only if a majority will not be restarted', async (t) => {
  t.like((await failuresOf({ a: 'failed', b: 'looping' })).outage, { isFinal: false });
  const outage = (await failuresOf({ b: 'failed', a: 'failed' })).outage;
  t.true(outage?.isFinal);
  t.is(outage?.error.message, 'No leader can be elected because a and b have failed. a broke');
  t.deepEqual(outage?.error.details, { nodes: ['a', 'b'] });
});

test('during a membership change, a failed majority of the old voters is an outage too', async (t) => {
  const joint = { ...members, oldVoters: ['a', 'x', 'y'].map(asNodeId) };
  const failures = await failuresOf({ x: 'failed' });
  failures.setMembers(joint);
  failures.set(asNodeId('y'), { code: 'nodeDown', reason: 'y broke', state: 'failed' });
  await setImmediate();
  t.true(failures.outage?.isFinal);
});

test('regression: the replies after a failure do not undo a membership that was reported meanwhile', async (t) => {
  const replies = Promise.resolve(
    new Map([[asNodeId('a'), { configuration: members, commitIndex: 1 } as unknown as NodeStatus]]),
  );
  const failures = new Failures({
    localId: null,
    learners: [],
    started: () => members.voters,
    peek: () => replies,
    onWeighed: () => {},
  });
  failures.set(asNodeId('b'), { code: 'nodeDown', reason: 'b broke', state: 'failed' });
  const changed = { ...members, voters: ['a', 'c', 'e'].map(asNodeId) };
  failures.setMembers(changed);
  await setImmediate();
  t.is(failures.members, changed);
});

test('a replica whose own node has failed does not wait for a leader, but may use one', async (t) => {
  t.like((await failuresOf({ a: 'failed' }, 'a')).outage, { isFinal: false });
  t.is((await failuresOf({ a: 'looping' }, 'a')).outage, null);
});

test('regression: nodes in a crash loop count only while one of them is down, with the latest cause', async (t) => {
  const failures = await failuresOf({ a: 'looping', b: 'looping' });
  const messageAfter = (id: string, fields: object): string | undefined => {
    const change = failures.changeBy({ node: id, ...fields } as SupervisorEvent);
    if (change !== undefined) failures.set(asNodeId(id), change);
    return failures.outage?.error.message;
  };
  t.regex(messageAfter('b', { type: 'restarted' }) ?? '', /a and b have failed\. a broke/u);
  t.is(messageAfter('a', { type: 'restarted' }), undefined);
  t.is(messageAfter('a', { type: 'exited', planned: true, reason: 'crash() was called' }), undefined);
  t.regex(
    messageAfter('b', { type: 'exited', planned: false, reason: 'a new cause' }) ?? '',
    /a new cause$/u,
  );
});
