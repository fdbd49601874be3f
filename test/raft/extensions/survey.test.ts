/** Who is asked to probe whom, and what a probe does. */
import test from 'ava';
import { followerOf, leader } from '../harness.js';

test('a survey names only followers whose current incarnation has reported', (t) => {
  const node = leader({ voters: ['n1', 'n2', 'n3', 'n4'] });
  /** Runs heartbeats over long links, and returns all followers that the later ones name. */
  const named = (reporting: readonly string[], incarnation: number): string[] =>
    Array.from({ length: 12 }, () => {
      const heartbeats = node.fire('heartbeat').all('appendEntries');
      node.advance(10);
      for (const request of heartbeats) {
        const reply = node.peer(request.to, incarnation).appendReply(request);
        node.receive(request.survey && reporting.includes(request.to) ? { ...reply, roundTrips: [] } : reply);
      }
      return heartbeats[0]?.survey ?? [];
    }).flat();
  t.deepEqual(new Set(named(['n2', 'n3'], 1)), new Set(['n2', 'n3']));
  t.deepEqual(new Set(named(['n2', 'n4'], 2)), new Set(['n2', 'n4']));
});

test('a follower probes the named voters and reports the round trip, and a probe changes nothing at its recipient', (t) => {
  const node = followerOf('n2', { term: 5 });
  const other = followerOf('n2', { id: 'n3' });
  const survey = (...ids: string[]) =>
    node.receive({ ...node.peer('n2').appendEntries(), survey: ids.map((id) => node.peer(id).id) });
  const before = other.snapshot();
  const echo = other.receive(survey('n1', 'n3', 'n9').message('probe')).message('probeReply');
  t.deepEqual(other.snapshot(), before);
  node.advance(12);
  node.receive(echo);
  t.like(survey().message('appendEntriesReply'), { roundTrips: [['n3', 12]] });
});
