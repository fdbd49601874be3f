import test from 'ava';
import { checkResult, runExperiment } from '../../../../src/lab.js';

for (const fault of ['hang', 'isolate'] as const)
  test(`stress leaves the fault ${fault} in place for an election that takes over 10.5 s`, async (t) => {
    const cluster = {
      nodes: 3,
      store: 'memory',
      electionTimeoutMs: 12_000,
      electionJitterMs: 500,
      heartbeatMs: 200,
    } as const;
    const result = await runExperiment('stress', [
      { fault, contention: 'none', durationMs: 2000, clients: 1, clientIntervalMs: 100, cluster },
    ]);
    t.like(result.cells[0]?.summary, { unelected: 0, electedMs: { count: 1 } });
    t.regex(checkResult(result).message, /within 10 s, because an election took \d\d\.\d s\./u);
  });
