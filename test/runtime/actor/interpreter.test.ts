import test from 'ava';
import { Interpreter } from '../../../src/runtime/actor/interpreter.js';
import type { Cause } from '../../../src/runtime/actor/cause.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { Effect } from '../../../src/raft/effects.js';
import type { Message } from '../../../src/raft/messages.js';
import type { ActorEvent } from '../../../src/runtime/actor/node-events.js';
import type { Store } from '../../../src/runtime/storage/store.js';
import { baseAt, command, nothing } from '../storage/stores.js';
import { HeldStore } from './harness.js';

const cause: Cause = {
  id: 1,
  kind: 'timer',
  deadlineMs: 5,
  timer: 'election',
  from: null,
  sentMs: null,
  arrivedMs: 5,
  handledMs: 5,
};
const fired: ActorEvent = { type: 'timerFired', timer: 'election', deadlineMs: 5, lateMs: 0, lostMs: 0 };
const noticed = observe('a');

const persist: Effect = {
  type: 'persist',
  hardState: { currentTerm: asTerm(2), votedFor: asNodeId('n1') },
  truncateFrom: null,
  entries: [],
  base: null,
};

test('a step’s messages are sent before its timers are set and its events are emitted', async (t) => {
  const log: string[] = [];
  await interpreter(log).execute([noticed, setTimer(), send('n2'), send('n3')], cause, 5, fired);
  t.deepEqual(log, ['send n2 n3', 'tell timerFired', 'tell a', 'set election']);
});

test('pitfall 5: messages after a write are sent once it is flushed, and events before it are emitted meanwhile', async (t) => {
  const log: string[] = [];
  const disk = new HeldStore();
  const turn = interpreter(log, disk).execute(
    [noticed, persist, setTimer(), send('n2'), observe('b')],
    cause,
    5,
  );
  await disk.begun;
  t.deepEqual(log, ['tell a']);
  disk.succeed();
  t.is(await turn, null);
  t.deepEqual(log.slice(1), ['send n2', 'tell written', 'set election', 'tell b']);
});

test('after a failed write nothing is sent or emitted, but timers still follow the core and proposals get replies', async (t) => {
  const log: string[] = [];
  const disk = new HeldStore();
  const reply: Effect = { type: 'reply', requestId: 7, outcome: { type: 'leaderUnconfirmed' } };
  const turn = interpreter(log, disk).execute(
    [send('n2'), persist, send('n3'), observe('b'), setTimer(), reply],
    cause,
    5,
  );
  await disk.begun;
  disk.fail('full');
  t.is((await turn)?.reason, 'full');
  t.deepEqual(log, ['send n2', 'set election', 'reply 7 outcomeUnknown']);
});

test('a log page is addressed by entry index, even after compaction, and holds at most one batch', (t) => {
  const long = 'x'.repeat(200_000);
  const entries = [command(11, 1), command(12, 1), command(13, 1, long), command(14, 1, long)];
  const store: Store = Object.assign(new HeldStore(), {
    initial: { ...nothing, base: baseAt(10, 1), entries },
  });
  const opened = interpreter([], store);
  const indexes = (from: number, limit: number): number[] =>
    opened.flushedFrom(from, limit).map(({ index }) => index);
  t.deepEqual(indexes(1, 9), [11, 12, 13]);
  t.deepEqual(indexes(12, 1), [12]);
  t.deepEqual(indexes(14, 9), [14]);
  t.deepEqual(indexes(15, 9), []);
});

function interpreter(log: string[], store: Store = new HeldStore()): Interpreter {
  const around: ConstructorParameters<typeof Interpreter>[0] = {
    loop: { nowMs: () => 6, after: () => () => {}, soon: () => () => {} },
    store,
    beforeWrite: () => null,
    snapshots: {
      sendPart: () => void log.push('send part'),
      keepPart: () => void log.push('keep part'),
    },
    timers: {
      set: ({ timer }) => void log.push(`set ${timer}`),
      clear: (timer) => void log.push(`clear ${timer}`),
    },
    transport: { send: (messages) => void log.push(`send ${messages.map(({ to }) => to).join(' ')}`) },
    reporter: {
      add: (event) => void log.push(`tell ${event.type === 'storeFailed' ? event.error : event.type}`),
    },
    voteLog: { flushed: () => {}, sending: () => {} },
    reply: (requestId, { type }) => void log.push(`reply ${requestId} ${type}`),
  };
  return new Interpreter(around);
}

/** An event identified by its error string. */
function observe(error: string): Effect {
  return { type: 'observe', id: 1, cause: 1, event: { type: 'storeFailed', error } };
}

function setTimer(): Effect {
  return { type: 'setTimer', timer: 'election', generation: 1, deadlineMs: 9, clock: 'running' };
}

function send(to: string): Effect {
  const message: Message = {
    type: 'preVoteRequest',
    group: 'group',
    from: asNodeId('n1'),
    to: asNodeId(to),
    incarnation: 1,
    term: asTerm(2),
    round: { incarnation: 1, counter: 1 },
    lastLog: { term: asTerm(0), index: asLogIndex(0) },
  };
  return { type: 'send', message };
}
