/** Mutants of the leader lease of a replica. */
import type { MutantsByFile } from './mutant.js';

export const lease: MutantsByFile = {
  'runtime/lease/service-lease.ts': [
    ['hostPatienceMs counts from the last sign of life', 'loop.nowMs() + intervalMs', 'loop.nowMs()'],
  ],
  'runtime/lease/lease-manager.ts': [
    [
      'planned transfer: it waits for a blocked service for ever',
      'this.#led?.isTransferPlanned === true',
      'false',
    ],
    ['planned transfer: a halted replica starts its job first', 'this.#deps.isHalted()', 'false'],
    ['planned transfer: a halted replica never starts its job', 'isNewLeader && ', ''],
    ['every lapse of an unused lease causes an election', 'led.lapsedMs = nowMs', 'led.lapsedMs = -Infinity'],
    ['claim: a blocked service counts as stopped', 'this.#ending.term - 1', 'this.#endedTerm'],
    ['claim: a job starts before its claim is committed', ' || this.#deps.leaseMs() !== null', ''],
    ['claim: a leader without one ignores the earlier one', 'configuration.claim !== undefined || ', ''],
    [
      'claim: it lets a transfer go before the service has stopped',
      'isClaimed && !isHandingOver',
      'isClaimed',
    ],
    [
      'claim: the job acts for its whole length',
      '-Infinity) + trustedShare * claimedMs',
      '-Infinity) + claimedMs',
    ],
    [
      'replicas: every follower lease lasts the timeout of the leader',
      'sentMs, promiseMs)',
      'sentMs, timeoutMs)',
    ],
    [
      'replicas: the members of the start count for ever',
      'this.#configuration = configuration',
      'this.#configuration ??= configuration',
    ],
    ['replicas: a late reply begins a term that was handed over', 'led.term <= this.#endedTerm', 'false'],
    [
      'replicas: others are released before the service has stopped',
      'if (this.#ending === null) return true',
      'if (true) return true',
    ],
    ['identity rule 2: a lease counts by name', '!matchesStore(this.#configuration, from, store)', 'false'],
    ['identity rule 2: a lease passes to the next store', ' && matchesStore(configuration, id, store)', ''],
    [
      'identity rule 2: a replica counts itself by name',
      'matchesStore(configuration, id, storeName) ?',
      'true ?',
    ],
  ],
  'raft/extensions/claim.ts': [
    [
      'claim: a successor waits half its length',
      'time.nowMs + claim.leaseMs',
      'time.nowMs + claim.leaseMs / 2',
    ],
    [
      'claim: a successor waits for its own length',
      'time.nowMs + claim.leaseMs',
      'time.nowMs + (state.service.leaseMs ?? 0)',
    ],
    ['claim: the wait counts from before the later leader', 'knowsLaterLeader && ', ''],
    [
      'claim: any transfer token ends the wait',
      'if (claim?.term === term) endWait',
      'if (claim !== undefined) endWait',
    ],
    ['claim: any exit notice of the claimant ends the wait', ' && incarnation >= claim.incarnation', ''],
    [
      'claim: the claimant does not wait for its own service',
      'state.service.stoppedTerm >= claim.term && ',
      '',
    ],
    ['claim: another store speaks for the claimant', ' && isSameStore(claim.store, store)', ''],
    ['claim: it counts before its commit', ' || state.commitIndex < leadership.claimIndex', ''],
  ],
  'runtime/lease/previous-release/gate.ts': [
    ['claim: a member of 3.0.0 is ignored', ': !ignoresClaims(hello)', ': true'],
    ['claim: a member that was never met is ignored', 'position.index === 0', 'true'],
    ['claim: 3.0.0 opens a folder that has one', 'this.#mark(true)', ''],
    ['claim: 3.0.0 joins a group that has one', 'isOlder(this.#members.position, hello.configured)', 'true'],
  ],
  'runtime/lease/suspension.ts': [
    ['replicas: a clock that is set is a suspension', 'sleptMs > marginMs', 'gainedMs > marginMs'],
    ['replicas: a suspension is not seen', 'Math.abs(gainedMs) <= marginMs', 'true'],
  ],
};
