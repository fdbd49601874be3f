/**
 * Checks vote counting against an independent definition, for every small configuration and every set of
 * replies.
 */
import test from 'ava';
import { createBallot, isLost, isQuorum, isWon, quorumValue, recordVote } from '../../src/raft/ballot.js';
import { asNodeId, type NodeId } from '../../src/raft/brands.js';
import type { Configuration } from '../../src/raft/configuration.js';
import { members } from './setup.js';

const ids = ['a', 'b', 'c', 'd', 'e'].map(asNodeId);
const outsider = asNodeId('z');

/** Every assignment of `values` to `slots` positions. */
function* assignments<Value>(slots: number, values: readonly Value[]): Generator<Value[]> {
  if (slots === 0) yield [];
  else for (const rest of assignments(slots - 1, values)) for (const value of values) yield [value, ...rest];
}

function subsets(of: readonly NodeId[]): NodeId[][] {
  return [...assignments(of.length, [true, false])].map((chosen) => of.filter((_, place) => chosen[place]));
}

/** A majority by definition: a set that intersects every other set of the same size. */
function isMajority(voters: readonly NodeId[], chosen: readonly NodeId[]): boolean {
  const inside = voters.filter((id) => chosen.includes(id));
  return subsets(voters)
    .filter((other) => other.length === inside.length)
    .every((other) => other.some((id) => inside.includes(id)));
}

function isMajorityOfBoth({ voters, oldVoters }: Configuration, chosen: readonly NodeId[]): boolean {
  return (
    voters.length > 0 && isMajority(voters, chosen) && (oldVoters === null || isMajority(oldVoters, chosen))
  );
}

/** Every simple configuration of 1 to 5 voters, and every joint one over four nodes. */
const configurations: readonly Configuration[] = [
  ...ids.map((_, last) => members(ids.slice(0, last + 1), null, ['learner'])),
  ...subsets(ids.slice(0, 4)).flatMap((voters) =>
    subsets(ids.slice(0, 4)).map((oldVoters) => members(voters, oldVoters)),
  ),
].filter(({ voters, oldVoters }) => voters.length > 0 && oldVoters?.length !== 0);

function universeOf({ voters, oldVoters }: Configuration): NodeId[] {
  return [...new Set([...voters, ...(oldVoters ?? [])])];
}

test('the quorum size is the smallest for which any two quorums intersect, for 1 to 9 voters', (t) => {
  for (let count = 1; count <= 9; count += 1) {
    const voters = Array.from({ length: count }, (_, at) => asNodeId(`v${at}`));
    const least = voters.findIndex((_, last) => isQuorum(members(voters), voters.slice(0, last + 1))) + 1;
    t.true(2 * least > count && 2 * (least - 1) <= count);
  }
});

test('§5.2 §4.3 the quorum test matches the definition for every subset of every small configuration, simple or joint', (t) => {
  t.is(configurations.length, 5 + 15 * 15);
  for (const configuration of configurations) {
    for (const chosen of subsets([...universeOf(configuration), outsider])) {
      t.is(isQuorum(configuration, chosen), isMajorityOfBoth(configuration, chosen));
    }
  }
});

test('§5.2 §4.3 for every set of replies, a ballot is won by a quorum of grants and lost once it cannot be won', (t) => {
  for (const configuration of configurations) {
    const universe = universeOf(configuration);
    for (const replies of assignments(universe.length, ['granted', 'refused', 'silent'])) {
      const ballot = createBallot(configuration);
      for (const [place, id] of universe.entries()) {
        if (replies[place] !== 'silent') recordVote(ballot, id, replies[place] === 'granted');
      }
      const by = (...kinds: string[]): NodeId[] =>
        universe.filter((_, place) => kinds.includes(replies[place] ?? ''));
      t.is(isWon(ballot), isMajorityOfBoth(configuration, by('granted')));
      t.is(isLost(ballot), !isMajorityOfBoth(configuration, by('granted', 'silent')));
    }
  }
});

test('a reply from a learner or a non-member does not affect the ballot', (t) => {
  const ballot = createBallot(members(['a', 'b', 'c'], null, ['learner']));
  for (const id of ['learner', 'z', 'y']) t.true(recordVote(ballot, asNodeId(id), true));
  t.false(isWon(ballot));
  t.false(isLost(ballot));
  for (const id of ['x', 'w', 'v']) recordVote(ballot, asNodeId(id), false);
  t.false(isLost(ballot));
});

test('only a peer’s first reply counts, for every order of two replies', (t) => {
  for (const first of [true, false]) {
    for (const second of [true, false]) {
      const ballot = createBallot(members(['a', 'b', 'c']));
      t.true(recordVote(ballot, asNodeId('b'), first));
      t.false(recordVote(ballot, asNodeId('b'), second));
      t.deepEqual(ballot.granted, first ? ['b'] : []);
      t.deepEqual(ballot.refused, first ? [] : ['b']);
    }
  }
});

test('§5.3 §4.3 the quorum value is the largest that a quorum has reached, for every small configuration and values 0 to 2', (t) => {
  for (const configuration of configurations) {
    const universe = universeOf(configuration);
    for (const values of assignments(universe.length, [0, 1, 2])) {
      const valueOf = (id: NodeId): number => values[universe.indexOf(id)] ?? 99;
      const expected = [2, 1, 0].find((value) =>
        isMajorityOfBoth(
          configuration,
          universe.filter((id) => valueOf(id) >= value),
        ),
      );
      t.is(quorumValue(configuration, valueOf), expected ?? NaN);
    }
  }
});

test('with no voters there is no quorum: every ballot is lost and no quorum value is reached', (t) => {
  const ballot = createBallot(members([]));
  recordVote(ballot, outsider, true);
  t.false(isWon(ballot));
  t.true(isLost(ballot));
  t.false(isQuorum(members([]), [outsider]));
  t.is(
    quorumValue(members([]), () => 5),
    Number.NEGATIVE_INFINITY,
  );
});

test('regression: the quorum value of a large group takes a linear number of comparisons', (t) => {
  const voters = Array.from({ length: 101 }, (_, at) => asNodeId(`n${at}`));
  for (const step of [0, 1, 37, 100]) {
    let reads = 0;
    const counted = (value: number) => ({ valueOf: () => ((reads += 1), value) }) as number;
    const found = quorumValue({ voters, oldVoters: null, learners: [] }, (_, at) =>
      counted((at * step) % 101),
    );
    t.is(Number(found), step === 0 ? 0 : 50);
    t.true(reads < 12 * voters.length, `${reads}`);
  }
});
