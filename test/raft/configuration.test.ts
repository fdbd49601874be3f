/** Which members vote, which are asked for votes, and which receive entries. */
import test from 'ava';
import { asNodeId } from '../../src/raft/brands.js';
import {
  isSameConfiguration,
  isSoleVoter,
  isVoter,
  otherMembers,
  otherVoters,
} from '../../src/raft/configuration.js';
import { members } from './setup.js';

const a = asNodeId('a');
const b = asNodeId('b');
const joint = members(['a', 'b'], ['b', 'c', 'd'], ['e', 'a']);

test('§4.3 a voter of either half of a joint configuration is a voter; a learner or a non-member is not', (t) => {
  t.deepEqual(
    ['a', 'b', 'c', 'd', 'e', 'z'].map((id) => isVoter(joint, asNodeId(id))),
    [true, true, true, true, false, false],
  );
  t.false(isVoter(members([]), a));
});

test('§4.3 the other voters are listed once each, even if in both halves, and exclude the node itself', (t) => {
  t.deepEqual(otherVoters(joint, b), ['a', 'c', 'd'].map(asNodeId));
  t.deepEqual(otherVoters(joint, asNodeId('z')), ['a', 'b', 'c', 'd'].map(asNodeId));
});

test('§4.2.1 entries go to the other voters and then to the learners, to each once', (t) => {
  t.deepEqual(otherMembers(joint, b), ['a', 'c', 'd', 'e'].map(asNodeId));
  t.deepEqual(otherMembers(joint, asNodeId('e')), ['a', 'b', 'c', 'd'].map(asNodeId));
});

test('a sole voter is the only voter of its configuration, regardless of learners', (t) => {
  t.true(isSoleVoter(members(['a'], null, ['b']), a, undefined));
  t.true(isSoleVoter(members(['a'], ['a']), a, undefined));
  t.false(isSoleVoter(members(['a'], ['a', 'b']), a, undefined));
  t.false(isSoleVoter(members(['a'], ['b']), a, undefined));
  t.false(isSoleVoter(members(['b'], null, ['a']), a, undefined));
  t.false(isSoleVoter(members([]), a, undefined));
});

test('configurations are equal if they have the same members in the same roles, in any order', (t) => {
  const same = members(['b', 'a'], ['d', 'c', 'b'], ['a', 'e']);
  t.true(isSameConfiguration(joint, same));
  for (const other of [
    members(['a'], ['b', 'c', 'd'], ['e', 'a']),
    members(['a', 'c'], ['b', 'c', 'd'], ['e', 'a']),
    members(['a', 'b'], ['b', 'c'], ['e', 'a']),
    members(['a', 'b'], null, ['e', 'a']),
    members(['a', 'b'], [], ['e', 'a']),
    members(['a', 'b'], ['b', 'c', 'd'], ['e']),
  ]) {
    t.false(isSameConfiguration(joint, other));
    t.false(isSameConfiguration(other, joint));
  }
  t.false(isSameConfiguration(members(['a'], null), members(['a'], [])));
});
