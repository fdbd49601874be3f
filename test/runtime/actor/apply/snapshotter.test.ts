/** When snapshots are due, and what a node does when one is damaged or cannot be saved. */
import { crc32 } from 'node:zlib';
import test from 'ava';
import { Snapshotter } from '../../../../src/runtime/actor/apply/snapshotter.js';
import { entryBytes } from '../../../../src/base/limits.js';
import { baseAt, type Snapshot } from '../../../../src/raft/log.js';
import type { SnapshotPart } from '../../../../src/raft/messages.js';
import { asLogIndex } from '../../../../src/raft/brands.js';
import { follower } from '../../../raft/harness.js';
import { at } from '../../../raft/setup.js';
import { FakeLoop } from '../fake-loop.js';

const data = new TextEncoder().encode('balance 1000');

function fail(reason: string | undefined): void {
  if (reason !== undefined) throw Object.assign(new Error(reason), { code: reason });
}

function snapshotterOf({ maxDeferredBytes = 0, stateBytes = data.length } = {}) {
  const { state, time } = follower({ term: 1, log: [1, 1] });
  state.commitIndex = asLogIndex(2);
  const stored = { ...baseAt(state.log, 1), bytes: stateBytes };
  state.snapshot = stored;
  const loop = new FakeLoop();
  const seen: string[] = [];
  const faults: { save?: string | undefined; read?: string | undefined } = {};
  const snapshotter = new Snapshotter(
    {
      loop,
      machine: {
        apply: async () => [],
        query: async () => null,
        snapshot: async () => [data],
        restore: async () => {},
        close: async () => {},
      },
      store: {
        initial: { hardState: state, base: null, entries: [], snapshot: stored },
        saveSnapshot: async () => fail(faults.save),
        readSnapshot: async () => (fail(faults.read), data),
      },
      snapshotAfter: 10,
      maxDeferredBytes,
      report: ({ type }) => seen.push(type),
      send: () => seen.push('sent'),
      saved: (type, { sum }) => seen.push(sum === crc32(data) ? type : `${type} with another sum`),
      failed: (error) => seen.push(String(error)),
    },
    {
      submittedIndex: () => state.commitIndex,
      isHalted: () => false,
      restore: async () => void seen.push('restored'),
    },
  );
  /** Lets the snapshotter finish its work, and returns what it has done since the last call. */
  const settle = async (afterMs = 0): Promise<string[]> => {
    await new Promise(setImmediate);
    loop.advance(afterMs);
    snapshotter.takeIfDue(state, time, state.commitIndex);
    await new Promise(setImmediate);
    return seen.splice(0);
  };
  const sendPart = (): void =>
    snapshotter.sendPart({
      type: 'sendPart',
      message: { snapshot: stored, offset: 0 } as Omit<SnapshotPart, 'data'>,
    });
  const receive = (bytes: Uint8Array, sum: Pick<Snapshot, 'sum'> = { sum: crc32(data) }): void => {
    const snapshot = { ...stored, position: at(1, 9), ...sum };
    snapshotter.keepPart({ type: 'keepPart', snapshot, offset: 0, data: bytes.subarray(0, 5) });
    snapshotter.keepPart({ type: 'keepPart', snapshot, offset: 5, data: bytes.subarray(5) });
  };
  return { state, snapshotter, faults, settle, sendPart, receive };
}

test('by default, a snapshot waits until the log is half as large as the state', async (t) => {
  const { snapshotter, settle } = snapshotterOf({
    maxDeferredBytes: Infinity,
    stateBytes: 2_000 * entryBytes,
  });
  snapshotter.count(999, 0);
  t.deepEqual(await settle(), []);
  snapshotter.count(1, 0);
  t.deepEqual(await settle(), ['snapshotTaken']);
});

test('an explicit snapshotAfter counts entries, however large the state is', async (t) => {
  const { snapshotter, settle } = snapshotterOf({ stateBytes: 1e9 });
  snapshotter.count(9, 0);
  t.deepEqual(await settle(), []);
  snapshotter.count(1, 0);
  t.deepEqual(await settle(), ['snapshotTaken']);
});

test('regression: a full disk fails the snapshot, and not the node', async (t) => {
  const { snapshotter, faults, settle } = snapshotterOf();
  faults.save = 'ENOSPC';
  snapshotter.count(10, 0);
  t.deepEqual(await settle(), ['snapshotFailed']);
  t.deepEqual(await settle(), []);
  faults.save = undefined;
  snapshotter.count(10, 0);
  t.deepEqual(await settle(), ['snapshotTaken']);
});

test('regression: a damaged snapshot is not sent, but replaced, with a backoff while that fails', async (t) => {
  const { faults, settle, sendPart } = snapshotterOf();
  Object.assign(faults, { read: 'its checksum does not match', save: 'ENOSPC' });
  sendPart();
  t.deepEqual(await settle(), ['snapshotDamaged', 'snapshotFailed']);
  faults.save = undefined;
  sendPart();
  t.deepEqual(await settle(1000), []);
  sendPart();
  t.deepEqual(await settle(), ['snapshotTaken']);
  // A part of the old snapshot that was still asked for is no new damage.
  sendPart();
  t.deepEqual(await settle(1000), []);
});

test('a lack of descriptors is not taken for damage', async (t) => {
  const { faults, settle, sendPart } = snapshotterOf();
  faults.read = 'EMFILE';
  sendPart();
  t.deepEqual(await settle(), []);
  faults.read = undefined;
  sendPart();
  t.deepEqual(await settle(), ['sent']);
});

test('regression: a snapshot that arrives damaged is neither stored nor restored, and is asked for again', async (t) => {
  const { settle, receive } = snapshotterOf();
  receive(new TextEncoder().encode('balance 9000'));
  t.deepEqual(await settle(), ['snapshotDamaged']);
  t.deepEqual(await settle(1000), ['snapshotDiscarded']);
  receive(data);
  t.deepEqual(await settle(), ['restored', 'snapshotInstalled']);
});

test("the leader's snapshot is asked for again if it cannot be saved", async (t) => {
  const { faults, settle, receive } = snapshotterOf();
  faults.save = 'ENOSPC';
  receive(data);
  t.deepEqual(await settle(1000), ['snapshotFailed', 'snapshotDiscarded']);
});

test('a snapshot that was stored without a checksum is installed, and gets one', async (t) => {
  const { settle, receive } = snapshotterOf();
  receive(data, {});
  t.deepEqual(await settle(), ['restored', 'snapshotInstalled']);
});

test('regression: a shutdown during a snapshot is not reported as a failure', async (t) => {
  const { snapshotter, faults, settle, receive } = snapshotterOf();
  faults.save = 'the store is closed';
  receive(data);
  snapshotter.close();
  t.deepEqual(await settle(1000), []);
});

test('regression: the size of a saved snapshot counts before the core has learned of it', async (t) => {
  const { state, snapshotter, settle } = snapshotterOf({ maxDeferredBytes: Infinity, stateBytes: 1e9 });
  state.snapshot = null;
  snapshotter.count(10, 0);
  t.deepEqual(await settle(), []);
});
