/** The faults of `slow-elections.ts`. The time to the first write counts from the moment that `inject` returns. */
import type { NodeId } from '../../src/raft/brands.js';
import type { Trial } from './election-trial.js';

export interface Fault {
  /** The sizes that leave a quorum, if not every size from 3 does. */
  readonly voters?: readonly [number, ...number[]];
  /** Changes the cluster before it elects. With `isStart`, the fault comes at once. */
  readonly prepare?: (trial: Trial) => void;
  readonly isStart?: true;
  readonly inject: (trial: Trial, leader: NodeId) => void;
}

const forever = 1e9;
const fiveOrMore = [5, 5, 6, 7] as const;

export const faults: Readonly<Record<string, Fault>> = {
  // The faults of `bench --fault`. In virtual time, `kill` is a crash.
  crash: { inject: (trial, leader) => trial.crash(leader) },
  hang: { inject: (trial, leader) => trial.hang(leader) },
  isolate: { inject: (trial, leader) => trial.cut(leader, trial.members, 'both') },
  'cut-out': { inject: (trial, leader) => trial.cut(leader, trial.members, 'out') },
  'cut-in': { inject: (trial, leader) => trial.cut(leader, trial.members, 'in') },
  'disk-stall': { inject: ({ world }, leader) => world.stallDisk(leader, forever) },
  transfer: { inject: ({ world }, leader) => void world.transfer(leader) },
  shutdown: { inject: (trial, leader) => trial.shutDown(leader) },
  remove: {
    inject: (trial, leader) => {
      const { voters, learners } = trial.world.options.configuration;
      trial.world.changeMembers(
        leader,
        { voters: trial.followersOf(leader), learners },
        { voters, learners },
      );
      trial.runUntil(() => trial.world.node(leader).state.role !== 'leader');
    },
  },
  start: { isStart: true, inject: () => {} },

  'the nearest minority crashes': {
    voters: fiveOrMore,
    inject: (trial, leader) => {
      for (const id of trial.nearestTo(leader).slice(0, trial.minority)) trial.crash(id);
    },
  },
  'the winner hangs at once': {
    voters: fiveOrMore,
    inject: (trial, leader) => {
      trial.hang(leader);
      trial.hang(trial.nextLeader());
    },
  },
  'the winner crashes soon': {
    voters: fiveOrMore,
    inject: (trial, leader) => {
      trial.crash(leader);
      const winner = trial.nextLeader();
      trial.wait(0, 2);
      trial.crash(winner);
    },
  },
  'shutdown after a follower’s': {
    voters: fiveOrMore,
    inject: (trial, leader) => {
      trial.world.crash(trial.anyFollowerOf(leader));
      trial.wait(0.1, 0.5);
      trial.shutDown(leader);
    },
  },
  'the transfer’s first message is lost': {
    inject: (trial, leader) => {
      trial.loseNextTimeoutNow();
      trial.world.transfer(leader);
    },
  },

  'crash after the links have changed': {
    inject: (trial, leader) => {
      trial.setDelays(trial.case.delays.map((row) => row.toReversed()).toReversed());
      trial.wait(10, 20);
      trial.crash(trial.world.leader()?.id ?? leader);
    },
  },
  'the round trips grow': {
    inject: (trial) => {
      const { delays, isAdaptive, timeoutMs } = trial.case;
      // A fixed timeout must still cover a round trip and a heartbeat interval.
      const limitMs = isAdaptive ? 150 : timeoutMs / 4;
      trial.setDelays(delays.map((row) => row.map((ms) => Math.max(ms, limitMs))));
    },
  },
  'a total partition heals': {
    inject: (trial) => {
      for (const id of trial.members) trial.cut(id, trial.members, 'out');
      trial.wait(5, 15);
      trial.world.heal();
      trial.setDelays(trial.case.delays);
    },
  },
  'crash beside a slow disk': {
    inject: (trial, leader) => {
      trial.slowDisk(trial.nearestTo(leader)[1] ?? leader);
      trial.world.propose(leader, 'slow');
      trial.wait(4, 5);
      trial.crash(trial.world.leader()?.id ?? leader);
    },
  },
  'crash beside a follower that reaches only the leader': {
    voters: fiveOrMore,
    prepare: (trial) => trial.cut(trial.voters[1], trial.members.slice(1), 'both'),
    inject: (trial, leader) => trial.crash(leader),
  },
  'the preferred node is distant': {
    prepare: (trial) => {
      const { delays, preferred, timeoutMs } = trial.case;
      const farMs = 0.43 * timeoutMs;
      trial.setDelays(
        delays.map((row, a) => row.map((ms, b) => (a === preferred || b === preferred ? farMs : ms))),
      );
    },
    inject: () => {},
  },
  'the preferred node reaches only the leader': {
    prepare: (trial) => trial.cut(trial.voters.at(-1), trial.members.slice(1), 'both'),
    inject: () => {},
  },

  'restart with the first voters down': {
    voters: [3, 5, 7, 9, 25],
    inject: ({ members, minority, world }) => {
      for (const id of members) world.crash(id);
      for (const id of members.slice(minority)) world.restart(id);
    },
  },
  'start with the first voters down': {
    voters: [3, 5, 7, 9, 25],
    isStart: true,
    inject: ({ members, minority, world }) => {
      for (const id of members.slice(0, minority)) world.crash(id);
    },
  },
};
