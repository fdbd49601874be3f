import test from 'ava';
import type { NodeFailure } from '../../src/supervision/node-health.js';
import { Failures } from '../../src/client/failures.js';
import type { SupervisorEvent } from '../../src/supervision/events.js';
import { asNodeId } from '../../src/raft/brands.js';

const members = { voters: ['a', 'b', 'c'].map(asNodeId), oldVoters: null, learners: [asNodeId('d')] };

function failuresOf(states: Record<string, NodeFailure['state']>, local?: string): Failures {
  const failures = new Failures(local === undefined ? null : asNodeId(local));
  for (const [id, state] of Object.entries(states))
    failures.set(asNodeId(id), { code: 'nodeDown', reason: `${id} broke`, state });
  return failures;
}

test('failed learners and former members do not count against the quorum', (t) => {
  t.is(failuresOf({ a: 'failed', d: 'failed', gone: 'failed' }).outageOf(members), null);
});

test('an outage is final only if a majority will not be restarted', (t) => {
  t.like(failuresOf({ a: 'failed', b: 'looping' }).outageOf(members), { isFinal: false });
  const outage = failuresOf({ b: 'failed', a: 'failed' }).outageOf(members);
  t.true(outage?.isFinal);
  t.is(outage?.error.message, 'No leader can be elected because a and b have failed. a broke');
  t.deepEqual(outage?.error.details, { nodes: ['a', 'b'] });
});

test('during a membership change, a failed majority of the old voters is an outage too', (t) => {
  const joint = { ...members, oldVoters: ['a', 'x', 'y'].map(asNodeId) };
  t.true(failuresOf({ x: 'failed', y: 'failed' }).outageOf(joint)?.isFinal);
});

test('a replica whose own node has failed does not wait for a leader, but may use one', (t) => {
  t.like(failuresOf({ a: 'failed' }, 'a').outageOf(members), { isFinal: false });
  t.is(failuresOf({ a: 'looping' }, 'a').outageOf(members), null);
});

test('regression: nodes in a crash loop count only while one of them is down, with the latest cause', (t) => {
  const failures = failuresOf({ a: 'looping', b: 'looping' });
  const messageAfter = (id: string, fields: object): string | undefined => {
    const change = failures.changeBy({ node: id, ...fields } as SupervisorEvent);
    if (change !== undefined) failures.set(asNodeId(id), change);
    return failures.outageOf(members)?.error.message;
  };
  t.regex(messageAfter('b', { type: 'restarted' }) ?? '', /a and b have failed\. a broke/u);
  t.is(messageAfter('a', { type: 'restarted' }), undefined);
  t.is(messageAfter('a', { type: 'exited', planned: true, reason: 'crash() was called' }), undefined);
  t.regex(
    messageAfter('b', { type: 'exited', planned: false, reason: 'a new cause' }) ?? '',
    /a new cause$/u,
  );
});
