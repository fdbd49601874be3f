/** A preferred follower measures its disk again when its slow report is old. */
import test from 'ava';
import { writesTerm } from '../../../src/raft/effects.js';
import { recordWriteLatency } from '../../../src/raft/extensions/disks.js';
import { followerOf } from '../harness.js';
import { T } from '../setup.js';

for (const [what, priority, tookMs, expected] of [
  ['regression: a preferred follower whose last write took T', 1, T, [21, 42]],
  ['a preferred follower whose last write took less', 1, T - 1, []],
  ['a follower that does not outrank its leader', 0, T, []],
] as const)
  test(`${what} rewrites its hard state ${expected.length === 0 ? 'never' : 'every 20 T'}`, (t) => {
    const node = followerOf('n2', { options: { priorities: { n1: priority } } });
    recordWriteLatency(node.state, node.state.id, tookMs);
    const rewrites: number[] = [];
    for (let timeouts = 1; timeouts <= 50; timeouts += 1) {
      node.advance(T);
      const write = node
        .peer('n2')
        .appends()
        .effects.find((effect) => effect.type === 'persist');
      if (write === undefined) continue;
      t.false(writesTerm(write));
      rewrites.push(timeouts);
      recordWriteLatency(node.state, node.state.id, tookMs);
    }
    t.deepEqual(rewrites, expected);
  });
