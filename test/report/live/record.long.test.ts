/** Every way to lose a leader, on threads and processes. */
import test from 'ava';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { record } from '../../../src/lab.js';
import type { LinkPolicyInput } from '../../../src/runtime/supervision/routing/link.js';
import { quick } from '../../cluster/support.js';

type Action = (cluster: Cluster, leader: string, a: string, b: string) => Promise<unknown>;
type Row = readonly [title: string, fault: string, decisive: Action, earlier?: Action];

const crash: Action = (cluster, leader) => cluster.crash(leader);
const hang: Action = (cluster, leader) => cluster.hang(leader);
const withWrite =
  (action: Action): Action =>
  async (cluster, ...ids) => {
    await action(cluster, ...ids);
    cluster.propose(1).catch(() => {});
  };
const linkByLink = (title: string, policy: LinkPolicyInput): Row => [
  title,
  'links',
  (cluster, leader, _, b) => cluster.setLink(leader, b, policy),
  (cluster, leader, a) => cluster.setLink(leader, a, policy),
];

const rows: readonly Row[] = [
  ['crash', 'crash', crash],
  ['shutDown', 'transfer', (cluster, leader) => cluster.shutDown(leader)],
  ['restart', 'restart', (cluster, leader) => cluster.restart(leader)],
  ['hang', 'hang', hang],
  ['isolate', 'isolate', (cluster, leader) => cluster.isolate(leader)],
  ['isolate in', 'cut-in', (cluster, leader) => cluster.isolate(leader, { direction: 'in' })],
  ['isolate out', 'cut-out', (cluster, leader) => cluster.isolate(leader, { direction: 'out' })],
  ['partition', 'partition', (cluster, leader) => cluster.partition([[leader]])],
  [
    'the second cut',
    'links',
    (cluster, leader, _, b) => cluster.cut(leader, b),
    (cluster, leader, a) => cluster.cut(leader, a),
  ],
  linkByLink('the second cut link', { cut: true }),
  linkByLink('the second lossy link', { loss: 0.99 }),
  linkByLink('the second slow link', { delay: 3000 }),
  linkByLink('the second link without heartbeats', { loss: 1, messages: 'appendEntries' }),
  [
    'lost replies',
    'links',
    (cluster, leader) => cluster.setLink('*', leader, { loss: 1, messages: 'appendEntriesReply' }),
  ],
  [
    'lost entries',
    'links',
    withWrite((cluster, leader) => cluster.setLink(leader, '*', { entriesLost: true })),
  ],
  ['stallDisk', 'disk-stall', withWrite((cluster, leader) => cluster.stallDisk(leader))],
  ['slowDisk', 'slow-disk', withWrite((cluster, leader) => cluster.slowDisk(leader, 3000))],
  [
    'burden',
    'burden',
    (cluster, leader) => cluster.burden(leader, { type: 'hog', forMs: 1500, everyMs: 1600 }),
  ],
  ['removeNode', 'remove', (cluster, leader) => cluster.removeNode(leader)],
  [
    'a transfer to an added node',
    'transfer',
    (cluster) => cluster.transferLeadership('n4'),
    (cluster) => cluster.addNode('n4'),
  ],
  [
    'a hang after a healed isolation',
    'hang',
    hang,
    (cluster, leader) => cluster.isolate(leader).then(() => cluster.heal(leader)),
  ],
  ['a hang after a small delay', 'hang', hang, (cluster) => cluster.setLink('*', '*', { delay: 5 })],
  ['a crash after a stall of an idle disk', 'crash', crash, (cluster, leader) => cluster.stallDisk(leader)],
  ['a crash after one cut', 'crash', crash, (cluster, leader, a) => cluster.cut(leader, a)],
];

for (const placement of ['threads', 'processes'] as const)
  for (const [title, fault, decisive, earlier] of rows)
    test.serial(`the latency counts from ${title}, on ${placement}`, async (t) => {
      await using cluster = await Cluster.start({ ...quick, placement, store: 'disk' });
      const { id, term } = await cluster.settle();
      const [a = '', b = ''] = cluster.nodeIds.filter((other) => other !== id);
      const recording = record(cluster);
      let electedAtMs = 0;
      cluster.subscribe(({ type, atMs }) => void (type === 'elected' && (electedAtMs = atMs)));
      await earlier?.(cluster, id, a, b);
      const beforeMs = sharedNowMs();
      await decisive(cluster, id, a, b);
      const afterMs = sharedNowMs();
      const next = await cluster.waitForLeader({ afterTerm: term });
      const [election] = await recording.elections();
      const log = await recording.log();
      t.like(election, { fault, leader: id, winner: next.id, term: next.term }, log);
      const lostMs = electedAtMs - (election?.electedMs ?? 0);
      t.true(lostMs >= beforeMs && lostMs <= afterMs, log);
      await cluster.heal();
    });
