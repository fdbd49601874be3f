/**
 * Compares candidate defaults for the election jitter, successor slot and retry jitter. The simulation uses
 * the message and write latencies of an idle two-core machine. Clusters have 3 to 9 nodes, and either only
 * the leader fails or a bare majority survives.
 */
import { runExperiment } from '../src/lab/run/experiment.js';
import { summarize } from '../src/lab/result/statistics.js';
import { resolveClusterOptions } from '../src/options/cluster-options.js';
import { coreOptions } from '../src/options/core-options.js';
import { standardRules, type CoreOptions } from '../src/raft/options.js';
import { renderText } from '../src/report/render/text.js';
import { LostLeader } from '../src/core-simulator/lost-leader.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

printHeader(
  'Simulated election latency after a crash: T = 150, h = 30, message lognormal:0.35:0.5, write lognormal:0.6:0.6',
);
const linkDelay = { type: 'lognormal', medianMs: 0.35, sigma: 0.5 } as const;
const storeDelay = { type: 'lognormal', medianMs: 0.6, sigma: 0.6 } as const;

const standard = coreOptions(resolveClusterOptions({ rules: { exitNotice: false } }));
const drawn = { rules: { ...standard.rules, rankedSuccessors: false } };
const noticed = { rules: standardRules };
const noticedDrawn = { rules: { ...standardRules, rankedSuccessors: false } };

const candidates: readonly (readonly [name: string, options: Partial<CoreOptions>])[] = [
  ['drawn, R 150, r 2', { ...drawn, retryJitterMs: 2 }],
  ['drawn, R 150', drawn],
  ['drawn, R 50', { ...drawn, electionJitterMs: 50 }],
  ['drawn, R 20', { ...drawn, electionJitterMs: 20 }],
  ['drawn, R 10', { ...drawn, electionJitterMs: 10 }],
  ...[2, 4, 8, 16].map(
    (successorSlotMs) => [`ranked, slot ${successorSlotMs}`, { successorSlotMs }] as const,
  ),
  ['ranked, slot 8, r 2', { retryJitterMs: 2 }],
  ['ranked, slot 8, h 15', { heartbeatMs: 15 }],
  ['ranked, slot 8, h 50', { heartbeatMs: 50 }],
  ['notice, drawn, r 2', { ...noticedDrawn, retryJitterMs: 2 }],
  ['notice, drawn, r 10', noticedDrawn],
  ...[2, 4, 8, 16].map(
    (successorSlotMs) =>
      [`notice, ranked, slot ${successorSlotMs}`, { ...noticed, successorSlotMs }] as const,
  ),
];

const groups = [3, 5, 7, 9].flatMap((voters) => {
  const spare = Math.ceil(voters / 2) - 2;
  return spare === 0
    ? [{ voters, alsoDead: 0 }]
    : [
        { voters, alsoDead: 0 },
        { voters, alsoDead: spare },
      ];
});
const rows = candidates.map(([name, options]) => {
  const cells = groups.map((group) => {
    const core = { ...standard, ...options };
    const { voters, alsoDead } = group;
    const lost = new LostLeader({ voters, core, linkDelay, storeDelay, exitNoticeDelayMs: 0.5 });
    const elections = Array.from({ length: size(10_000, 100) }, (_, seed) => {
      const world = lost.crash(seed);
      for (const id of lost.survivors.slice(voters - 1 - alsoDead)) world.crash(id);
      const crashedAtMs = world.nowMs;
      world.run(60_000, () => world.leader() !== undefined);
      return { ms: world.nowMs - crashedAtMs, term: world.leader()?.state.currentTerm ?? 0 };
    });
    const { p50, p99 } = summarize(elections.map(({ ms }) => ms));
    const more = elections.filter(({ term }) => term !== lost.term + 1).length / elections.length;
    return `${figure(p50)} / ${figure(p99)} (${figure(1000 * more)})`;
  });
  return [name, ...cells];
});
const survivors = groups.map(({ voters, alsoDead }) => `${voters - 1 - alsoDead} of ${voters}`);
console.log(
  `p50 / p99 in ms (elections per 1,000 that needed a second term), by surviving nodes. Drawn: random timeouts. r: retry jitter.\n`,
);
console.log(renderText({ blocks: [{ type: 'table', head: ['', ...survivors], rows }] }, { columns: 200 }));

const { cells } = await runExperiment('bench', [
  { engine: 'simulation', elections: size(10_000, 100), linkDelay, storeDelay, cluster: { seed: 1 } },
]);
const { elections = [] } = cells[0] ?? {};
const more = elections.filter(({ rounds }) => rounds > 1).length;
checkTarget(
  'elections that needed a second round (default options, 4 of 5 nodes alive)',
  (100 * more) / elections.length,
  '≤',
  0.1,
  '%',
);
