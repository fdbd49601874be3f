/** A host of a release accepts this version's clusters, so it must understand all that they send. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { checkResult, runExperiment, writeReport } from '../../../src/lab.js';
import { freePorts } from '../../runtime/network/support.js';
import { buildReleases, fileOf } from '../../released/builds.js';
import { releasesSince, type Release } from '../../released/releases.js';
import { history } from '../../released/sources.js';
import { testRequiring } from '../../support/requirements.js';

const releases = releasesSince('0.2.0-first');

buildReleases(releases);

async function startHost(t: ExecutionContext, release: Release): Promise<string> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const host = spawn(process.execPath, [fileOf(release, 'src/cli/main.js'), 'host', '--listen', address]);
  t.teardown(async () => void (host.kill() && (await once(host, 'exit'))));
  await Promise.race([once(host.stdout, 'data'), once(host.stderr, 'data')]);
  return address;
}

for (const release of releases)
  testRequiring('posix', history).serial(
    `regression: a hang does not end a cluster on a host of ${release}`,
    async (t) => {
      const address = await startHost(t, release);
      await using cluster = await Cluster.start({ nodes: 1, hosts: [address] });
      await cluster.hang('n1');
      await cluster.resume('n1');
      await t.notThrowsAsync(cluster.propose(1));
    },
  );

for (const [release, name, options] of [
  ['1.0.0', 'rules.preVoteRetry', { design: 'etcd' }],
  ['1.0.0', 'quorumCheckMs', { quorumCheckMs: 0 }],
  ['1.1.0', 'rules.pauseWhileWriting', { rules: { pauseWhileWriting: true } }],
] as const)
  testRequiring('posix', history).serial(
    `a host of ${release} lacks ${name}, and the error says so`,
    async (t) => {
      await t.throwsAsync(Cluster.start({ nodes: 3, hosts: [await startHost(t, release)], ...options }), {
        code: 'startFailed',
        message: new RegExp(`lacks \`${name}\`. Upgrade`, 'u'),
      });
    },
  );

for (const design of ['sofajraft', 'etcd', 'hashicorp'] as const)
  testRequiring('posix', history).serial(
    `a host of 1.1.0 runs its own model of ${design}, and the result says so`,
    async (t) => {
      const cluster = { design, nodes: 3, hosts: [await startHost(t, '1.1.0')] };
      const { cells } = await runExperiment('bench', [{ fault: 'disk-stall', elections: 1, cluster }]);
      t.like(cells[0], { hasOlderHosts: true, summary: { electedMs: { count: 1 } } });
    },
  );

testRequiring('posix', history).serial(
  'a host of 1.2.0 runs without backdateHeartbeats, and only the report says so',
  async (t) => {
    const hosts = [await startHost(t, '1.2.0')];
    const cases = [true, false].map((backdateHeartbeats) => ({
      elections: 1,
      cluster: { nodes: 3, hosts, rules: { backdateHeartbeats } },
    }));
    const result = await runExperiment('bench', cases);
    t.deepEqual(
      result.cells.map((each) => each.hostsWithoutBackdating),
      [hosts, undefined],
    );
    t.true(
      (await writeReport(result))
        .replaceAll(/\s+/gu, ' ')
        .includes(`The nodes on ${hosts[0]} ran without the rule`),
    );
    t.true(checkResult(result).passed);
  },
);
