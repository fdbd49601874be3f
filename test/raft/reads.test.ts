/**
 * Linearizable reads (§6.4): a leader confirms its leadership with a heartbeat sent after the read request.
 */
import test from 'ava';
import type { AppendEntries } from '../../src/raft/messages.js';
import { followerOf, leader, type TestNode } from './harness.js';
import type { Outcome } from './outcome.js';
import { at, h, members } from './setup.js';

function heartbeatsIn({ sent }: Outcome): AppendEntries[] {
  return sent.flatMap((message) =>
    message.type === 'appendEntries' && message.entries.length === 0 ? [message] : [],
  );
}

/** A leader whose first entry is committed. */
function readyLeader(voters = ['n1', 'n2', 'n3']): TestNode {
  const node = leader({ voters });
  for (const effect of node.effects.slice()) {
    if (effect.type !== 'send' || effect.message.type !== 'appendEntries') continue;
    node.peer(effect.message.to).repliesToAppend(effect.message);
  }
  node.advance(1);
  return node;
}

test('only a leader accepts a read', (t) => {
  t.deepEqual(followerOf('n2').asksToRead(1).replies, [{ type: 'notLeader', leaderId: 'n2' }]);
});

test('§6.4 a read completes when a quorum acknowledges a heartbeat sent after the request', (t) => {
  const node = readyLeader();
  const earlier = heartbeatsIn(node.fire('heartbeat'));
  node.advance(1);
  const asked = node.asksToRead(1);
  t.deepEqual(asked.replies, []);
  t.is(heartbeatsIn(asked).length, 2);
  // A heartbeat sent before the read does not confirm current leadership.
  for (const message of earlier) t.deepEqual(node.peer(message.to).repliesToAppend(message).replies, []);
  const [proof] = heartbeatsIn(asked);
  if (proof === undefined) return t.fail();
  t.deepEqual(node.peer(proof.to).repliesToAppend(proof).replies, [
    { type: 'readable', index: at(1, 1).index },
  ]);
});

test('§6.4 the read index is the commit index at the time of the request', (t) => {
  const node = readyLeader();
  const proof = heartbeatsIn(node.asksToRead(1));
  const [batch] = node
    .propose('later')
    .sent.flatMap((message) => (message.type === 'appendEntries' && message.to === 'n2' ? [message] : []));
  if (batch === undefined) return t.fail();
  const { replies } = node.peer('n2').repliesToAppend(batch);
  t.like(replies, [
    { type: 'committed', index: 2 },
    { type: 'readable', index: 1 },
  ]);
  t.deepEqual(
    proof.map(({ leaderCommit }) => Number(leaderCommit)),
    [1, 1],
  );
});

test('reads that arrive during a heartbeat round share the next round', (t) => {
  const node = readyLeader();
  const [proof] = heartbeatsIn(node.asksToRead(1));
  if (proof === undefined) return t.fail();
  node.advance(0.1);
  for (const requestId of [2, 3]) t.deepEqual(node.asksToRead(requestId).effects, []);
  const replied = node.peer(proof.to).repliesToAppend(proof);
  t.is(replied.replies.length, 1);
  const next = heartbeatsIn(replied);
  t.is(next.length, 2);
  const [second] = next;
  if (second === undefined) return t.fail();
  t.is(node.peer(second.to).repliesToAppend(second).replies.length, 2);
});

test('§6.4 a new leader serves no read until an entry of its own term is committed', (t) => {
  const node = leader({ term: 1, log: [1, 1] });
  t.deepEqual(node.asksToRead(1).effects, []);
  const [batch] = node.effects.flatMap((effect) =>
    effect.type === 'send' && effect.message.type === 'appendEntries' ? [effect.message] : [],
  );
  if (batch === undefined) return t.fail();
  const { replies, sent } = node.peer(batch.to).repliesToAppend(batch);
  // The batch was sent at the election, at the same instant as the read.
  t.deepEqual(replies, [{ type: 'readable', index: at(2, 3).index }]);
  t.deepEqual(sent, []);
});

test('a leader that steps down redirects pending reads to the next leader', (t) => {
  const node = readyLeader();
  node.asksToRead(1);
  node.advance(h);
  const outcome = node.peer('n2').appends({ term: 9 });
  t.deepEqual(outcome.replies, [{ type: 'notLeader', leaderId: null }]);
});

test('a sole voter serves a read without a heartbeat round', (t) => {
  t.like(leader({ voters: ['n1'] }).asksToRead(1).replies, [{ type: 'readable' }]);
});

test('a leader that becomes the sole voter completes the reads that were waiting for peers', (t) => {
  const node = readyLeader(['n1', 'n2']);
  const [joint] = node.changeMembers(members(['n1']), members(['n1', 'n2'])).all('appendEntries');
  if (joint === undefined) return t.fail();
  node.advance(1);
  t.deepEqual(node.asksToRead(7).replies, []);
  // This message predates the read, and n2 may never reply again because it is no longer a member.
  t.like(node.peer('n2').repliesToAppend(joint).replies, [{ type: 'membersChanged' }, { type: 'readable' }]);
});
