/** Three service processes over mutual TLS: how a busy, a suspended and a killed process affect the others. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { setImmediate, setTimeout } from 'node:timers/promises';
import test from 'ava';
import { WebSocket } from 'ws';
import { peerPings } from '../../src/base/limits.js';
import { helloHeader, protocol, writeHello } from '../../src/runtime/network/hello.js';
import { clientOptions } from '../../src/runtime/network/tls/tls.js';
import { asLogIndex, asNodeId, asTerm } from '../../src/raft/brands.js';
import { createRandom, drawUint32 } from '../../src/raft/random.js';
import type { ReplicaStatus } from '../../src/replica/status.js';
import { temporaryFolder } from '../cluster/support.js';
import type { Counts } from '../state-machines/in-order.js';
import { Clients } from '../runtime/storage/durability/lives.js';
import { testRequiring } from '../support/requirements.js';
import { Processes } from './processes.js';

testRequiring('posix').serial(
  'regression: the connections of a suspended leader outlast the election timeout',
  async (t) => {
    await using processes = await Processes.start({
      electionTimeoutMs: 60_000,
      heartbeatMs: 100,
      electionJitterMs: 300,
    });
    await processes.untilAllWatch('local');
    const { leader, followers } = processes;
    processes.signal(leader, 'SIGSTOP');
    await setTimeout(3 * peerPings.timeoutMs);
    for (const id of followers)
      t.like((await processes.status(id)).links, [{ connected: true }, { connected: true }]);
    processes.signal(leader, 'SIGCONT');
    t.like((await processes.status(leader)).links, [{ connected: true }, { connected: true }]);
  },
);

test.serial('blocking the main thread for 5 s causes no election, and the mandate stays valid', async (t) => {
  await using processes = await Processes.start({ electionTimeoutMs: 1_000, counts: true });
  const { leader } = processes;
  const [leadership] = processes.leaderships;
  const unblocked = processes.until((id, [word]) => id === leader && word === 'unblocked');
  processes.tell(leader, 'block 5000');
  const written = processes.until((id, [word]) => id !== leader && word === 'acknowledged');
  await written;
  await unblocked;
  // The status reply comes after all earlier output of the process.
  const { node } = (await processes.ask(leader, 'status', 'status')) as ReplicaStatus;
  t.is(Number(node?.term), Number(leadership?.term));
  t.deepEqual(processes.leaderships, [leadership]);
  t.is(leadership?.untilMs, Infinity);
});

test.serial(
  'a service that hangs for longer than hostPatienceMs loses its leadership to another',
  async (t) => {
    // On a busy machine, a 150 ms election timeout could expire before hostPatienceMs does.
    await using processes = await Processes.start({ electionTimeoutMs: 500, hostPatienceMs: 500 });
    const { leader } = processes;
    const next = processes.until((id, [word]) => id !== leader && word === 'leads');
    const lost = processes.until((id, [word]) => id === leader && word === 'lost');
    processes.tell(leader, 'block 6000');
    const [, , beganMs] = await next;
    const [, , lostMs, reason] = await lost;
    t.is(reason, 'hostSilent');
    // The process was stalled until then, so it could not notice the loss earlier.
    t.true(Number(lostMs) > Number(beganMs));
  },
);

test.serial(
  'a peer that sends malformed frames, floods, or uses another name is rejected and causes no election',
  async (t) => {
    await using processes = await Processes.start({ electionTimeoutMs: 2_000, counts: true });
    // Until all replicas follow the leader, a competing candidate's term may still depose it.
    await processes.untilAllWatch('local');
    const { leader } = processes;
    const [thief = '', robbed = ''] = processes.followers;
    const ask = async (): Promise<ReplicaStatus> =>
      (await processes.ask(leader, 'status', 'status')) as ReplicaStatus;
    const { node, refused: before } = await ask();
    const credentials = processes.credentials.get(thief);
    if (node === null || credentials === undefined) throw new Error('It takes part');
    /** Connects to the leader with the stolen certificate. */
    const call = (id: string): WebSocket => {
      const { address = '', store = '' } = node.configuration.places?.[id] ?? {};
      const configured = { term: asTerm(0), index: asLogIndex(0) };
      const hello = { group: 'g', id: asNodeId(id), address, store, incarnation: 1, configured };
      return new WebSocket(`wss://${node.configuration.places?.[leader]?.address}/control`, protocol, {
        headers: { [helloHeader]: writeHello(hello) },
        ...clientOptions(credentials, 'g', leader),
      });
    };

    const [, response] = (await once(call(robbed), 'unexpected-response')) as [unknown, IncomingMessage];
    t.is(response.statusCode, 403);
    const babbler = call(thief);
    await once(babbler, 'open');
    babbler.send('nonsense');
    await once(babbler, 'close');
    t.is((await ask()).refused, before + 2);

    const flood = call(thief);
    await once(flood, 'open');
    const text = JSON.stringify({
      type: 'deliver',
      messages: [{ message: { type: 'nonsense' }, sentMs: 1 }],
    });
    const endMs = performance.now() + 3_000;
    let sent = 0;
    while (performance.now() < endMs) {
      for (; flood.bufferedAmount < 100_000; sent += 1) flood.send(text);
      await setImmediate();
    }
    t.log(`${sent} texts in 3 s`);
    flood.terminate();
    await Promise.all(processes.ids.map((id) => processes.writes(id)));
    t.is((await ask()).node?.term, node.term);
    t.is(processes.leaderships.at(-1)?.term, node.term);
  },
);

/** `KILLS=200` takes some minutes. */
const kills = Number(process.env['KILLS'] ?? 20);

test.serial(
  `${kills} kills under write load: one leader at a time, no double vote, and every write applied exactly once`,
  async (t) => {
    t.timeout(60_000 + 12_000 * kills);
    await using votes = await temporaryFolder();
    const voteLog = join(votes.path, 'votes');
    await using processes = await Processes.start({ counts: true, voteLog, snapshotAfter: 500 });
    const lines: string[] = [];
    processes.listen((_, words) => lines.push(words.join(' ')));
    const random = createRandom(Date.now());
    for (let killed = 0; killed < kills; killed += 1) {
      const id = processes.ids[drawUint32(random) % 3] ?? 'a';
      // Every second kill hits the leader. The others may hit during an election.
      await processes.kill(killed % 2 === 0 ? (await processes.leading()).id : id);
      const down = processes.ids.find((each) => !processes.isUp(each)) ?? id;
      await setTimeout(drawUint32(random) % 300);
      await processes.start(down);
      await setTimeout(drawUint32(random) % 300);
    }
    await processes.until((_, [word]) => word === 'acknowledged');
    // The clients keep writing, so writes acknowledged from now on may be missing from the read.
    const clients = new Clients();
    for (const line of lines) clients.take(line);
    t.deepEqual(clients.wrongIn((await processes.ask(processes.leader, 'count', 'counted')) as Counts), []);
    t.true(clients.acknowledged > kills);
    t.log(processes.summary);
    t.deepEqual(processes.overlaps, []);
    t.true(processes.leaderships.length >= kills / 2);

    const given = new Map<string, string>();
    for (const line of (await readFile(voteLog, 'utf8')).trim().split('\n')) {
      const { node, term, votedFor } = JSON.parse(line) as { node: string; term: number; votedFor: string };
      t.is(given.get(`${node} in term ${term}`) ?? votedFor, votedFor);
      given.set(`${node} in term ${term}`, votedFor);
    }
  },
);
