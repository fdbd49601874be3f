/** How a node applies entries to its state machine and takes snapshots. */
import test from 'ava';
import { Applier } from '../../../../src/runtime/actor/apply/applier.js';
import { nodeEventLoop } from '../../../../src/base/time/clock.js';
import { maxKeptBytes, snapshotBytes } from '../../../../src/base/limits.js';
import { Outcomes } from '../../../../src/runtime/machine/outcomes.js';
import type { Machine } from '../../../../src/runtime/machine/state-machine.js';
import { baseAt, emptyBase, lastPositionOf, type Snapshot } from '../../../../src/raft/log.js';
import { createRandom, drawUint32 } from '../../../../src/raft/random.js';
import type { Reply } from '../../../../src/runtime/actor/node-requests.js';
import { followerOf, leader, type TestNode } from '../../../raft/harness.js';
import type { Outcome } from '../../../raft/outcome.js';
import { at, commands, members } from '../../../raft/setup.js';
import { seedCount } from '../../../support/seeded.js';

/** An applier for the node, with a state machine and a store that complete everything immediately. */
function applierOf(
  { state, time }: TestNode,
  maxDeferredBytes = 0,
): {
  readonly applier: Applier;
  readonly taken: Snapshot[];
  readonly awaited: unknown[];
  readonly replies: (readonly [requestId: number, type: Reply['type']])[];
  advance(): Promise<void>;
} {
  const taken: Snapshot[] = [];
  const awaited: unknown[] = [];
  const replies: [number, Reply['type']][] = [];
  const applier = new Applier({
    outcomes: null,
    loop: nodeEventLoop,
    maxDeferredBytes,
    halted: () => {},
    report: () => {},
    hasSuccessor: () => false,
    machine: {
      apply: async (_entries, range) => {
        awaited.push(range);
        return [];
      },
      query: async () => null,
      snapshot: async () => [],
      restore: async () => {},
      close: async () => {},
    },
    store: {
      initial: { hardState: state, base: null, entries: [], snapshot: null },
      saveSnapshot: async () => {},
      readSnapshot: async () => null,
    },
    snapshotAfter: 10_000,
    reply: (requestId, { type }) => replies.push([requestId, type]),
    send: () => {},
    saved: (_type, snapshot) => taken.push(snapshot),
    failed: (error) => {
      throw error;
    },
  });
  return {
    applier,
    taken,
    awaited,
    replies,
    async advance() {
      applier.advance(state, time);
      await new Promise(setImmediate);
    },
  };
}

/** Appends a committed value of that length. */
function commitLong(node: TestNode, bytes: number): void {
  const { log } = node.state;
  const payload = { type: 'command', json: 'x'.repeat(bytes) } as const;
  const index = at(1, log.entries.length + 1).index;
  log.entries.push({ index, term: node.state.currentTerm, payload });
  node.state.commitIndex = index;
}

test('a leader takes no snapshot while a peer receives the previous one, until the later entries use too much memory', async (t) => {
  const node = leader();
  const { taken, advance } = applierOf(node);
  const [peer] = node.state.leadership?.peers ?? [];
  if (peer === undefined) return t.fail();
  peer.receipt = { index: at(1, 1).index, bytes: 0 };
  peer.contact = node.time;

  commitLong(node, snapshotBytes);
  await advance();
  t.is(taken.length, 0);
  commitLong(node, maxKeptBytes - snapshotBytes - 1000);
  await advance();
  t.is(taken.length, 0);
  commitLong(node, 1000);
  await advance();
  await advance();
  t.is(taken.length, 1);
  // The byte count then starts again from zero.
  commitLong(node, snapshotBytes);
  await advance();
  t.is(taken.length, 1);
  peer.receipt = null;
  await advance();
  t.is(taken.length, 2);
});

test('a large state is snapshotted only after as many bytes have been committed, so that snapshots do not dominate the work', async (t) => {
  const node = leader();
  const { taken, advance } = applierOf(node);
  node.state.snapshot = { ...baseAt(node.state.log, 0), bytes: 3 * snapshotBytes };
  commitLong(node, 3 * snapshotBytes - 1);
  await advance();
  t.is(taken.length, 0);
  commitLong(node, 1);
  await advance();
  await advance();
  t.is(taken.length, 1);
});

test('when a node stops participating, no caller keeps waiting for its commits', async (t) => {
  const node = leader();
  const { applier, replies, advance } = applierOf(node);
  commitLong(node, 1);
  await advance();
  const index = node.state.commitIndex;
  applier.query(1, 'null', index + 1);
  applier.reply(2, { type: 'committed', ...at(1, index + 1) });
  node.storeFails();
  await advance();
  applier.query(3, 'null', index + 1);
  applier.query(4, 'null', index);
  await advance();
  t.deepEqual(replies, [
    [1, 'storeFailed'],
    [2, 'outcomeUnknown'],
    [3, 'storeFailed'],
    [4, 'answered'],
  ]);
});

/**
 * A state machine that only counts applied entries, and a disk. Both complete their next operation only on
 * request.
 */
class Slow {
  /** The index of the last applied entry, which is also the size of a snapshot in bytes. */
  index = 0;
  readonly #work: (() => void)[] = [];
  readonly #writes: (() => void)[] = [];
  saved: Snapshot | null = null;

  readonly machine: Machine = {
    apply: (entries) =>
      later(this.#work, () =>
        entries.map(({ index }) => {
          if (index !== this.index + 1) throw new Error(`${index} is applied behind ${this.index}`);
          this.index = index;
          return String(index);
        }),
      ),
    query: () => later(this.#work, () => String(this.index)),
    snapshot: () => later(this.#work, () => [new Uint8Array(this.index)]),
    restore: (parts) => later(this.#work, () => void (this.index = lengthOf(parts))),
    close: async () => {},
  };

  save(snapshot: Snapshot, parts: readonly Uint8Array[]): Promise<void> {
    return later(this.#writes, () => {
      if (lengthOf(parts) !== snapshot.position.index) throw new Error('a snapshot of another moment');
      this.saved = snapshot;
    });
  }

  /** @returns false if no operation was pending */
  goOn(): boolean {
    const next = this.#work.shift();
    next?.();
    return next !== undefined;
  }

  write(): boolean {
    const next = this.#writes.shift();
    next?.();
    return next !== undefined;
  }
}

function later<T>(queue: (() => void)[], run: () => T): Promise<T> {
  return new Promise((resolve) => queue.push(() => resolve(run())));
}

function lengthOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

test('a slow state machine applies every entry once and in order, whatever snapshots are taken or installed meanwhile', async (t) => {
  const kinds = new Set<string>();
  for (let seed = 0; seed < seedCount(200); seed += 1) {
    const random = createRandom(seed);
    const draw = (below: number): number => drawUint32(random) % below;
    const node = followerOf('n2');
    const slow = new Slow();
    const replies: Reply[] = [];
    const failures: unknown[] = [];
    const take = ({ effects }: Outcome): void => {
      for (const effect of effects) if (effect.type === 'keepPart') applier.keepPart(effect);
      applier.advance(node.state, node.time);
    };
    const applier = new Applier({
      outcomes: null,
      halted: () => {},
      loop: nodeEventLoop,
      maxDeferredBytes: 0,
      report: () => {},
      hasSuccessor: () => false,
      machine: slow.machine,
      store: {
        initial: { hardState: node.state, base: null, entries: [], snapshot: null },
        saveSnapshot: (snapshot, parts) => slow.save(snapshot, parts),
        readSnapshot: async () => null,
      },
      snapshotAfter: 5,
      reply: (_requestId, reply) => replies.push(reply),
      send: () => {},
      saved: (type, snapshot) => {
        kinds.add(type);
        take(node.step({ type, id: 0, snapshot }));
      },
      failed: (error) => failures.push(error),
    });
    const leading = node.peer('n2');
    const { inForce } = emptyBase(members(['n1', 'n2', 'n3']));
    const commit = (more: number): void => {
      const last = lastPositionOf(node.state.log);
      const entries = commands(
        Array.from({ length: more }, () => 1),
        last.index + 1,
      );
      take(leading.appends({ prev: last, entries, commit: last.index + more - draw(more) }));
    };
    let queries = 0;
    for (let turn = 0; turn < 60; turn += 1) {
      const kind = draw(8);
      if (kind < 2) commit(1 + draw(4));
      else if (kind === 2) {
        const index = node.state.commitIndex + 1 + draw(8);
        take(leading.sendsPart({ position: at(1, index), inForce, bytes: index }, 0, index));
      } else if (kind === 3) {
        queries += 1;
        applier.query(queries, 'null', node.state.commitIndex + draw(3));
      } else if (kind < 6) slow.goOn();
      else slow.write();
      await new Promise(setImmediate);
    }
    commit(10);
    commit(1);
    while (slow.goOn() || slow.write()) await new Promise(setImmediate);

    t.deepEqual(failures, [], `seed ${seed}`);
    t.is(slow.index, node.state.commitIndex, `seed ${seed}`);
    t.is(applier.appliedIndex, node.state.commitIndex);
    t.deepEqual(node.state.snapshot, slow.saved, `seed ${seed}`);
    t.is(replies.length, queries);
    for (const answer of replies) t.true(answer.type === 'answered' && Number(answer.result) >= answer.index);
  }
  t.is(kinds.size, 2);
});

test('regression: a long log reaches the state machine in bounded batches, and counts as lag until it is applied', async (t) => {
  const entries = commands(Array.from({ length: 20_000 }, () => 1));
  const { state, time } = followerOf('n2', { term: 1, entries });
  const waiting: (() => void)[] = [];
  let submitted = 0;
  const applier = new Applier({
    loop: nodeEventLoop,
    outcomes: new Outcomes(),
    machine: {
      apply: (batch) => ((submitted += batch.length), later(waiting, () => [])),
      query: async () => null,
      snapshot: async () => ({ failed: 'not needed' }),
      restore: async () => {},
      close: async () => {},
    },
    store: {
      initial: { hardState: state, base: null, entries, snapshot: null },
      saveSnapshot: async () => {},
      readSnapshot: async () => null,
    },
    snapshotAfter: 1e6,
    maxDeferredBytes: 0,
    hasSuccessor: () => false,
    halted: () => {},
    report: () => {},
    reply: () => {},
    send: () => {},
    saved: () => {},
    failed: (error) => t.fail(String(error)),
  });
  const unappliedAfter = (ms: number): number => {
    applier.reportLag(state, { ...time, runningMs: time.runningMs + ms });
    return state.unapplied;
  };
  t.is(unappliedAfter(0), 20_000);
  state.commitIndex = at(1, 20_000).index;
  applier.advance(state, time);
  t.is(submitted, 8192);
  while (applier.appliedIndex < 20_000) {
    waiting.shift()?.();
    await new Promise(setImmediate);
  }
  t.is(unappliedAfter(1e6), 0);
  // After the replay, only an entry that has waited for an election timeout makes the node far behind.
  state.log.entries.push(...commands([1], 20_001));
  state.commitIndex = at(1, 20_001).index;
  applier.advance(state, time);
  t.deepEqual([unappliedAfter(state.timeoutMs), unappliedAfter(state.timeoutMs + 1)], [0, 1]);
});

test('a node asks its state machine only for the results that its own clients wait for', async (t) => {
  const node = leader();
  const { applier, awaited, advance } = applierOf(node);
  commitLong(node, 1);
  await advance();
  const index = node.state.commitIndex;
  for (let count = 0; count < 4; count += 1) commitLong(node, 1);
  for (const id of [2, 3]) applier.reply(id, { type: 'committed', ...at(1, index + id) });
  await advance();
  t.deepEqual(awaited, [
    [1, 0],
    [index + 2, index + 3],
  ]);
});

test('regression: the core learns that the state machine is busy with a query, and not with a command', async (t) => {
  const node = leader({ rules: { slowLeaderHandover: true } });
  const { applier, advance } = applierOf(node);
  const isQuerying = (): boolean => {
    applier.reportLag(node.state, node.time);
    return node.state.delay.isQuerying;
  };
  t.false(isQuerying());
  applier.query(1, 'null', 0);
  t.true(isQuerying());
  await advance();
  t.false(isQuerying());
  commitLong(node, 1);
  applier.advance(node.state, node.time);
  applier.query(2, 'null', 0);
  t.false(isQuerying(), 'this query waits behind the command');
});
