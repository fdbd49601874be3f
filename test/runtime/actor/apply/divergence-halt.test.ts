/** Which difference halts a node, and how the node records that. */
import test from 'ava';
import { asLogIndex } from '../../../../src/raft/brands.js';
import { nodeEventLoop } from '../../../../src/base/time/clock.js';
import { DivergenceHalt } from '../../../../src/runtime/actor/apply/divergence-halt.js';
import { OutcomeComparison } from '../../../../src/runtime/actor/apply/outcome-comparison.js';
import { Outcomes } from '../../../../src/runtime/machine/outcomes.js';
import { initialHardState, type Divergence } from '../../../../src/runtime/storage/store.js';
import { follower } from '../../../raft/harness.js';

const divergence = { leader: 'n1', firstIndex: 5, lastIndex: 7 };

/** Halts a node whose store refuses the first records. */
function haltNode({ refusals = 0, snapshotIndex = 0 }) {
  const seen = { text: '', recorded: [] as Divergence[], timers: [] as (() => void)[] };
  let attempts = 0;
  const halted = new DivergenceHalt({
    loop: { after: (_ms, run) => (seen.timers.push(run), () => {}) },
    store: {
      initial: { hardState: initialHardState, base: null, entries: [], snapshot: null },
      haltFile: '/data/halted',
      clearDivergence() {
        if (refusals > 0) throw new Error('EROFS');
      },
      recordDivergence(found) {
        attempts += 1;
        if (attempts <= refusals) throw new Error('ENOSPC');
        seen.recorded.push(found);
      },
    },
    applier: {
      appliedIndex: asLogIndex(7),
      snapshotIndex,
      haltDiverged: (text) => void (seen.text = text),
      resume: () => void (seen.text = ''),
    },
    report: () => {},
  });
  halted.halt(divergence);
  return Object.assign(seen, { halted });
}

test('a node with a full disk halts, says that the halt is not recorded, and records it later', (t) => {
  const { text, recorded, timers } = haltNode({ refusals: 2 });
  t.regex(text, /Do not restart it before that file exists.*ENOSPC/u);
  for (const run of timers) run();
  t.is(timers.length, 2);
  t.deepEqual(recorded, [divergence]);
});

test('a halt ends only if its record can be deleted', (t) => {
  for (const refusals of [0, 1]) {
    const seen = haltNode({ refusals });
    seen.halted.end(asLogIndex(7));
    t.is(seen.halted.isHalted, refusals > 0);
    t.is(seen.text !== '', refusals > 0);
  }
});

test('the text warns against deleting the file if the snapshot includes the commands', (t) => {
  t.regex(haltNode({ snapshotIndex: 5 }).text, /delete the file only if the leader was wrong/u);
  t.notRegex(haltNode({ snapshotIndex: 4 }).text, /snapshot/u);
});

/** A comparison whose node has applied one entry, and shows a halt by `halt.isHalted`. */
function compare(isFromLeader: () => boolean) {
  const halts: Divergence[] = [];
  const outcomes = new Outcomes();
  outcomes.note(1, '1');
  const index = asLogIndex(1);
  const halt = {
    isHalted: false,
    divergence: null,
    halt: (found: Divergence) => void halts.push(found),
    update: () => {},
    end: () => {},
  };
  const comparison = new OutcomeComparison({
    loop: nodeEventLoop,
    outcomes,
    applier: { appliedIndex: index, commitIndex: index, replayBase: null, replay: async () => {} },
    halt,
    followers: () => [],
    isStopping: () => false,
    isFromLeader,
    report: () => {},
    failed: () => {},
  });
  return { comparison, halt, halts };
}

test('a diverged leader sends no checksum', (t) => {
  const heartbeat = follower({ id: 'n2', term: 1 }).peer('n1').appendEntries();
  const { comparison, halt } = compare(() => false);
  const request = {
    ...follower().peer('n2').appendReply(heartbeat),
    outcomes: { asked: [1, 1], told: null },
  } as const;
  for (const isHalted of [false, true]) {
    halt.isHalted = isHalted;
    comparison.observe(request);
    t.is(comparison.addTo(heartbeat).outcomes === undefined, isHalted);
  }
});

test('only a checksum from the accepted leader halts a node', (t) => {
  const heartbeat = follower({ id: 'n2', term: 1 }).peer('n1').appendEntries();
  let isAccepted = false;
  const { comparison, halts } = compare(() => isAccepted);
  const outcomes = { asked: null, told: [1, 1, 0], values: 0 } as const;
  comparison.observe({ ...follower().peer('n3').appendReply(heartbeat), outcomes });
  comparison.observe({ ...heartbeat, outcomes });
  t.is(halts.length, 0);
  isAccepted = true;
  comparison.observe({ ...heartbeat, outcomes });
  t.is(halts.length, 1);
  t.like(halts[0], { leader: 'n1', firstIndex: 1, lastIndex: 1 });
});
