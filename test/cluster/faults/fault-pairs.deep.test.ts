/** For every pair of faults, the first is in force after the second, and after the end of the second. */
import test from 'ava';
import { Cluster, type Fault } from '../../../src/index.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { ActiveFaults, type NodeFault } from '../../../src/runtime/client/active-faults.js';
import { layersOf, type ResolvedLinkPolicy } from '../../../src/runtime/supervision/routing/link.js';
import { simulated } from '../support.js';

const [n1, n2] = [asNodeId('n1'), asNodeId('n2')];

interface Row {
  readonly inject: (cluster: Cluster, id: string) => Promise<Fault>;
  /** Whether the events show the fault at n1. */
  readonly isShown: (active: ActiveFaults) => boolean;
  /** Whether a cluster of two commits nothing while n1 has the fault. */
  readonly blocks: boolean;
  /** Whether the node stops running, so that a later fault of a node must hit another one. */
  readonly stops?: true;
  /** Whether the reference says that a second such call keeps the first. */
  readonly accumulates?: true;
}

function ofLink(inject: Row['inject'], has: (policy: ResolvedLinkPolicy) => boolean, blocks: boolean): Row {
  return { inject, isShown: (active) => layersOf(active.policy(n1, n2)).some(has), blocks };
}

function ofNode(inject: Row['inject'], fault: NodeFault, blocks: boolean): Row {
  return { inject, isShown: (active) => active.eventOf(n1, fault) !== null, blocks };
}

const isCut = ({ cut }: ResolvedLinkPolicy): boolean => cut;

const linkRows: Readonly<Record<string, Row>> = {
  isolate: ofLink((on) => on.isolate(n1), isCut, true),
  partition: ofLink((on) => on.partition([[n1]]), isCut, true),
  cut: { ...ofLink((on) => on.cut(n1, n2), isCut, true), accumulates: true },
  'setLink with a cut': ofLink((on) => on.setLink(n1, n2, { cut: true }), isCut, true),
  'setLink with a loss': ofLink(
    (on) => on.setLink(n1, '*', { loss: 1 }),
    ({ loss, messages }) => loss === 1 && messages === undefined,
    true,
  ),
  'setLink with a delay': ofLink(
    (on) => on.setLink('*', '*', { delay: 1 }),
    ({ delay }) => delay !== null,
    false,
  ),
  'setLink for some messages': ofLink(
    (on) => on.setLink('*', '*', { messages: 'entries', loss: 1 }),
    ({ messages }) => messages !== undefined,
    true,
  ),
};

const nodeRows: Readonly<Record<string, Row>> = {
  stallDisk: ofNode((on, id) => on.stallDisk(id), 'stallDisk', true),
  slowDisk: ofNode((on, id) => on.slowDisk(id, 1), 'slowDisk', false),
  burden: ofNode((on, id) => on.burden(id, { type: 'hog', forMs: 1, everyMs: 100 }), 'hog', false),
  hang: { ...ofNode((on, id) => on.hang(id), 'hung', true), stops: true, accumulates: true },
  crash: { ...ofNode((on, id) => on.crash(id), 'down', true), stops: true, accumulates: true },
  shutDown: { ...ofNode((on, id) => on.shutDown(id), 'down', true), stops: true, accumulates: true },
};

const rows = Object.entries({ ...linkRows, ...nodeRows });

for (const [firstName, first] of rows)
  for (const [secondName, second] of rows) {
    const isKept = first !== second || first.accumulates === true;
    test.serial(`${secondName} ${isKept ? 'keeps' : 'replaces'} an earlier ${firstName}`, async (t) => {
      await using cluster = await Cluster.start({ ...simulated, nodes: 2 });
      const active = new ActiveFaults();
      cluster.subscribe((event) => void active.see(event as Parameters<ActiveFaults['see']>[0], [n1, n2]));
      await cluster.settle();

      await first.inject(cluster, n1);
      const later = await second.inject(cluster, first.stops ? n2 : n1);
      await cluster.sleep(1);
      t.true(first.isShown(active));

      // The second fault may hide the end of the first.
      await cluster.heal(later);
      const outcome = await cluster.propose(null, { timeoutMs: 10_000 }).catch((error: unknown) => error);
      t.is(first.isShown(active), isKept);
      t.is(outcome instanceof Error, isKept && first.blocks);
    });
  }
