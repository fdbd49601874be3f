/** Which messages take priority over bulk traffic. */
import test from 'ava';
import { isControlMessage } from '../../src/raft/messages.js';
import { follower } from './harness.js';
import { command } from './setup.js';

test('pitfall 12: vote requests, empty heartbeats and their replies are control messages; entries and their replies are not', (t) => {
  const peer = follower().peer('n2');
  const empty = peer.appendEntries();
  const full = peer.appendEntries({ entries: [command(0, 1)] });
  for (const message of [empty, peer.appendReply(empty), peer.preVoteReply(), peer.voteReply()]) {
    t.true(isControlMessage(message));
  }
  const node = follower();
  for (const message of [...node.fire('election').sent, ...node.peer('n2').repliesToPreVote().sent]) {
    t.true(isControlMessage(message));
  }
  t.false(isControlMessage(full));
  t.false(isControlMessage(peer.appendReply(full)));
  t.false(isControlMessage(peer.appendReply(full, { term: 9 })));
});
