import { once } from 'node:events';
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import type { EventLoop } from '../../../src/base/time/event-loop.js';
import type { Cause } from '../../../src/runtime/actor/cause.js';
import type { NodeEvents } from '../../../src/runtime/actor/node-events.js';
import { eventSinkOf } from '../../../src/runtime/actor/port-host.js';
import { Reporter } from '../../../src/runtime/actor/reporter.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { CoreEvent } from '../../../src/raft/events.js';

const term = asTerm(2);
const adopted: CoreEvent = { type: 'termAdopted', term, from: asNodeId('n2') };
const elected: CoreEvent = { type: 'elected', term, round: null, votes: [] };
const cause: Cause = {
  id: 1,
  kind: 'voteReply',
  deadlineMs: null,
  timer: null,
  from: null,
  sentMs: null,
  arrivedMs: null,
  handledMs: 1,
};

test('events of an open election round are posted 3 ms later, in one batch', (t) => {
  const { reporter, due, posted } = prepare(t);
  reporter.add(adopted, cause, 1);
  reporter.add(adopted, cause, 2);
  t.deepEqual(due(), [3]);
  t.deepEqual(posted(), []);
  t.is(due({ run: true }).length, 1);
  t.deepEqual(posted(), [['termAdopted 1', 'termAdopted 2']]);
});

test('an event that a script may be waiting for is posted immediately, after all earlier events', (t) => {
  const { reporter, due, posted } = prepare(t);
  reporter.add(adopted, cause, 1);
  reporter.add(elected, cause, 2);
  reporter.add(adopted, cause, 3);
  reporter.add(elected, cause, 4);
  t.deepEqual(due(), ['soon']);
  due({ run: true });
  t.deepEqual(posted(), [['termAdopted 1', 'elected 2', 'termAdopted 3', 'elected 4']]);
  reporter.add(adopted, cause, 5);
  t.deepEqual(due(), [3]);
});

test('closing a reporter posts its pending events and leaves nothing scheduled', (t) => {
  const { reporter, due, posted } = prepare(t);
  reporter.add(adopted, cause, 1);
  reporter.close();
  t.deepEqual(due(), []);
  t.deepEqual(posted(), [['termAdopted 1']]);
});

test('without listeners only leader events are posted, and a new listener misses nothing', async (t) => {
  const { reporter, due, posted, share } = prepare(t);
  const listeners = new Int32Array(new SharedArrayBuffer(4));
  await share(listeners);
  reporter.add(adopted, cause, 1);
  t.deepEqual(due(), []);
  reporter.add(elected, cause, 2);
  Atomics.store(listeners, 0, 1);
  reporter.add(adopted, cause, 3);
  due({ run: true });
  t.deepEqual(posted(), [['elected 2', 'termAdopted 3']]);
});

test("without listeners only a replica's candidacy is posted, and no pre-vote or `leaderKnown`", async (t) => {
  const round = { incarnation: 1, counter: 1 };
  for (const isReplica of [true, false]) {
    const { reporter, due, posted, share } = prepare(t, isReplica);
    await share(new Int32Array(new SharedArrayBuffer(4)));
    reporter.add({ type: 'roundOpened', phase: 'preVote', term, round }, cause, 1);
    reporter.add({ type: 'roundOpened', phase: 'vote', term, round }, cause, 2);
    reporter.add({ type: 'leaderKnown', term, leaderId: asNodeId('n2') }, cause, 3);
    t.deepEqual(due({ run: true }), isReplica ? ['soon'] : []);
    t.deepEqual(posted(), isReplica ? [['roundOpened 2']] : []);
  }
});

interface Prepared {
  share(listeners: Int32Array): Promise<unknown>;
  readonly reporter: Reporter;
  /** The delay in ms of each scheduled callback. With `run`, the callbacks are also run. */
  due(options?: { readonly run: boolean }): (number | 'soon')[];
  /** The batches posted since the last call, as event types and times. */
  posted(): string[][];
}

function prepare(t: ExecutionContext, isReplica = false): Prepared {
  const { port1, port2 } = new MessageChannel();
  t.teardown(() => port1.close());
  const scheduled = new Map<() => void, number | 'soon'>();
  const schedule = (run: () => void, when: number | 'soon'): (() => void) => {
    scheduled.set(run, when);
    return () => void scheduled.delete(run);
  };
  const loop: EventLoop = {
    nowMs: () => 0,
    after: (delayMs, run) => schedule(run, delayMs),
    soon: (run) => schedule(run, 'soon'),
  };
  return {
    reporter: new Reporter(loop, eventSinkOf(port2), asNodeId('n1'), 1, isReplica),
    share(listeners) {
      port1.postMessage(listeners);
      return once(port2, 'message');
    },
    due(options) {
      const due = [...scheduled];
      if (options?.run === true) {
        scheduled.clear();
        for (const [run] of due) run();
      }
      return due.map(([, when]) => when);
    },
    posted: () => batchesOn(port1).map((batch) => batch.map(({ type, atMs }) => `${type} ${atMs}`)),
  };
}

function batchesOn(port: MessagePort): NodeEvents[] {
  const batches: NodeEvents[] = [];
  for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port)) {
    batches.push(next.message as NodeEvents);
  }
  return batches;
}
