/** Which difference halts a node, and how the node records that. */
import test from 'ava';
import { asLogIndex } from '../../../../src/raft/brands.js';
import { nodeEventLoop } from '../../../../src/base/time/clock.js';
import { DivergenceHalt } from '../../../../src/runtime/actor/apply/divergence-halt.js';
import { OutcomeComparison } from '../../../../src/runtime/actor/apply/outcome-comparison.js';
import { initialHardState, type Divergence } from '../../../../src/runtime/storage/store.js';
import { follower } from '../../../raft/harness.js';

const divergence = { leader: 'n1', firstIndex: 5, lastIndex: 7 };

/** Halts a node whose store refuses the first records. */
function halt({ refusals = 0, snapshotIndex = 0 }) {
  const seen = { text: '', recorded: [] as Divergence[], timers: [] as (() => void)[] };
  let attempts = 0;
  new DivergenceHalt({
    loop: { after: (_ms, run) => (seen.timers.push(run), () => {}) },
    store: {
      initial: { hardState: initialHardState, base: null, entries: [], snapshot: null },
      haltFile: '/data/halted',
      recordDivergence(found) {
        attempts += 1;
        if (attempts <= refusals) throw new Error('ENOSPC');
        seen.recorded.push(found);
      },
    },
    applier: { appliedIndex: asLogIndex(7), snapshotIndex, haltDiverged: (text) => void (seen.text = text) },
    report: () => {},
  }).halt(divergence);
  return seen;
}

test('a node with a full disk halts, says that the halt is not recorded, and records it later', (t) => {
  const { text, recorded, timers } = halt({ refusals: 2 });
  t.regex(text, /Do not restart it before that file exists.*ENOSPC/u);
  for (const run of timers) run();
  t.is(timers.length, 2);
  t.deepEqual(recorded, [divergence]);
});

test('the text warns against deleting the file if the snapshot includes the commands', (t) => {
  t.regex(halt({ snapshotIndex: 5 }).text, /delete the file only if the leader was wrong/u);
  t.notRegex(halt({ snapshotIndex: 4 }).text, /snapshot/u);
});

test('only a checksum from the accepted leader halts a node', (t) => {
  const heartbeat = follower({ id: 'n2', term: 1 }).peer('n1').appendEntries();
  const halts: Divergence[] = [];
  let isAccepted = false;
  const comparison = new OutcomeComparison({
    loop: nodeEventLoop,
    followers: () => [],
    isStopping: () => false,
    appliedIndex: () => 1,
    isFromLeader: () => isAccepted,
    diverged: (found) => void halts.push(found),
    report: () => {},
  });
  comparison.outcomes.note(1, '1');
  const outcomes = { asked: null, told: [1, 1, 0], values: 0 } as const;
  comparison.observe({ ...follower().peer('n3').appendReply(heartbeat), outcomes });
  comparison.observe({ ...heartbeat, outcomes });
  t.is(halts.length, 0);
  isAccepted = true;
  comparison.observe({ ...heartbeat, outcomes });
  t.deepEqual(halts, [{ leader: 'n1', firstIndex: 1, lastIndex: 1 }]);
});
