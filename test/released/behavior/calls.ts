/** The calls that `programs.ts` combines. They get a cluster of five nodes whose leader is `n1`. */
import type { Cluster } from '../../../src/index.js';

export type Call = (cluster: Cluster) => Promise<unknown>;

/** The faults of links. They overlap, and no two take the leader's quorum. */
export const linkFaults: Readonly<Record<string, Call>> = {
  isolate: (cluster) => cluster.isolate('n5'),
  'isolate(other, in)': (cluster) => cluster.isolate('n4', 'in'),
  partition: (cluster) => cluster.partition([['n4', 'n5']]),
  'partition(other)': (cluster) => cluster.partition([['n4']]),
  cut: (cluster) => cluster.cut('n1', 'n5'),
  setLink: (cluster) => cluster.setLink('n1', 'n5', { loss: 1 }),
  'setLink(all)': (cluster) => cluster.setLink('*', '*', { delay: 1 }),
};

/** Calls that say what happens to the earlier faults of their links. */
export const callsWithMode: Readonly<Record<string, Call>> = {
  'partition(add)': (cluster) => cluster.partition([['n4']], { mode: 'add' }),
  'partition(replace)': (cluster) => cluster.partition([['n4']], { mode: 'replace' }),
  'setLink(add)': (cluster) => cluster.setLink('*', '*', { delay: 1 }, { mode: 'add' }),
  'setLink(update)': (cluster) => cluster.setLink('*', '*', { delay: 1 }, { mode: 'update' }),
  'setLink(replace)': (cluster) => cluster.setLink('*', '*', { delay: 1 }, { mode: 'replace' }),
};

/** The faults of one follower. */
export const nodeFaults: Readonly<Record<string, Call>> = {
  crash: (cluster) => cluster.crash('n5'),
  shutDown: (cluster) => cluster.shutDown('n5'),
  hang: (cluster) => cluster.hang('n5'),
  stallDisk: (cluster) => cluster.stallDisk('n5'),
  slowDisk: (cluster) => cluster.slowDisk('n5', 2),
  burden: (cluster) => cluster.burden('n5', { type: 'hog', forMs: 1, everyMs: 500 }),
};

/** Every way to end a fault without its object. */
export const repairs: Readonly<Record<string, Call>> = {
  restart: (cluster) => cluster.restart('n5'),
  resume: (cluster) => cluster.resume('n5'),
  'heal()': (cluster) => cluster.heal(),
  'heal(id)': (cluster) => cluster.heal('n5'),
};

/** A call that can succeed takes a small part of this time. */
export const limit = { timeoutMs: 2000 };

/** The other methods of a cluster and of a node. */
export const requests: Readonly<Record<string, Call>> = {
  propose: (cluster) => cluster.propose({ set: 'key', to: 1 }, limit),
  read: (cluster) => cluster.read({ get: 'key' } as never, limit),
  status: (cluster) => cluster.status(limit),
  settle: (cluster) => cluster.settle(limit),
  waitForLeader: (cluster) => cluster.waitForLeader(limit),
  waitFor: (cluster) => cluster.waitFor('snapshotTaken', limit),
  transferLeadership: (cluster) => cluster.transferLeadership('n2', limit),
  addNode: (cluster) => cluster.addNode('n6', limit),
  removeNode: (cluster) => cluster.removeNode('n5', limit),
  replaceNode: (cluster) => cluster.replaceNode('n5', 'n6', limit),
  changeMembers: (cluster) => cluster.changeMembers({ voters: ['n1', 'n2', 'n3'], learners: ['n4'] }, limit),
  'node.propose': (cluster) => cluster.node('n5').propose({ set: 'key', to: 1 }, limit),
  'node.read': (cluster) => cluster.node('n5').read({ get: 'key' } as never, limit),
  'node.read(local)': (cluster) =>
    cluster.node('n5').read({ get: 'key' } as never, { ...limit, consistency: 'local' }),
  'node.status': (cluster) => cluster.node('n5').status(limit),
  'node.log': (cluster) => cluster.node('n5').log(limit),
  stop: (cluster) => cluster.stop(),
};

/** The states in which each request is made. */
export const states: Readonly<Record<string, Call>> = {
  healthy: async () => {},
  crashed: (cluster) => cluster.crash('n5'),
  hung: (cluster) => cluster.hang('n5'),
  isolated: (cluster) => cluster.isolate('n5'),
  removed: (cluster) => cluster.removeNode('n5'),
  'no quorum': (cluster) => cluster.isolate('n1'),
  stopped: (cluster) => cluster.stop(),
};

/** Calls with wrong or unusual arguments. A release has either refused or tolerated each. */
export const mistakes: Readonly<Record<string, Call>> = {
  'crash(unknown)': (cluster) => cluster.crash('n9'),
  'heal(unknown)': (cluster) => cluster.heal('n9'),
  'isolate(unknown direction)': (cluster) => cluster.isolate('n5', 'up' as never),
  'partition(twice)': (cluster) => cluster.partition([['n5'], ['n5']]),
  'partition(empty)': (cluster) => cluster.partition([]),
  'cut(itself)': (cluster) => cluster.cut('n5', 'n5'),
  'setLink(loss above 1)': (cluster) => cluster.setLink('n1', 'n5', { loss: 2 }),
  'stallDisk(negative)': (cluster) => cluster.stallDisk('n5', -1),
  'propose(unknown command)': (cluster) => cluster.propose({ sett: 'key' }),
  'propose(unknown option)': (cluster) => cluster.propose({ delete: 'key' }, { wait: true } as never),
  'propose(aborted)': (cluster) => cluster.propose({ delete: 'key' }, { signal: AbortSignal.abort() }),
  'read(unknown query)': (cluster) => cluster.read({ gett: 'key' } as never),
  'addNode(member)': (cluster) => cluster.addNode('n5'),
  'changeMembers(empty)': (cluster) => cluster.changeMembers({ voters: [] }),
  'transferLeadership(leader)': (cluster) => cluster.transferLeadership('n1'),
};
