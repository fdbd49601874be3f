/** Tests one node across its incarnations, with a real thread and no peers. */
import test, { type ExecutionContext } from 'ava';
import type { SupervisorObservation } from '../../../src/runtime/supervision/events.js';
import { NodeThread, type NodeIncarnation } from '../../../src/runtime/supervision/node-thread.js';
import { NodeSupervisor } from '../../../src/runtime/supervision/node-supervisor.js';
import { Router } from '../../../src/runtime/supervision/routing/router.js';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { createJournal, openMemoryStore } from '../../../src/runtime/storage/memory-store.js';
import { ownerOf } from '../../../src/runtime/storage/store.js';
import { command } from '../storage/stores.js';

const id = asNodeId('n1');

function createRouter(t: ExecutionContext): Router<NodeIncarnation> {
  return new Router<NodeIncarnation>([id], 1, {
    nowMs: () => 0,
    setAlarm: () => () => undefined,
    onRejected: () => t.fail(),
  });
}

function surroundingsOf(
  router: Router<NodeIncarnation>,
  seen: SupervisorObservation['type'][],
  journal = createJournal(),
): ConstructorParameters<typeof NodeSupervisor<NodeIncarnation>>[1] {
  const options = resolveClusterOptions({ nodes: 1, store: 'memory' });
  return {
    previousIncarnations: 0,
    router,
    restart: null,
    exitNotice: true,
    createIncarnation: (settings, listener) => new NodeThread(settings, null, listener),
    settingsOf: (incarnation) => ({
      id,
      group: 'g',
      incarnation,
      roster: [id],
      configuration: { voters: [id], oldVoters: null, learners: [] },
      options: coreOptions(options),
      seed: 1,
      store: { kind: 'memory', journal },
      stateMachine: null,
      stateMachineTimeoutMs: options.stateMachineTimeoutMs,
      snapshotAfter: options.snapshotAfter,
      mailbox: options.mailbox,
      voteLog: null,
    }),
    isStoreLost: () => false,
    emit: ({ type }) => seen.push(type),
    publishPorts: ({ controlPort, eventPort }) => {
      controlPort.close();
      eventPort.close();
    },
    notifyExit: () => seen.push('exited'),
  };
}

test.serial('crash: the node is disconnected before its exit is timestamped and emitted', async (t) => {
  const router = createRouter(t);
  const seen: SupervisorObservation['type'][] = [];
  const node = new NodeSupervisor<NodeIncarnation>(id, {
    ...surroundingsOf(router, seen),
    emit: ({ type }, { incarnation }) => {
      // Disconnecting reports whether the node was still connected when the event was emitted.
      if (type === 'crashed') t.false(router.disconnect(id, incarnation));
      return seen.push(type);
    },
  });

  const connect = await node.launch();
  t.is(node.status.lifecycle, 'starting');
  connect();
  node.begin();
  t.is(node.status.lifecycle, 'up');
  node.crash();
  t.is(node.status.lifecycle, 'down');
  await node.stop();
  t.deepEqual(seen.slice(0, 2), ['nodeStarted', 'crashed']);
  t.is(seen.at(-1), 'exited');
});

test.serial('a thread that the OS cannot create fails the node, which can be restarted later', async (t) => {
  const seen: SupervisorObservation['type'][] = [];
  const around = surroundingsOf(createRouter(t), seen);
  let room = false;
  const node = new NodeSupervisor<NodeIncarnation>(id, {
    ...around,
    settingsOf(incarnation) {
      if (!room) throw new Error('no more threads');
      return around.settingsOf(incarnation);
    },
  });
  await t.throwsAsync(node.launch(), {
    code: 'startFailed',
    message: 'Cannot create the thread of node n1: no more threads',
  });
  t.is(node.status.lifecycle, 'failed');
  await t.throwsAsync(node.restart(), { code: 'startFailed' });
  t.deepEqual(seen, ['failed', 'failed']);
  room = true;
  await node.restart();
  t.is(node.status.lifecycle, 'up');
  await node.stop();
});

test.serial('a node whose memory store is full fails with the reason, and is not restarted', async (t) => {
  const journal = createJournal(1024);
  const store = openMemoryStore(journal, ownerOf('g', id));
  await t.throwsAsync(
    store.write({
      hardState: null,
      truncateFrom: null,
      base: null,
      entries: [command(1, 1, 'x'.repeat(1024))],
    }),
  );

  const seen: SupervisorObservation['type'][] = [];
  const { restart } = resolveClusterOptions({});
  const node = new NodeSupervisor<NodeIncarnation>(id, {
    ...surroundingsOf(createRouter(t), seen, journal),
    restart,
  });
  await t.throwsAsync(node.restart(), { code: 'storeFailed' });
  t.like(node.status, { lifecycle: 'failed', failure: { code: 'storeFailed' } });
  t.deepEqual(seen, ['exited', 'failed']);
});

test.serial(
  'a full disk fails a first start, but a restart waits for space unless restarts are off',
  async (t) => {
    for (const restart of [resolveClusterOptions({}).restart, null]) {
      const around = surroundingsOf(createRouter(t), []);
      let isFull = true;
      const node = new NodeSupervisor<NodeIncarnation>(id, {
        ...around,
        restart,
        settingsOf(incarnation) {
          if (isFull) throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
          return around.settingsOf(incarnation);
        },
      });
      await t.throwsAsync(node.launch(), { message: /no space left/u });
      t.is(node.status.lifecycle, 'failed');
      isFull = false;
      await node.restart();
      isFull = true;
      await t.throwsAsync(node.restart(), { message: /no space left/u });
      const waiting = { lifecycle: 'restarting', incarnation: 2, failure: { code: 'storeFailed' } };
      t.like(node.status, restart === null ? { lifecycle: 'failed' } : waiting);
      isFull = false;
      await node.restart();
      t.like(node.status, { lifecycle: 'up', failure: null });
      await node.stop();
    }
  },
);
