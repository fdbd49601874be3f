/** A proposal that names a term enters the log only in that term. */
import test from 'ava';
import { asTerm } from '../../../src/raft/brands.js';
import { leader, type TestNode } from '../harness.js';
import { Outcome } from '../outcome.js';

function answer(node: TestNode, outcome: Outcome): void {
  for (const request of outcome.all('appendEntries')) node.peer(request.to).repliesToAppend(request);
}

for (const isStarved of [false, true])
  test(`a ${isStarved ? 'starved' : 'healthy'} leader appends the proposals for its term, and refuses those for another`, (t) => {
    const node = leader({ isReplica: true });
    node.state.isStarved = isStarved;
    answer(node, new Outcome(node.effects));
    const term = node.state.currentTerm;

    const first = node.propose('own', 1, term);
    node.propose('earlier', 2, asTerm(term - 1));
    node.propose('any', 3);
    node.propose('later', 4, asTerm(term + 1));
    answer(node, first);

    const { writes, replies } = new Outcome(node.effects);
    const payloads = writes.flatMap(({ entries }) => entries.map(({ payload }) => payload));
    t.deepEqual(
      payloads.flatMap((payload) => (payload.type === 'command' ? payload.json : [])),
      ['"own"', '"any"'],
    );
    t.is(replies.filter(({ type }) => type === 'notLeader').length, 2);
  });
