/**
 * Runs replicas of released commits together with replicas of this checkout. The old code is built from the git
 * history.
 */
import { join } from 'node:path';
import { Replica, type ReplicaOptions } from '../../src/index.js';
import type Scripted from '../state-machines/scripted.js';
import { eventually, temporaryFolder, Watch } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { growPastCopy, startWithCopy } from '../replica/joining/old-copy.js';
import { endlessLeases, Processes } from '../replica/processes.js';
import { testRequiring } from '../support/requirements.js';
import { buildReleases, importFrom, programOf } from './builds.js';
import { releasesBeforeLatest } from './releases.js';
import { testRollingUpgrade } from './rolling-upgrade.js';
import { history } from './sources.js';

const withRelease = testRequiring('posix', history).serial;

buildReleases(releasesBeforeLatest);

for (const release of releasesBeforeLatest) testRollingUpgrade(release);

withRelease(
  'a replica of 0.1.0-second has no exit socket, and votes at once for a peer that has one',
  async (t) => {
    // TLS is off, because the older replica also counts a handshake as refused if the kill or a timeout cuts it short.
    await using processes = await Processes.create({ ...endlessLeases, tls: undefined });
    // The jitter keeps the older replica from winning the first election.
    const older = { program: programOf('0.1.0-second'), electionJitterMs: 100_000_000 };
    await Promise.all(processes.ids.map((id) => processes.start(id, id === 'c' ? older : {})));
    const { id: leader } = await processes.leading();
    const other = leader === 'a' ? 'b' : 'a';
    await processes.untilWatched(other, { [leader]: 'local' });
    for (const id of [other, 'c'])
      await eventually(async () => (await processes.status(id)).leader?.id === leader);
    const next = processes.until((_, [word]) => word === 'leads');
    await processes.kill(leader);
    await next;
    t.is((await processes.status('c')).refused, 0);
    t.deepEqual(processes.overlaps, []);
  },
);

withRelease(
  'beside 0.1.0-second, a result that is not strict JSON is no error and no divergence',
  async (t) => {
    t.timeout(120_000);
    const released = await importFrom<{ readonly Replica: typeof Replica }>('0.1.0-second', 'src/index.js');
    await using data = await temporaryFolder();
    const [portA, portB] = await freePorts(2);
    const optionsOf = (id: string): ReplicaOptions => ({
      id,
      group: 'g',
      members: { a: `127.0.0.1:${portA}`, b: `127.0.0.1:${portB}` },
      dataDir: join(data.path, id),
      stateMachine: new URL('../state-machines/scripted.js', import.meta.url),
      electionTimeoutMs: 2_000,
      stopOnSigterm: false,
    });
    await using earlier = await released.Replica.start<Scripted>(optionsOf('a'));
    await using current = await Replica.start<Scripted>(optionsOf('b'));
    const watches = [new Watch(earlier), new Watch(current)];
    if ((await current.waitForLeader()).id === 'b') await current.transferLeadership('a');
    t.regex((await current.propose({ returns: 'rich' })).resultLost ?? '', /`value\.at`/u);
    const { cause } = await t.throwsAsync(current.propose({ fails: true }), { code: 'commandFailed' });
    t.like(cause, { message: 'too little' });

    await earlier.transferLeadership('b');
    t.like(await earlier.propose({ returns: 'rich' }), { result: { at: { $type: 'Date' } } });
    await t.throwsAsync(earlier.propose({ fails: true }), { code: 'commandFailed', message: /too little/u });
    // Each read costs a round of heartbeats, which carry the checksums.
    for (let round = 0; round < 10; round += 1) await earlier.read(null);
    for (const watch of watches) t.deepEqual(watch.all('outcomesDiffer'), []);
  },
);

withRelease(
  'a replica of 0.2.0-second rejects no message while the other followers probe their links',
  async (t) => {
    t.timeout(120_000);
    const released = await importFrom<{ readonly Replica: typeof Replica }>('0.2.0-second', 'src/index.js');
    await using data = await temporaryFolder();
    const members = Object.fromEntries(
      (await freePorts(4)).map((port, at) => ['abcd'[at], `127.0.0.1:${port}`]),
    );
    const optionsOf = (id: string): ReplicaOptions => ({
      id,
      group: 'g',
      members,
      dataDir: join(data.path, id),
      electionTimeoutMs: 2_000,
      heartbeatMs: 30,
      // With so short a slot, even loopback counts as a long link.
      successorSlotMs: 0.01,
      stopOnSigterm: false,
    });
    await using a = await Replica.start(optionsOf('a'));
    await using b = await Replica.start(optionsOf('b'));
    await using c = await Replica.start(optionsOf('c'));
    await using earlier = await released.Replica.start(optionsOf('d'));
    await Promise.all([a, b, c, earlier].map((replica) => replica.propose(0)));
    const watches = [a, b, c, earlier].map((replica) => new Watch(replica));
    const { id: elected } = await c.waitForLeader();
    await [a, b, earlier].find(({ id }) => id === elected)?.transferLeadership('c');
    await eventually(async () => {
      const peers = (await c.status()).node?.peers ?? [];
      return peers.length === 3 && peers.every(({ heartbeatsAnswered }) => heartbeatsAnswered > 20);
    });
    t.like(await c.transferLeadership('d'), { id: 'd' });
    for (const watch of watches) t.deepEqual(watch.all('messageRejected'), []);
  },
);

withRelease('a copy from before the group grew is excluded when its peers run 0.1.0-first', async (t) => {
  const program = programOf('0.1.0-first');
  await using processes = await Processes.create({ electionTimeoutMs: 500 });
  const copy = await growPastCopy(processes, { program });
  t.regex(await startWithCopy(processes, copy), /^[bc]: .* is an old copy/u);
});

withRelease('members swap addresses beside a replica of 0.1.0-first', async (t) => {
  const program = programOf('0.1.0-first');
  await using processes = await Processes.create({ electionTimeoutMs: 500, counts: true });
  const { a = '', b = '', c = '' } = processes.addressesOf(processes.ids);
  for (const members of [
    { a, b, c },
    { a: b, b: c, c: a },
  ]) {
    await Promise.all(
      processes.ids.map((id) => processes.start(id, id === 'c' ? { members, program } : { members })),
    );
    await Promise.all(processes.ids.map((id) => processes.writes(id)));
    t.deepEqual(await processes.wrongWrites('c'), []);
    await Promise.all(processes.ids.map((id) => processes.kill(id)));
  }
});
