/** The core simulator passes a long stall to the core as the actor does. */
import test from 'ava';
import { stress } from '../../../src/lab/experiments/stress.js';

test('regression: the core simulator loses no leader that wakes just after its followers, at a long timeout', async (t) => {
  const { cells } = await stress({
    engine: 'simulation',
    contentions: ['hog:1300/4000@follower+stop:1305/4000@current-leader'],
    clients: 0,
    durationMs: 80_000,
    cluster: { nodes: 2, seed: 1, electionTimeoutMs: 1000 },
  });
  t.like(cells[1]?.runs, [{ exerted: true, timedOutGaps: 0 }]);
});
