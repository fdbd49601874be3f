/** An option that only a rule uses causes a warning without that rule, and an experiment refuses it. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { measureFigure16 } from '../../../src/lab/experiments/figure-16.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { resolveReplicaOptions } from '../../../src/replica/options.js';

/** Returns the options that `act` warns of. */
async function idleIn(act: () => unknown): Promise<string[]> {
  const options: string[] = [];
  const listen = ({ message }: Error): void =>
    void options.push(...(/(?<=^`)[\w.]+(?=`.* has no effect without the rule)/u.exec(message) ?? []));
  process.on('warning', listen);
  await act();
  await setImmediate();
  process.off('warning', listen);
  return options;
}

const bench = (clusters: readonly ClusterOptions[]): Promise<unknown> =>
  runExperiment(
    'bench',
    clusters.map((cluster) => ({ engine: 'simulation', elections: 1, cluster })),
  );
const all = { retryJitterMs: 5, successorSlotMs: 8, quorumPatience: 2, stallGraceMs: 10 };

for (const [cluster, expected] of [
  [all, []],
  [{ profile: 'vanilla' }, []],
  [{ design: 'hashicorp', rules: { lease: false, quorumCheck: false } }, []],
  [{ design: 'etcd', quorumCheckMs: 50, stallGraceMs: 10 }, []],
  [{ quorumCheckMs: 50 }, ['quorumCheckMs']],
  [
    { design: 'vanilla', rules: { leaseUntilTimeout: true, preVoteRetry: true, plainQuorumCheck: true } },
    ['rules.leaseUntilTimeout', 'rules.preVoteRetry', 'rules.plainQuorumCheck'],
  ],
  [{ ...all, profile: 'vanilla' }, Object.keys(all)],
  [{ ...all, rules: { rankedSuccessors: false, resendVoteRequests: false } }, ['successorSlotMs']],
  [{ ...all, rules: { rankedSuccessors: false } }, []],
  [{ ...all, rules: { retryWait: false, exitNotice: false } }, ['retryJitterMs']],
  [{ ...all, rules: { retryWait: false, exitNotice: true } }, []],
  [{ ...all, rules: { quorumCheck: false, lease: false } }, ['quorumPatience']],
  [{ ...all, rules: { runningClock: false } }, ['stallGraceMs']],
] as [ClusterOptions, string[]][]) {
  test.serial(`a benchmark of ${JSON.stringify(cluster)} refuses [${expected}]`, async (t) => {
    const [first] = expected;
    if (first === undefined) await t.notThrowsAsync(bench([cluster, cluster]));
    else
      await t.throwsAsync(bench([cluster, cluster]), {
        code: 'invalidOption',
        message: new RegExp(`^Expected \`${first}\` to be omitted without the rule`, 'u'),
      });
  });
}

test.serial(
  'an option that some case uses, or that an experiment sets itself, causes no warning',
  async (t) => {
    t.deepEqual(await idleIn(() => bench([all, { ...all, profile: 'vanilla' }])), []);
    t.deepEqual(
      await idleIn(() => measureFigure16({ profiles: ['vanilla'], ranges: ['150-300'], elections: 1 })),
      [],
    );
  },
);

test.serial('a cluster and a replica warn', async (t) => {
  const options = { successorSlotMs: 3, rules: { rankedSuccessors: false, resendVoteRequests: false } };
  const start = async (): Promise<void> =>
    (await Cluster.start({ ...options, nodes: 1, engine: 'simulation' })).stop();
  t.deepEqual(await idleIn(start), ['successorSlotMs']);
  const replica = { ...options, id: 'a', group: 'billing', members: { a: '127.0.0.1:1' }, dataDir: 'unused' };
  t.deepEqual(await idleIn(() => resolveReplicaOptions(replica)), ['successorSlotMs']);
});
