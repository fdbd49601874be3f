/**
 * Counts false elections in an idle cluster with short timeouts over ten minutes, and attributes each to a
 * cause. Elections caused by a machine stall do not count against the target.
 */
import { stress } from '../src/lab/experiments/stress.js';
import { checkTarget, printHeader, size, printReport } from './support/harness.js';

printHeader('False elections in ten idle minutes: five nodes, T = 12, h = 6, disk store');
const result = await stress({
  contentions: [],
  durationMs: size(600_000, 1000),
  clients: 0,
  cluster: { electionTimeoutMs: 12, electionJitterMs: 12, heartbeatMs: 6, seed: 1 },
});
printReport(result);
for (const { summary } of result.cells) {
  checkTarget(
    'false elections not explained by a machine stall',
    summary.falseElections - summary.byHost,
    '≤',
    0,
    '',
  );
}
