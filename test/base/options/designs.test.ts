/** The option `design` sets defaults, which every other option overrides. */
import test from 'ava';
import { resolveClusterOptions, type ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { designNames } from '../../../src/base/options/designs.js';
import { nodeOptions, resolveNodeOptions } from '../../../src/base/options/node-options.js';
import { withoutModelRules } from '../../../src/raft/options.js';
import { resolveReplicaOptions } from '../../../src/replica/options.js';
import { optionsToStart } from '../../../src/lab/run/threads/start-case.js';

for (const [design, profile, electionJitterMs, heartbeatMs, quorumPatience, quorumCheckMs] of [
  ['standard', 'standard', 150, 200, 1, undefined],
  ['vanilla', 'vanilla', 150, 200, 1, undefined],
  ['lease-only', 'vanilla', 1000, 200, 1, undefined],
  ['sofajraft', 'vanilla', 1000, 100, 0.9, 500],
  ['etcd', 'vanilla', 1000, 200, 1, 1000],
  ['hashicorp', 'vanilla', 1000, 50, 0.5, undefined],
] as const)
  test(`${design} has its own times at a timeout of one second`, (t) => {
    const expected = { design, profile, electionJitterMs, heartbeatMs, quorumPatience, quorumCheckMs };
    t.like(resolveClusterOptions({ design, electionTimeoutMs: 1000 }), expected);
  });

test('sofajraft sends a heartbeat at most every 10 ms', (t) => {
  t.is(resolveClusterOptions({ design: 'sofajraft', electionTimeoutMs: 50 }).heartbeatMs, 10);
});

for (const design of designNames) {
  test(`the user's options override those of ${design}`, (t) => {
    const given = {
      electionJitterMs: 0,
      heartbeatMs: 7,
      quorumPatience: 2,
      quorumCheckMs: 0,
      rules: { preVote: false },
    };
    t.like(resolveClusterOptions({ design, ...given }), given);
  });

  test(`${design} reaches the cluster of a benchmark and a remote host unchanged`, (t) => {
    const options = resolveClusterOptions({ design, seed: 1 });
    t.deepEqual(resolveClusterOptions(optionsToStart(options, 1)), options);
    t.deepEqual(resolveNodeOptions(nodeOptions(options)), nodeOptions(options));
  });
}

test('the full quorum check keeps its own patience in a design', (t) => {
  t.is(resolveClusterOptions({ design: 'hashicorp', rules: { plainQuorumCheck: false } }).quorumPatience, 1);
});

test('regression: a program that reuses resolved options passes on no option that it has not set', (t) => {
  const reused = optionsToStart(resolveClusterOptions(), 1);
  t.false('design' in reused || 'quorumCheckMs' in reused);
  t.notThrows(() => resolveClusterOptions({ ...reused, profile: 'vanilla' }));
});

for (const [options, message] of [
  [{ profile: 'etcd' }, /`profile`.*for etcd, use `design`/u],
  [{ profile: 'standard', design: 'etcd' }, /`profile`.*when `design` is 'etcd'/u],
  [{ profile: 'vanilla', design: 'standard' }, /`profile`.*when `design` is 'standard'/u],
  [
    { design: 'etcd', rules: { heartbeatsIgnoreDisk: true } },
    /`rules.heartbeatsIgnoreDisk`.*`rules.pauseWhileWriting`/u,
  ],
  [{ design: 'raft' }, /`design`.*'hashicorp'/u],
  [{ design: 'etcd', rules: { quorumCheck: false } }, /unsafeCombination/u],
  [{ design: 'lease-only', rules: { lease: false, quorumCheck: true } }, /unsafeCombination/u],
  [{ design: 'hashicorp', heartbeatMs: 75 }, /`heartbeatMs`.*`quorumPatience` \(0.5\)/u],
  [{ design: 'hashicorp', quorumPatience: 0 }, /`quorumPatience`.*above 0/u],
  [{ design: 'etcd', quorumCheckMs: 1e-9 }, /`quorumCheckMs`.*at least 1/u],
  [{ design: 'sofajraft', electionTimeoutMs: 10 }, /`electionTimeoutMs`.*design sofajraft/u],
  [{ quorumPatience: 0.5 }, /`quorumPatience`.*from 1/u],
] as const)
  test(`${JSON.stringify(options)} is refused`, (t) => {
    t.throws(() => resolveClusterOptions(options as ClusterOptions), { code: 'invalidOption', message });
  });

test('a replica has neither the designs nor their rules', (t) => {
  const replica = { id: 'a', group: 'g', members: { a: '127.0.0.1:7001' }, dataDir: 'data' };
  const rules = Object.keys(withoutModelRules).map((rule) => ({ rules: { [rule]: true } }));
  for (const options of [{ design: 'etcd' }, { quorumCheckMs: 5 }, ...rules])
    t.throws(() => resolveReplicaOptions({ ...replica, ...options }), { code: 'invalidOption' });
  t.notThrows(() => resolveReplicaOptions({ ...replica, rules: resolveClusterOptions().rules }));
});

test('exit notices are on by default for a replica, and off for a cluster', (t) => {
  const replica = { id: 'a', group: 'g', members: { a: '127.0.0.1:7001' }, dataDir: 'data' };
  t.true(resolveReplicaOptions(replica).node.rules.exitNotice);
  t.false(resolveReplicaOptions({ ...replica, rules: { exitNotice: false } }).node.rules.exitNotice);
  t.false(resolveClusterOptions().rules.exitNotice);
  t.true(resolveClusterOptions({ rules: { exitNotice: true } }).rules.exitNotice);
});
