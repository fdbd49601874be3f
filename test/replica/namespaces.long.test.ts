/** Tests replicas over slow and cut links. Cutting a real link needs hosts with their own network namespaces. */
import { setTimeout } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { sharedNowMs } from '../../src/base/time/clock.js';
import type { ReplicaStatus } from '../../src/replica/status.js';
import { eventually } from '../cluster/support.js';
import { Hosts, networkNamespaces } from './hosts.js';
import { Processes } from './processes.js';
import { SlowLinks } from './slow-links.js';
import { testRequiring } from '../support/requirements.js';

const withHosts = testRequiring(
  'root',
  'linux',
  { program: 'ip' },
  { program: 'nft' },
  await networkNamespaces(),
);

/** Defines a test in which all replicas write continuously. */
function onHosts(title: string, body: (t: ExecutionContext, hosts: Hosts) => Promise<void>): void {
  withHosts.serial(title, async (t) => {
    await using hosts = await Hosts.create(Processes.ids);
    await body(t, hosts);
  });
}

test.serial('over links of 5 ± 2 ms, replicas elect, write, fail over and catch up', async (t) => {
  await using links = await SlowLinks.open(Processes.ids, { delayMs: [3, 7] });
  await using processes = await Processes.start({ counts: true, snapshotAfter: 50 }, links.places);
  await processes.failOver();
  t.deepEqual(processes.overlaps, []);
});

onHosts('a leader that is cut off for 15 s follows the next one within 1 s', async (t, hosts) => {
  await using processes = await Processes.start({ electionTimeoutMs: 500, counts: true }, hosts.places);
  const tookMs: number[] = [];
  // A busy machine may need longer now and then.
  while (tookMs.length < 3 && !tookMs.some((ms) => ms < 1_000)) {
    const { leader: old, followers } = processes;
    const next = processes.until((id, [word]) => id !== old && word === 'leads');
    await hosts.cut([old], followers);
    await hosts.cut(followers, [old]);
    await next;
    await setTimeout(15_000);
    const follows = processes.until((id, [word, node]) => id === old && word === 'follows' && node === old);
    const healedMs = sharedNowMs();
    await hosts.heal();
    const [, , ms] = await follows;
    tookMs.push(Math.round(Number(ms) - healedMs));
    await processes.writes(old);
  }
  t.log(`It followed after ${tookMs.join(', ')} ms`);
  t.true((tookMs.at(-1) ?? Infinity) < 1_000);
  t.deepEqual(processes.overlaps, []);
});

/** `ROLLS=20` takes some minutes. */
const rolls = Number(process.env['ROLLS'] ?? 1);

onHosts(
  'a leader that is cut off while `electionTimeoutMs` is changed stops before the next one begins',
  async (t, hosts) => {
    t.timeout(3_600_000);
    const longMs = 2_000;
    const shortMs = 400;
    await using processes = await Processes.start({ electionTimeoutMs: longMs, counts: true }, hosts.places);
    for (let roll = 0; roll < rolls; roll += 1) {
      const restart = async (id: string): Promise<void> => {
        await processes.end(id);
        await processes.start(id, { electionTimeoutMs: roll % 2 === 0 ? shortMs : longMs });
        await processes.writes(id);
      };
      const { leader: last, followers: first } = processes;
      for (const id of first) await restart(id);
      // Until then the replicas honour the leases of their previous incarnations.
      for (const id of first)
        await eventually(async () => (await processes.status(id)).node?.restartWaitMs === 0);
      const leadership = await processes.leading();
      const { followers } = processes;
      const next = processes.until((id, [word]) => id !== leadership.id && word === 'leads');
      await Promise.all([hosts.cut([leadership.id], followers), hosts.cut(followers, [leadership.id])]);
      await next;
      await eventually(async () => leadership.untilMs < Infinity);
      await hosts.heal();
      await restart(last);
    }
    t.log(processes.summary);
    t.deepEqual(await processes.wrongWrites('a'), []);
    t.deepEqual(processes.overlaps, []);
  },
);

onHosts(
  'with a one-way link there is one leader at a time, and the cluster keeps writing',
  async (t, hosts) => {
    await using processes = await Processes.start({ electionTimeoutMs: 500, counts: true }, hosts.places);
    for (const isHeard of [false, true]) {
      for (const reach of [1, 2]) {
        const { leader, followers } = processes;
        const cutOff = followers.slice(0, reach);
        await (isHeard ? hosts.cut(cutOff, [leader]) : hosts.cut([leader], cutOff));
        await eventually(async () => {
          const { links } = (await processes.ask(leader, 'status', 'status')) as ReplicaStatus;
          return links.every(({ id, connected }) => connected !== cutOff.includes(id));
        });
        await processes.writes(followers.at(-1) ?? '');
        await hosts.heal();
        await Promise.all(processes.ids.map((id) => processes.writes(id)));
      }
    }
    t.deepEqual(processes.overlaps, []);
  },
);

onHosts(
  'links of 100 Mbit/s are enough to elect, to write, to fail over and to catch up',
  async (t, hosts) => {
    await hosts.limit(100);
    await using processes = await Processes.start(
      { electionTimeoutMs: 500, counts: true, snapshotAfter: 50 },
      hosts.places,
    );
    await processes.failOver();
    t.deepEqual(processes.overlaps, []);
  },
);

onHosts('a stalled replica does not slow the others down', async (t, hosts) => {
  await using processes = await Processes.start({ electionTimeoutMs: 500, counts: true }, hosts.places);
  const [stopped = '', other] = processes.followers;
  /** Measures how long the other replica takes for a fixed number of writes. */
  const time = (): Promise<number> =>
    new Promise((resolve) => {
      const beganMs = performance.now();
      let left = 200;
      const end = processes.listen((id, [word]) => {
        if (id !== other || word !== 'acknowledged') return;
        left -= 1;
        if (left > 0) return;
        end();
        resolve(performance.now() - beganMs);
      });
    });
  const before = await time();
  processes.signal(stopped, 'SIGSTOP');
  const meanwhile = await time();
  processes.signal(stopped, 'SIGCONT');
  await processes.writes(stopped);
  // The machine may have become busier since the first measurement.
  const withIt = Math.max(before, await time());
  t.log(`200 writes took ${withIt.toFixed(0)} ms with it, ${meanwhile.toFixed(0)} without`);
  t.true(meanwhile < 3 * withIt);
});

onHosts('a long value at 2 Mbit/s, behind a queue of half a second, causes no election', async (t, hosts) => {
  await hosts.limit(2);
  const terms: number[] = [];
  // A busy machine may cause an occasional election. New processes have not measured any link yet.
  while (terms.length < 3 && !terms.includes(0)) {
    await using processes = await Processes.start({ electionTimeoutMs: 500 }, hosts.places);
    const before = processes.leaderships.at(-1)?.term ?? 0;
    const committed = processes.until((_, [word]) => word === 'committed');
    processes.tell(processes.leader, 'long 600000');
    const [, term] = await Promise.race([committed, setTimeout(20_000, [], { ref: false })]);
    terms.push(Number(term) - before);
  }
  t.true(terms.includes(0), `further terms: ${terms.join(', ')}`);
});
