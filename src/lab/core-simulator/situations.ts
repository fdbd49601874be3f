/**
 * Failure scenarios that distinguish protocol profiles: partial network partitions that have broken a real or
 * published Raft, and cases in which a single feature matters. Each is defined in terms of the leader and the
 * other nodes, so it applies whichever node leads.
 */
import type { NodeId } from '../../raft/brands.js';
import type { World } from './world.js';

/** How a group ends up in a scenario. */
type Outcome =
  /** The group has a stable leader that can commit. */
  | 'recover'
  /** Terms or leaders keep changing. */
  | 'livelock'
  /** Terms and leaders stop changing, but nothing can be committed. */
  | 'deadlock';

interface Situation {
  readonly name: string;
  /** One sentence that describes the fault or the remaining connectivity. */
  readonly shape: string;
  readonly source: string;
  readonly nodes: number;
  /** The expected outcome under each compared profile, or null if the scenario is not a partial partition. */
  readonly expected: Readonly<
    Record<'vanilla' | 'pre-vote only' | 'pre-vote + lease' | 'standard', Outcome>
  > | null;
  /**
   * Whether ablations include this scenario, because it exercises a feature that a plain leader crash may
   * not.
   */
  readonly ablated?: true;
  /** Runs before the fault is injected. `others` is sorted by name. */
  readonly prepare?: (world: World, leader: NodeId, others: readonly NodeId[]) => void;
  /**
   * Injects the fault. The world then keeps running, and `meanwhile` is called every half election timeout.
   */
  readonly inject: (world: World, leader: NodeId, others: readonly NodeId[]) => void;
  readonly meanwhile?: (world: World, leader: NodeId, others: readonly NodeId[], halfTs: number) => void;
}

const howard = 'Howard & Abraham, Raft does not guarantee liveness in the face of network faults (2020)';
const omniPaxos = 'Ng, Haridi & Carbone, Omni-Paxos (EuroSys 2023)';

export const situations: readonly Situation[] = [
  {
    name: 'full isolation',
    shape: 'the leader is cut off, and the followers stay connected',
    source: 'Ongaro & Ousterhout (2014), §5.2',
    nodes: 5,
    expected: row('recover', 'recover', 'recover', 'recover'),
    inject: (world, leader, others) => cutAll(world, [leader], others),
  },
  {
    name: 'rejoin with a high term',
    shape: 'a follower rejoins after being isolated for twenty election timeouts',
    source: 'Ongaro (2014), §9.6',
    nodes: 5,
    expected: row('recover', 'recover', 'recover', 'recover'),
    ablated: true,
    prepare: (world, leader, others) => {
      cutAll(world, others.slice(0, 1), [leader, ...others.slice(1)]);
      world.run(20 * world.options.core.electionTimeoutMs);
    },
    inject: (world) => world.heal(),
  },
  {
    name: 'Howard’s first',
    shape:
      'three nodes are fully connected; the fourth reaches only one of their followers, the fifth only the leader',
    source: howard,
    nodes: 5,
    expected: row('livelock', 'recover', 'recover', 'recover'),
    inject: (world, leader, others) => keepOnly(world, leader, others, 'La Lb Ld ab ac'),
  },
  {
    name: 'Howard’s second',
    shape: 'one node is dead; the leader reaches only one of three fully connected followers',
    source: howard,
    nodes: 5,
    expected: row('recover', 'recover', 'deadlock', 'recover'),
    inject: (world, leader, others) => {
      keepOnly(world, leader, others, 'La ab ac bc');
      for (const id of others.slice(3)) world.crash(id);
    },
  },
  {
    name: 'the bridge',
    shape: 'two pairs of nodes, one with the leader, are connected only through the fifth node',
    source: 'Kingsbury, Jepsen (2013): the “bridge” nemesis',
    nodes: 5,
    expected: row('recover', 'recover', 'recover', 'recover'),
    inject: (world, leader, others) => keepOnly(world, leader, others, 'La Lb ab bc bd cd'),
  },
  {
    name: 'the chain',
    shape: 'five nodes are connected in a line, with the leader second',
    source: omniPaxos,
    nodes: 5,
    // Without leases, the far end elects its own leader, whose first entry makes the old leader's log too
    // stale to win again. Without pre-vote, refusals still spread ever higher terms.
    expected: row('livelock', 'recover', 'recover', 'recover'),
    ablated: true,
    inject: (world, leader, others) => keepOnly(world, leader, others, 'La Lb bc cd'),
  },
  {
    name: 'half-dead switch',
    shape: 'in a three-node cluster, the link between the leader and one follower is down',
    source: 'Lianza & Snook, A Byzantine failure in the real world (Cloudflare, 2020)',
    nodes: 3,
    expected: row('recover', 'recover', 'recover', 'recover'),
    inject: (world, leader, others) => keepOnly(world, leader, others, 'Lb ab'),
  },
  {
    name: 'quorum-loss',
    shape: 'every node, including the leader, reaches only the same one follower',
    source: omniPaxos,
    nodes: 5,
    expected: row('recover', 'deadlock', 'deadlock', 'recover'),
    inject: (world, leader, others) => keepOnly(world, leader, others, 'La ab ac ad'),
  },
  {
    name: 'constrained election',
    shape: 'the leader is cut off, and the only node that reaches a quorum lacks a committed entry',
    source: omniPaxos,
    nodes: 5,
    // Only `voterSendsEntries` helps: the node that reaches a quorum lacks an entry, and the nodes that have
    // it reach no quorum.
    expected: row('livelock', 'deadlock', 'deadlock', 'recover'),
    prepare: (world, leader, [hub]) => {
      if (hub === undefined) return;
      cut(world, leader, hub);
      world.propose(leader, 'missed by the hub');
      // Run long enough to commit the entry, but not long enough for the hub to time out.
      world.run(world.options.core.heartbeatMs);
    },
    inject: (world, leader, others) => keepOnly(world, leader, others, 'ab ac ad'),
  },
  {
    name: 'one-way in',
    shape: 'the leader can send messages but receives none',
    source: 'Ongaro (2014), §6.2',
    nodes: 5,
    expected: row('deadlock', 'deadlock', 'deadlock', 'recover'),
    ablated: true,
    inject: (world, leader, others) => {
      for (const other of others) world.setLink(other, leader, { up: false });
    },
  },
  {
    name: 'one-way out',
    shape: 'the leader receives messages but cannot send any',
    source: 'Ongaro & Ousterhout (2014), §5.2',
    nodes: 5,
    expected: row('recover', 'recover', 'recover', 'recover'),
    inject: (world, leader, others) => {
      for (const other of others) world.setLink(leader, other, { up: false });
    },
  },
  {
    name: 'flapping link',
    shape:
      'the link between the leader and one follower is down for three election timeouts, up for one, and so on',
    source: 'folklore',
    nodes: 5,
    // While the link is up, the affected follower catches up, so without leases it wins again when the link
    // goes down. A vanilla candidate is refused more often, until a third node takes over.
    expected: row('recover', 'livelock', 'recover', 'recover'),
    ablated: true,
    inject: (world, leader, [a]) => cut(world, leader, a),
    meanwhile: (world, leader, [a], halfTs) => {
      if (halfTs % 8 === 6) cut(world, leader, a, true);
      if (halfTs % 8 === 0) cut(world, leader, a);
    },
  },
  {
    name: 'starved machine',
    shape: 'all threads stall together for 1.25 of every 2 election timeouts',
    source: 'a CPU quota, which stops all threads of a process at once',
    nodes: 5,
    expected: null,
    ablated: true,
    inject: () => {},
    meanwhile: (world, _leader, _others, halfTs) => {
      const { electionTimeoutMs } = world.options.core;
      if (halfTs % 4 === 0) for (const { id } of world.nodes) world.stall(id, 1.25 * electionTimeoutMs);
    },
  },
  {
    name: 'restarted followers',
    shape: 'one follower is cut off from the leader, and two others restart twice per election timeout',
    source: 'Ongaro (2014), §4.2.3, for a lease that must survive a crash',
    nodes: 5,
    expected: null,
    ablated: true,
    inject: (world, leader, [a]) => cut(world, leader, a),
    meanwhile: (world, _leader, [, b, c], halfTs) => {
      // The follower campaigns when leases expire, just after a heartbeat, so the restarts must hit every
      // phase of the heartbeat interval.
      world.run((7 * halfTs) % world.options.core.heartbeatMs);
      for (const id of [b, c]) {
        if (id === undefined) continue;
        world.crash(id);
        world.restart(id);
      }
    },
  },
  {
    name: 'missed heartbeat',
    shape: 'the leader crashes after one of four followers has missed its last heartbeats',
    source: 'docs/internals/protocol.md: follower leases',
    nodes: 5,
    expected: null,
    ablated: true,
    prepare: (world, leader, others) => {
      const [last] = others.slice(-1);
      cut(world, leader, last);
      world.run(1.5 * world.options.core.heartbeatMs);
    },
    inject: (world, leader) => world.crash(leader),
  },
  {
    name: 'lost vote',
    shape: 'the leader of three nodes crashes, and the first vote reply is lost',
    source: 'Ongaro & Ousterhout (2014), §5.1: servers retry their requests',
    nodes: 3,
    expected: null,
    ablated: true,
    inject: (world, leader, [a, b]) => {
      const term = world.node(leader).state.currentTerm;
      world.crash(leader);
      // Once both survivors are in the next term, one has voted and its reply is about to leave.
      world.run(10 * world.options.core.electionTimeoutMs, () =>
        world.nodes.every(({ id, state }) => id === leader || state.currentTerm > term),
      );
      cut(world, a, b);
      world.run(1);
      cut(world, a, b, true);
    },
  },
  {
    name: 'paused follower',
    shape:
      'the leader of three nodes is cut off while a follower pauses, which then reads its last heartbeats',
    source: 'docs/internals/protocol.md: heartbeats that waited in a stall',
    nodes: 3,
    expected: null,
    ablated: true,
    prepare: (world, leader, [a]) => {
      const { heartbeatMs, electionTimeoutMs } = world.options.core;
      // The pause begins between two heartbeats, and the fault comes just before the second one that it misses.
      world.run(world.node(leader).state.timers.heartbeat.deadlineMs - world.nowMs + heartbeatMs / 2);
      if (a !== undefined) world.stall(a, 1.4 * heartbeatMs + electionTimeoutMs / 3);
      world.run(1.4 * heartbeatMs);
    },
    inject: (world, leader, others) => cutAll(world, [leader], others),
  },
];

/** Cuts the link between two nodes in both directions, or restores it if `up` is true. */
function cut(world: World, a: NodeId | undefined, b: NodeId | undefined, up = false): void {
  if (a === undefined || b === undefined) return;
  world.setLink(a, b, { up });
  world.setLink(b, a, { up });
}

function cutAll(world: World, some: readonly NodeId[], others: readonly NodeId[]): void {
  for (const a of some) for (const b of others) cut(world, a, b);
}

/**
 * Cuts all links except the listed ones. `L` is the leader and `a` to `d` are the other nodes, so `La bc`
 * keeps two links.
 */
function keepOnly(world: World, leader: NodeId, others: readonly NodeId[], links: string): void {
  const named = [['L', leader] as const, ...others.map((id, at) => ['abcd'.charAt(at), id] as const)];
  const kept = links.split(' ');
  for (const [a, from] of named)
    for (const [b, to] of named) if (a < b) cut(world, from, to, kept.includes(a + b));
}

function row(
  vanilla: Outcome,
  preVoteOnly: Outcome,
  preVoteAndLease: Outcome,
  standard: Outcome,
): Situation['expected'] {
  return { vanilla, 'pre-vote only': preVoteOnly, 'pre-vote + lease': preVoteAndLease, standard };
}
