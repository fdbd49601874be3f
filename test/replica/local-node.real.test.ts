/** A replica's node on the test's own thread, which stands for the supervisor's. */
import { EventEmitter, once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import ava, { type ExecutionContext } from 'ava';
import { wrap } from 'comlink';
import type { Failure } from '../../src/base/failure.js';
import type { FlatMessage } from '../../src/base/flat-entries.js';
import { asNodeId } from '../../src/raft/brands.js';
import { LocalNode } from '../../src/replica/local-node.js';
import type { NodeEvent } from '../../src/runtime/actor/node-events.js';
import type { NodeSettings } from '../../src/runtime/actor/node-ports.js';
import type { NodeControl } from '../../src/runtime/actor/node-requests.js';
import { temporaryFolder } from '../cluster/support.js';
import { nodeSettings, slow } from '../runtime/actor/harness.js';
import { heartbeat, voteRequest } from '../runtime/actor/messages.js';

const test = ava.serial;
const map = new URL('../../src/machine/map.js', import.meta.url).href;

async function start(t: ExecutionContext, changes: Partial<NodeSettings> = {}, isStarved = false) {
  const news = new EventEmitter();
  const seen = {
    sent: [] as FlatMessage[],
    events: [] as NodeEvent[],
    ends: [] as string[],
    replies: [] as unknown[],
  };
  const hooks = { onSend: (_messages: readonly FlatMessage[]): void => {} };
  const node = new LocalNode(
    { ...nodeSettings(), isReplica: true, ...changes },
    {
      onOutgoing(messages) {
        hooks.onSend(messages as FlatMessage[]);
        seen.sent.push(...(messages as FlatMessage[]));
        news.emit('news');
      },
      onMembers: () => {},
      onStoreFailed: () => {},
      onClosed: () => seen.ends.push('closed'),
      onExited({ reason }: Failure) {
        seen.ends.push(reason);
        news.emit('news');
      },
    },
    { isStarved },
  );
  const post = (batch: readonly NodeEvent[]): void => {
    seen.events.push(...batch);
    news.emit('news');
  };
  const reply = (replies: unknown): void => {
    seen.replies.push(replies);
    news.emit('news');
  };
  node.serve({ events: { hasListeners: true, post }, reply, close: () => {} });
  t.teardown(() => node.stop('the test is over'));
  await node.opened;
  node.begin();
  return {
    ...seen,
    node,
    hooks,
    deliver: (message: object) => node.deliver([{ message: message as FlatMessage, sentMs: 0 }]),
    async until(holds: () => boolean): Promise<void> {
      while (!holds()) await once(news, 'news');
    },
  };
}

function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

function bug(): never {
  throw new Error('a bug');
}

type Started = Awaited<ReturnType<typeof start>>;

for (const [where, provoke] of [
  ['outside a turn', ({ deliver }) => deliver(Object.defineProperty(heartbeat(), 'term', { get: bug }))],
  [
    'in a turn',
    ({ deliver, hooks }) => {
      hooks.onSend = bug;
      deliver(heartbeat());
    },
  ],
  [
    'while it takes a request',
    ({ node }) => node.request({ type: 'propose', rows: new Proxy([], { get: bug }) }),
  ],
] satisfies [string, (started: Started) => void][])
  for (const stateMachine of [null, map])
    test(`a node ${stateMachine ? 'with' : 'without'} a state machine that throws ${where} ends alone, and frees its store`, async (t) => {
      await using folder = await temporaryFolder();
      const store = { kind: 'disk', path: join(folder.path, 'n1'), founded: false } as const;
      const first = await start(t, { store, stateMachine });
      first.deliver(voteRequest());
      await first.until(() => first.sent.length === 1);
      provoke(first);
      first.deliver(voteRequest());
      await first.node.exited;
      t.is(first.sent.length, 1);
      t.is(first.ends.length, 2);
      t.regex(first.ends.join(), /^closed,it threw: .*a bug/u);
      const second = await start(t, { store, stateMachine, incarnation: 2 });
      t.is(Number((await second.node.opened).term), 1);
      await second.node.stop('the test is over');
    });

test('a node that is stopped while its store opens exits without taking part', async (t) => {
  const ends: string[] = [];
  const listener = { onOutgoing: bug, onMembers: bug, onStoreFailed: bug, onClosed: () => {} };
  const node = new LocalNode(
    { ...nodeSettings(), stateMachine: map },
    { ...listener, onExited: ({ reason }) => ends.push(reason) },
    { isStarved: false },
  );
  node.serve({ events: { hasListeners: false, post: bug }, reply: bug, close: () => {} });
  await node.stop('it was shut down');
  t.deepEqual(ends, ['it was shut down']);
});

for (const [how, onMembers, end, reason] of [
  ['is terminated', () => {}, (node: LocalNode) => node.terminate('it took too long'), /it took too long/u],
  ['meets an exception of its supervisor', bug, () => {}, /a bug/u],
] as const)
  test(`regression: a node with a state machine that ${how} while it starts exits, and frees its store`, async (t) => {
    await using folder = await temporaryFolder();
    const store = { kind: 'disk', path: join(folder.path, 'n1'), founded: false } as const;
    const configuration = { ...nodeSettings().configuration, places: {} };
    const listener = {
      onOutgoing: bug,
      onMembers,
      onStoreFailed: bug,
      onClosed: () => {},
      onExited: () => {},
    };
    const settings = { ...nodeSettings(), isReplica: true, configuration, store, stateMachine: map };
    const node = new LocalNode(settings, listener, { isStarved: false });
    node.serve({ events: { hasListeners: false, post: () => {} }, reply: bug, close: () => {} });
    void end(node);
    await t.throwsAsync(node.opened, { message: reason });
    await node.exited;
    await (await start(t, { store, incarnation: 2 })).node.stop('the test is over');
  });

/** Returns the index of the last entry that a message acknowledges, or 0. */
function acknowledgedBy(message: FlatMessage): number {
  return message.type === 'appendEntriesReply' && message.entryCount > 0
    ? message.prevLogIndex + message.entryCount
    : 0;
}

for (const isStarved of [false, true])
  test(`regression: a ${isStarved ? 'starved' : 'healthy'} leader replies to a proposal that its final configuration commits`, async (t) => {
    const voters = ['n1', 'n2', 'n3', 'n4'].map(asNodeId);
    const configuration = { voters, oldVoters: null, learners: [] };
    const options = { ...slow, heartbeatMs: 20 };
    // A replica would refuse to campaign on request.
    const settings = { roster: voters, configuration, options, stateMachine: map, isReplica: false };
    const nodes = await Promise.all(voters.map((id) => start(t, { ...settings, id }, isStarved)));
    const [n1, n2, n3] = nodes as [Started, Started, Started];
    const pass = (message: FlatMessage): void =>
      void setImmediate(() => nodes[voters.indexOf(message.to)]?.deliver(structuredClone(message)));
    for (const { hooks } of nodes) hooks.onSend = (messages) => messages.forEach(pass);
    const control = wrap<NodeControl>(n1.node.controlPort as never);
    await Promise.all(
      nodes.map((each) => each.until(() => each.events.some(({ type }) => type === 'started'))),
    );
    await control.campaign();
    await n1.until(() => n1.events.some(({ type }) => type === 'ready'));

    // From here on, only the test delivers the replies to entries. Entry 2 is the joint configuration, and 3 the proposal.
    for (const { hooks } of nodes.slice(1))
      hooks.onSend = (messages) => messages.filter((message) => acknowledgedBy(message) < 2).forEach(pass);
    const ackOf = async ({ sent, until }: Started, index: number): Promise<FlatMessage> => {
      await until(() => sent.some((message) => acknowledgedBy(message) === index));
      return sent.find((message) => acknowledgedBy(message) === index) as FlatMessage;
    };
    void control.changeMembers({ ...configuration, voters: voters.slice(0, 3) }, configuration);
    const [, last] = await Promise.all([ackOf(n2, 2), ackOf(n3, 2)]);
    n1.node.request({ type: 'propose', rows: [7, '{"set":"key","to":1}', 0, 0, 0] });
    n1.deliver(await ackOf(n2, 3));
    // n3's reply commits the joint entry. The final one needs only n1 and n2, which both have the proposal.
    n1.deliver(last);
    await n1.until(() => n1.replies.length > 0 || n1.ends.length > 1);
    t.deepEqual(n1.ends, []);
    t.is(n1.replies.length, 1);
  });

test('a starved leader replies to a proposal before its event loop goes on', async (t) => {
  const voters = ['n1', 'n2'].map(asNodeId);
  const configuration = { voters, oldVoters: null, learners: [] };
  const settings = { roster: voters, configuration, options: slow, isReplica: false };
  const nodes = await Promise.all(voters.map((id) => start(t, { ...settings, id }, true)));
  const [n1, n2] = nodes as [Started, Started];
  const pass = (message: FlatMessage): void =>
    void setImmediate(() => nodes[voters.indexOf(message.to)]?.deliver(structuredClone(message)));
  for (const { hooks } of nodes) hooks.onSend = (messages) => messages.forEach(pass);
  await Promise.all(
    nodes.map((each) => each.until(() => each.events.some(({ type }) => type === 'started'))),
  );
  await wrap<NodeControl>(n1.node.controlPort as never).campaign();
  await n1.until(() => n1.events.some(({ type }) => type === 'ready'));

  n2.hooks.onSend = () => {};
  const writes = (): number => n1.events.filter(({ type }) => type === 'written').length;
  const earlierWrites = writes();
  n1.node.request({ type: 'propose', rows: [7, '1', 0, 0, 0] });
  const findAck = (): FlatMessage | undefined => n2.sent.find((message) => acknowledgedBy(message) === 2);
  await Promise.all([n1.until(() => writes() > earlierWrites), n2.until(() => findAck() !== undefined)]);
  const nextPhase = new Promise((resolve) => setImmediate(() => resolve(n1.replies.length)));
  n1.deliver(findAck() as FlatMessage);
  t.is(await nextPhase, 1);
});

test('an election timer that expires in a stall comes after the heartbeat that a socket holds', async (t) => {
  const timeoutMs = 300;
  const rules = { ...slow.rules, runningClock: false };
  const options = { ...slow, electionTimeoutMs: timeoutMs, electionJitterMs: 1, heartbeatMs: 50, rules };
  const server = createServer().listen(0, '127.0.0.1');
  t.teardown(() => server.close());
  await once(server, 'listening');
  const leader = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true });
  const [[socket]] = (await Promise.all([once(server, 'connection'), once(leader, 'connect')])) as [
    [Socket],
    [],
  ];
  t.teardown(() => [leader, socket].forEach((end) => end.destroy()));
  const { deliver, sent, until } = await start(t, { options });
  socket.on('data', () => deliver(heartbeat()));
  deliver(heartbeat());
  await until(() => sent.some(({ type }) => type === 'appendEntriesReply'));
  // Timers come next after this phase of the event loop, and sockets after them.
  await new Promise(setImmediate);
  sent.length = 0;
  leader.write('heartbeat');
  block(2 * timeoutMs);
  await until(() => sent.length > 0);
  t.is(sent[0]?.type, 'appendEntriesReply');
});

for (const [what, arrive] of [
  ['a frame', ({ deliver }) => deliver(voteRequest({ from: asNodeId('n3') }))],
  ['a request', ({ node }) => node.request({ type: 'readIndex', rows: [1] })],
] satisfies [string, (started: Started) => void][])
  test(`a heartbeat that is a whole interval late goes out with ${what}, before any timer runs`, async (t) => {
    const voters = [asNodeId('n1')];
    const configuration = { voters, oldVoters: null, learners: [asNodeId('n2')] };
    const started = await start(t, { configuration, options: { ...slow, heartbeatMs: 20 } });
    const { events, sent, until } = started;
    await until(() => events.some(({ type }) => type === 'ready'));
    sent.length = 0;
    block(60);
    arrive(started);
    t.like(sent[0], { type: 'appendEntries', to: 'n2', entries: [] });
  });
