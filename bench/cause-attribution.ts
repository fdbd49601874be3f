/**
 * Checks that false elections are attributed to the right cause, by applying contention whose cause is known.
 * The analysis uses its knowledge of the contention only to decide whether a stall was intentional. It
 * derives the cause from observations alone.
 *
 * Arguments select the kinds of contention whose names contain them. Run this on an idle machine, because
 * other programs cause false elections too, and those count as unexpected.
 */
import { fixedDelay } from '../src/base/options/delay.js';
import { messageOf } from '../src/base/errors.js';
import type { BlameCause, Election } from '../src/lab/result/format/election.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import type { ClusterOptions } from '../src/base/options/cluster-options.js';
import { causeWords } from '../src/report/words.js';
import { checkTarget, printHeader, size } from './support/harness.js';
import {
  electionsUnder,
  setLinks,
  starveThread,
  type CustomContention,
} from './support/custom-contention.js';

/** The `vanilla` profile is plain Raft as in the paper, which loses its leader more easily. */
const clusters = {
  'T = 150': {},
  'T = 50': { electionTimeoutMs: 50, electionJitterMs: 50, heartbeatMs: 10 },
  'vanilla, T = 50': { electionTimeoutMs: 50, electionJitterMs: 50, heartbeatMs: 10, profile: 'vanilla' },
  'vanilla, T = 150': { profile: 'vanilla' },
} as const satisfies Readonly<Record<string, ClusterOptions>>;

const custom: Readonly<Record<string, CustomContention>> = {
  'leader links delayed 300 ms': setLinks({ delay: fixedDelay(300) }),
  'leader links with 80 % loss': setLinks({ loss: 0.8 }),
  'leader starved of CPU': starveThread('leader'),
  'router starved of CPU': starveThread('router'),
};

/**
 * Each entry is a contention (built-in or custom), a cluster, and the acceptable causes. Several causes are
 * listed where one leads to the other.
 */
const contentions: readonly (readonly [string, keyof typeof clusters, readonly BlameCause[]])[] = [
  ['none', 'vanilla, T = 50', []],
  ['stop:300/1000', 'vanilla, T = 150', ['suspended']],
  ['freeze:400/1000', 'vanilla, T = 150', ['suspended']],
  ['stop:300/1000', 'T = 150', ['suspended']],
  ['stop:300/1000', 'T = 50', ['suspended']],
  ['stop:1500/3000', 'T = 150', ['suspended']],
  ['quota:10/1000', 'T = 150', ['throttled']],
  ['quota:10/1000', 'vanilla, T = 150', ['throttled']],
  ['quota:10/1000@pod', 'vanilla, T = 150', ['throttled']],
  ['hog:300/1000@leader', 'vanilla, T = 150', ['eventLoop']],
  ['hog:700/1000@n2:n3:n4', 'T = 150', ['eventLoop']],
  ['hog:400/1000@follower', 'T = 150', ['eventLoop']],
  ['hog:400/1000@follower', 'T = 50', ['eventLoop']],
  ['realtime:400/1000', 'T = 150', ['runQueue']],
  ['realtime:500/1000', 'vanilla, T = 150', ['runQueue']],
  ['starve:12@leader', 'T = 150', ['runQueue']],
  ['starve:8@leader', 'T = 50', ['runQueue']],
  ['processes:4x', 'vanilla, T = 50', ['runQueue']],
  ['spawns:16', 'T = 50', ['runQueue']],
  ['memory:1000@leader', 'T = 50', ['garbageCollection']],
  ['memory:1000@leader', 'vanilla, T = 150', ['garbageCollection']],
  ['disk:400@leader', 'vanilla, T = 150', ['flush']],
  ['disk:600@follower', 'vanilla, T = 150', ['flush']],
  ['disk:250/1000@leader', 'vanilla, T = 150', ['flush']],
  ['flushes:4', 'vanilla, T = 50', ['flush', 'runQueue']],
  ['main:400/1000', 'vanilla, T = 150', []],
  ['leader links delayed 300 ms', 'T = 150', ['link']],
  ['leader links with 80 % loss', 'T = 150', ['link']],
  ['leader starved of CPU', 'T = 150', ['runQueue']],
  ['router starved of CPU', 'T = 150', ['runQueue']],
];

/**
 * Returns the elections under this contention, or a string that says why the contention did not take effect.
 */
async function measure(contention: string, cluster: ClusterOptions): Promise<readonly Election[] | string> {
  const durationMs = size(4000, 1000);
  const begin = custom[contention];
  if (begin !== undefined) return await electionsUnder(begin, cluster, durationMs).catch(messageOf);
  const { cells } = await runExperiment('stress', [
    { contention, clients: 2, clientIntervalMs: 20, durationMs, cluster },
  ]);
  const idle = cells.flatMap(({ runs }) => runs).find(({ exerted }) => !exerted);
  return idle === undefined
    ? cells.flatMap(({ elections }) => elections)
    : (idle.missing?.reason ?? idle.evidence);
}

printHeader('Cause attribution for false elections under known contention: five nodes, by T');
const words = process.argv.slice(2).filter((word) => word !== '--smoke');
const chosen = contentions.filter(
  ([name]) => words.length === 0 || words.some((word) => name.includes(word)),
);
const unexpectedCauses: BlameCause[] = [];
let exerted = 0;
console.log(`${'contention'.padEnd(42)}${'leaders'.padEnd(20)}attributed cause`);
for (const [contention, cluster, causes] of chosen.slice(0, size(chosen.length, 2))) {
  const name = `${contention}, ${cluster}`.padEnd(42);
  const elections = await measure(contention, { ...clusters[cluster], seed: 1 });
  if (typeof elections === 'string') {
    console.log(`${name}did not take effect: ${elections}`);
    continue;
  }
  exerted += 1;
  const blames = elections.flatMap(({ blame }) => blame ?? []);
  const labels = blames.map(
    ({ cause, thread }) => `${causeWords[cause][1]}${thread === null ? '' : ` (${thread})`}`,
  );
  const list = [...new Set(labels)].map(
    (one) => `${labels.filter((other) => other === one).length} × ${one}`,
  );
  const saved = elections.filter(({ outcome }) => outcome === 'saved').length;
  const lost = `${elections.length - saved} lost, ${saved} averted`;
  console.log(`${name}${lost.padEnd(20)}${list.join('; ') || '–'}`);
  for (const { cause, evidence, sinceMs } of blames.filter((blame) => !causes.includes(blame.cause))) {
    unexpectedCauses.push(cause);
    console.log(`  NOT EXPECTED, at ${sinceMs.toFixed(0)} ms: ${evidence}`);
  }
}
const unknown = unexpectedCauses.filter((cause) => cause === 'unknown').length;
checkTarget('kinds of contention that took effect', exerted, '≥', size(chosen.length, 2), '');
checkTarget('elections attributed to an unexpected cause', unexpectedCauses.length - unknown, '≤', 0, '');
checkTarget('elections with an unknown cause', unknown, '≤', 0, '');
