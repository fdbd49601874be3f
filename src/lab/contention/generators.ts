/** Gives each kind of load its effect, and the evidence that shows it. */
import { tmpdir } from 'node:os';
import { cpuCount } from '../../base/process/cpu-lists.js';
import { counted, inMs } from '../../base/text/format.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { DutyCycle } from '../../base/time/duty-cycle.js';
import { clientOf } from '../../cluster/cluster.js';
import { invariant } from '../../raft/invariant.js';
import { countOf, type Load } from '../load/load.js';
import { parseLoads } from '../load/parse.js';
import { spin } from './burn.js';
import {
  burnInProcesses,
  burnInRealTime,
  burnInThreads,
  startNeighbours,
  type Neighbours,
} from './burners.js';
import { quota } from './cgroup/quota.js';
import { burnersOn } from './containers/container-loads.js';
import { burners, cpuLoad, failureOf, neighbourLoad } from './cpu-loads.js';
import { allHave, asIfAlwaysUp, eachOf, havePaused, minShare, minBusyMs, writeEvidence } from './evidence.js';
import type { LoadEffect, LoadGenerator } from './load-generator.js';
import { burden, pauseNodes, slowDisks, starve } from './on-nodes.js';
import { floodWithProposals } from './proposals.js';
import { repeat, type RunningLoad } from './running-load.js';
import { suspend } from './suspend.js';
import { fillThreadPool, type PoolLoad } from './thread-pool.js';

/** Returns new generators for the loads of a contention that threads accept. Each serves one run. */
export function generatorsOf(contention: string | null): LoadGenerator[] {
  return parseLoads(contention ?? 'none').map((load) => {
    const effect = load.cycle === null ? steadyEffect(load) : periodicEffect(load, load.cycle);
    invariant(effect !== undefined, 'a valid load has an effect');
    return { ...load, ...effect };
  });
}

function steadyEffect(load: Load): LoadEffect | undefined {
  const { kind, size, nodes } = load;
  const count = countOf(load, cpuCount());
  switch (kind) {
    case 'burners':
      return nodes === null ? burners(load, burnInThreads, cpuLoad) : burnersOn(nodes, count);
    case 'processes':
      return burners(load, burnInProcesses, neighbourLoad);
    case 'spawns':
      return neighbourLoad(() => startNeighbours(count, { type: 'spawn' }), {
        refusal: async () =>
          process.platform === 'win32' ? 'the load spawns `true`, which Windows does not have' : null,
        substitute: `processes:${load.amount}`,
      });
    case 'starve':
      return cpuLoad(({ cluster, nodes: ids }) => starve(cluster, ids, count), {
        refusal: async () =>
          process.platform === 'linux' ? null : 'per-thread priorities are only available on Linux',
        substitute: `processes:${load.amount}`,
      });
    case 'quota':
      return quota(load);
    case 'memory':
      return allocations(load);
    case 'pool':
      return fullThreadPool(count);
    case 'flood':
      return flood(size);
    case 'disk':
      return {
        begin: (context) => slowDisks(context, size),
        evaluate: ({ writesMs }) => writeEvidence(writesMs, size),
      };
    case 'flushes':
      return flushes(count);
    default:
      return undefined;
  }
}

function periodicEffect(load: Load, cycle: DutyCycle): LoadEffect | undefined {
  const { kind, nodes } = load;
  switch (kind) {
    case 'realtime':
      return neighbourLoad(() => burnInRealTime(cpuCount(), cycle), {
        refusal: async () =>
          process.platform === 'linux'
            ? await failureOf(() => burnInRealTime(1, cycle))
            : 'real-time priority is only available on Linux',
        substitute: `stop:${cycle.forMs}/${cycle.everyMs}@current-leader`,
      });
    case 'hog':
      return blockedNodes(load, cycle);
    case 'stop':
    case 'freeze':
      return suspend(kind, load, cycle);
    case 'main':
      return blockedMainThread(cycle);
    case 'disk':
      return {
        begin: (context) => pauseNodes(context, 'disk', cycle, nodes === null),
        evaluate: ({ writesMs }) => writeEvidence(writesMs, minShare * cycle.forMs),
      };
    default:
      return undefined;
  }
}

function blockedNodes({ nodes }: Load, cycle: DutyCycle): LoadEffect {
  return {
    begin: (context) => pauseNodes(context, 'hog', cycle),
    evaluate: ({ burdened, durationMs }) => {
      const blocked = burdened.map(({ node, blockedMs }) => ({ node, amount: blockedMs }));
      const scaled = asIfAlwaysUp(burdened, 'blockedMs', durationMs);
      return {
        exerted: havePaused(scaled, nodes ?? 'all', cycle, durationMs),
        evidence: `injected event loop blocking: ${eachOf(blocked, inMs)}`,
      };
    },
  };
}

function blockedMainThread(cycle: DutyCycle): LoadEffect {
  let blockedMs = 0;
  return {
    begin: async (timing) =>
      repeat(cycle, timing, () => {
        const fromMs = sharedNowMs();
        spin(cycle.forMs);
        blockedMs += sharedNowMs() - fromMs;
      }),
    evaluate: ({ durationMs }) => ({
      exerted: blockedMs >= minShare * minBusyMs(cycle, durationMs),
      evidence: `the main thread was blocked for ${inMs(blockedMs)} of ${inMs(durationMs)}`,
    }),
  };
}

function allocations({ size: megabytesPerSecond, nodes }: Load): LoadEffect {
  return {
    begin: (context) => burden(context, { type: 'memory', megabytesPerSecond }),
    evaluate: ({ burdened, durationMs }) => {
      const allocated = burdened.map(({ node, allocatedMb }) => ({ node, amount: allocatedMb }));
      const askedMb = (megabytesPerSecond * durationMs) / 1000;
      return {
        // Require only a tenth of the target. A starved thread allocates little, but is still under contention.
        exerted: allHave(asIfAlwaysUp(burdened, 'allocatedMb', durationMs), nodes ?? 'all', 0.1 * askedMb),
        evidence: `injected allocations: ${eachOf(allocated, (mb) => `${Math.round(mb)} MB`)}, of ${Math.round(askedMb)} MB requested per node`,
      };
    },
  };
}

function fullThreadPool(count: number): LoadEffect {
  let load: PoolLoad | null = null;
  return {
    begin: async () => (load = fillThreadPool(count)),
    evaluate: () => load?.evidence() ?? { exerted: false, evidence: 'no hash was started' },
  };
}

function flood(fill: number): LoadEffect {
  return {
    begin: async (context) => {
      const { cluster, commands } = context;
      const messages = await burden(context, { type: 'flood', fill });
      const proposals = floodWithProposals(clientOf(cluster).nodes, cluster.nodeIds, fill, commands);
      return { end: async () => void (await Promise.all([proposals.end(), messages.end()])) };
    },
    evaluate: ({ mailbox: { fullest, dropped } }) => ({
      exerted: dropped > 0 || fullest >= 0.8 * Math.min(1, fill),
      evidence: `the fullest mailbox queue reached ${Math.round(100 * fullest)} % of its capacity, and ${counted(dropped, 'message')} ${dropped === 1 ? 'was' : 'were'} dropped`,
    }),
  };
}

function flushes(count: number): LoadEffect {
  let others: Neighbours | null = null;
  const beginOutside = async (folder: string): Promise<RunningLoad> =>
    (others = await startNeighbours(count, { type: 'flush', folder }));
  return {
    begin: ({ cluster }) => beginOutside(cluster.options.dataDir ?? tmpdir()),
    beginOutside,
    evaluate: ({ writesMs }) => {
      const megabytes = others?.flushes() ?? 0;
      const writes = writesMs.count === 0 ? '' : `; ${writeEvidence(writesMs, 0).evidence}`;
      const evidence = `other processes flushed ${megabytes} MB${writes}`;
      return { exerted: megabytes > 0, evidence, deaths: others?.deaths };
    },
  };
}
