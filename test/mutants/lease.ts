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
    [
      'replicas: every follower lease lasts the timeout of the leader',
      'trustedShare * lengthMs',
      'trustedShare * this.#deps.timeoutMs',
    ],
    [
      'replicas: the members of the start count for ever',
      'this.#configuration = configuration',
      'this.#configuration ??= configuration',
    ],
    [
      'replicas: a late reply begins a term that was handed over',
      'this.#led.term <= this.#endedTerm',
      'false',
    ],
    [
      'replicas: others are released before the service has stopped',
      'if (this.#ending === null) return true',
      'if (true) return true',
    ],
    ['identity rule 2: a lease counts by name', '!matchesStore(this.#configuration, from, store)', 'false'],
    ['identity rule 2: a lease passes to the next store', ' || !matchesStore(configuration, id, store)', ''],
    [
      'identity rule 2: a replica counts itself by name',
      'matchesStore(configuration, id, storeName) ?',
      'true ?',
    ],
  ],
  'runtime/lease/suspension.ts': [
    ['replicas: a clock that is set is a suspension', 'sleptMs > marginMs', 'gainedMs > marginMs'],
    ['replicas: a suspension is not seen', 'Math.abs(gainedMs) <= marginMs', 'true'],
  ],
};
