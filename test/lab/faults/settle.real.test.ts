import test from 'ava';
import type { Cluster } from '../../../src/cluster/cluster.js';
import { ElectorateError, toWire } from '../../../src/base/errors.js';
import { settle } from '../../../src/lab/faults/settle.js';
import { resolveClusterOptions } from '../../../src/base/options/cluster-options.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { NodeStatus } from '../../../src/runtime/actor/node-status.js';

const options = resolveClusterOptions({
  nodes: 3,
  // The timeout also bounds the wait, during which the process may stall.
  electionTimeoutMs: 10_000,
  electionJitterMs: 0,
  heartbeatMs: 2,
});

/** Builds only the status fields that are read. Each poll shows one more heartbeat reply. */
function status(id: string, looks: number): Partial<NodeStatus> {
  const followers = ['n1', 'n3'].map(asNodeId);
  return {
    id: asNodeId(id),
    role: id === 'n2' ? 'leader' : 'follower',
    term: asTerm(3),
    leaderId: asNodeId('n2'),
    lastLogIndex: asLogIndex(7),
    lastLogTerm: asTerm(3),
    commitIndex: asLogIndex(7),
    restartWaitMs: 0,
    participating: true,
    peers:
      id === 'n2'
        ? followers.map((peer, at) => ({
            id: peer,
            matchIndex: asLogIndex(7),
            mayTakeOver: true,
            heartbeatsAnswered: looks * (at + 1),
          }))
        : [],
  };
}

/** Builds the parts of a cluster that settling uses, including the client that keeps the counters of each status. */
function clusterOf(node: unknown, ofCluster: unknown): Cluster {
  const client = { nodes: { remote: () => ({ keepCounters: (each: unknown) => each }) } };
  return {
    options,
    node,
    status: ofCluster,
    [Symbol.for('electorate.clusterClient')]: client,
  } as unknown as Cluster;
}

async function nobodyFailed(): Promise<unknown> {
  return { nodes: [] };
}

/**
 * Simulates a cluster in which one node is unsettled for the first polls. Returns the number of polls until it settles.
 */
async function looksUntilRest(
  id: string,
  changes: Partial<NodeStatus> | null,
  forLooks: number,
): Promise<number> {
  let looks = 0;
  const node = (of: string): unknown => ({
    status: async () => {
      if (of === 'n1') looks += 1;
      return { ...status(of, looks), ...(of === id && looks <= forLooks ? changes : {}) };
    },
  });
  const { leader, term, statuses } = await settle(
    clusterOf(node, nobodyFailed),
    new AbortController().signal,
  );
  if (leader !== 'n2' || term !== 3 || statuses.length !== 3) throw new Error('somebody else leads');
  return looks;
}

test('a cluster has settled once the slowest voter has replied to two heartbeats in a stable state', async (t) => {
  t.is(await looksUntilRest('n1', {}, 0), 3);
});

for (const [title, id, changes] of [
  ['follows nobody', 'n3', { leaderId: null }],
  ['is in another term', 'n3', { term: asTerm(4) }],
  ['has a shorter log', 'n3', { lastLogIndex: asLogIndex(6) }],
  ['has an entry of another term', 'n3', { lastLogTerm: asTerm(2) }],
  ['has not learned of the last commit', 'n3', { commitIndex: asLogIndex(6) }],
  ['waits after a restart', 'n3', { restartWaitMs: 0.5 }],
  ['takes no part', 'n3', { participating: false }],
  ['leads no more', 'n2', { role: 'follower' }],
] as const) {
  test(`a cluster has not settled while one voter ${title}`, async (t) => {
    t.is(await looksUntilRest(id, changes, 4), 7);
  });
}

test('a signal ends the wait', async (t) => {
  const controller = new AbortController();
  const node = (id: string): unknown => ({
    status: async () => {
      controller.abort(new Error('enough'));
      return { ...status(id, 1), leaderId: null };
    },
  });
  await t.throwsAsync(settle(clusterOf(node, nobodyFailed), controller.signal), {
    message: 'enough',
  });
});

test('a permanently failed voter ends the wait with the cause', async (t) => {
  const lost = new ElectorateError('nodeDown', 'n3 has lost its host');
  const node = (id: string): unknown => ({
    status: async () => {
      if (id === 'n3') throw lost;
      return status(id, 1);
    },
  });
  const whole = async (): Promise<unknown> => ({
    nodes: [{ lifecycle: 'up' }, { lifecycle: 'failed', failure: toWire(lost) }],
  });
  await t.throwsAsync(settle(clusterOf(node, whole), new AbortController().signal), {
    message: lost.message,
  });
});
