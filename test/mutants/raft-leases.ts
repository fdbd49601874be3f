/** Mutants of leases in the Raft core. */
import type { MutantsByFile } from './mutant.js';

export const raftLeases: MutantsByFile = {
  'raft/extensions/stored-lease.ts': [
    ['a brand-new node waits for a lease', 'currentTerm === 0', 'false'],
    ['a sole voter waits for its own lease', 'return isAlone(state) ? 0', 'return false ? 0'],
    [
      'replicas: a restart keeps the timeout of this start only',
      'Math.max(storedLease.writtenMs ?? 0,',
      'Math.max(0,',
    ],
    [
      'replicas: a sole voter stands at once, whatever it has promised',
      'storedLease.writtenMs === 0 ? 0',
      'isAlone(state) ? 0',
    ],
    [
      'replicas: a promise is given before it is written',
      'Math.min(storedLease.durableMs, wantedMs)',
      'wantedMs',
    ],
    ['replicas: a promise that runs is overwritten', 'if (isShorter &&', 'if (false &&'],
    ['replicas: heartbeats go by the own timeout', 'reportedMs > 0', 'false'],
  ],
  'raft/extensions/service.ts': [
    ['replicas: the end of a leader lease is final', 'if (leadership === null) return;', 'return;'],
    ['replicas: a term is given up while the work shuts down', "service.will === 'shuttingDown' || ", ''],
    ['replicas: a service that hangs is elected again', 'if (!othersGoFirst)', 'if (true)'],
  ],
  'raft/extensions/planned-transfer.ts': [
    ['planned transfer: it does not wait for the job', 'if (!state.isReplica)', 'if (true)'],
    ['planned transfer: it is planned again and again', 'leadership.plannedTransfer !== null', 'false'],
    ['planned transfer: it is repeated after a timeout', 'if (!plan.hasBegun)', 'if (true)'],
    ['planned transfer: its backoff ends with the term', '  keepTimedOutTransfers(state, leadership);\n', ''],
    ['planned transfer: a lost target causes no backoff', 'lost !== undefined', 'false'],
    ['planned transfer: a halted leader keeps to its target', "reason === 'halted' || ", ''],
    ['planned transfer: an unwilling target gets the lead', 'peer.isWilling || !wasWilling', 'true'],
    ['planned transfer: a silent target gets the lead', 'mayTakeOver(state, time, peer)', 'true'],
  ],
  'raft/extensions/follower-lease.ts': [
    ['a lease that binds against its own leader', '!isItsLeader && ', ''],
    [
      'a lease yields to another life of its leader',
      ' && request.incarnation === state.leaderIncarnation',
      '',
    ],
    ['rule lease is not read', 'if (!state.options.rules.lease) return 0;', ''],
    ['a node ignores the lease that it gave', 'state.followerLeaseUntilMs - time.nowMs', '0'],
    ['the quorum check has no patience', '(state.options.quorumPatience - 1) * state.timeoutMs', '0'],
    ['the quorum check has patience nobody asked for', '(state.options.quorumPatience - 1)', '2'],
    [
      'lease: told is promised',
      'peer.contact[clock] + (isPromise ? peer.promisedMs : 0)',
      'peer.contact[clock] + (isPromise ? timeoutMs : 0)',
    ],
    ['lease: a new leader counts on a T that it has yet to tell', '? graceMs : 0', '? timeoutMs : 0'],
    [
      'pitfall 18: votes are promises',
      'Math.min(leadership.graceMs, options.electionTimeoutMs)',
      'leadership.graceMs',
    ],
    ['a lease shorter than the clock’s grain', 'remainingMs > clockGrainMs ?', 'remainingMs > 0 ?'],
    [
      'the lease runs on the running clock',
      'state.followerLeaseUntilMs - time.nowMs',
      'state.followerLeaseUntilMs - time.runningMs',
    ],
    [
      'an earlier contact shortens the lease',
      'Math.max(state.followerLeaseUntilMs, heardMs + state.timeoutMs)',
      'heardMs + state.timeoutMs',
    ],
    ['an exit notice leaves the promise', 'state.followerLeaseUntilMs = Number.NEGATIVE_INFINITY;', ''],
    [
      'a leader does not hear itself',
      'if (id === state.id) return time[clock] + (isPromise ? timeoutMs : 0);',
      '',
    ],
    [
      'pitfall 28: nobody has replied to a new leader yet',
      'Math.max(peer.contact[clock] + (isPromise ? peer.promisedMs : 0), since)',
      'peer.contact[clock] + (isPromise ? peer.promisedMs : 0)',
    ],
    [
      'the quorum check is on the wall clock',
      "return time.runningMs < quorumLeaseEndMs(state, time, 'runningMs')",
      "return time.nowMs < quorumLeaseEndMs(state, time, 'nowMs')",
    ],
    [
      'a leader is active at exactly T',
      "return time.runningMs < quorumLeaseEndMs(state, time, 'runningMs')",
      "return time.runningMs <= quorumLeaseEndMs(state, time, 'runningMs')",
    ],
    [
      'pitfall 18: a leader is confirmed by the time it ran',
      "return time.nowMs < quorumLeaseEndMs(state, time, 'nowMs')",
      "return time.runningMs < quorumLeaseEndMs(state, time, 'runningMs')",
    ],
    ['rule quorumCheck is not read by the confirmation', '!state.options.rules.quorumCheck || ', ''],
    [
      'identity rule 4: a lease yields to any store of its leader’s name',
      ' && isSameStore(fromStore, state.leaderStore)',
      '',
    ],
  ],
};
