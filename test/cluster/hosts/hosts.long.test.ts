/** Tests remote nodes. Local processes stand in for the other machines. */
import { createHook } from 'node:async_hooks';
import { once } from 'node:events';
import { readdir, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { hostPings } from '../../../src/base/limits.js';
import { Cluster } from '../../../src/cluster/cluster.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import { adviseTimeouts, runExperiment } from '../../../src/lab.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import { readCertificate } from '../../../src/runtime/network/tls/credentials.js';
import { eventually, temporaryFolder, valuesAt } from '../support.js';
import { replace } from '../../support/replace.js';
import { expectFailure } from '../expect-failure.js';

const anywhere = { host: '127.0.0.1', port: 0 };

/** Certificates as `electorate certificates` writes them. */
async function writeCertificates(path: string, group: string, ...ids: string[]): Promise<void> {
  const authority = await makeAuthority(group, 1);
  await writeFile(join(path, 'ca.pem'), authority.cert);
  for (const id of ids) {
    const { cert, key } = await makeCredentials(authority, { group, id, days: 1 });
    await writeFile(join(path, `${id}.pem`), cert);
    await writeFile(join(path, `${id}-key.pem`), key);
  }
}

/** Lists the directories of the clusters that this process's hosts run nodes for. */
async function storesHere(): Promise<string[]> {
  // Other test files run hosts at the same time. The name of a host's folder contains its process id.
  const hosts = (await readdir(tmpdir()))
    .filter((name) => name.startsWith('electorate-host-') && name.includes(`-${process.pid}-`))
    .map((name) => join(tmpdir(), name));
  const names = (await Promise.all(hosts.map((folder) => readdir(folder)))).flat();
  return names.filter((name) => name.startsWith('cluster-'));
}

/** Returns a function that lists the sockets, threads and processes that were created since, and are still open. */
function watchResources(t: ExecutionContext): () => string[] {
  const open = new Map<number, string>();
  const hook = createHook({
    init(id, type) {
      if (['TCPWRAP', 'TCPSERVERWRAP', 'WORKER', 'PROCESSWRAP'].includes(type)) open.set(id, type);
    },
    destroy: (id) => open.delete(id),
  }).enable();
  t.teardown(() => hook.disable());
  return () => [...open.values()];
}

test.serial('nodes on two hosts elect a leader, fail over, and restart with their stores', async (t) => {
  await using folder = await temporaryFolder();
  await writeCertificates(folder.path, 'lab', 'one', 'two', 'bench');
  const certificateOf = (id: string): string => join(folder.path, `${id}.pem`);
  const told: string[] = [];
  const tell = (line: string): void => void told.push(line);
  await using one = await openHost(anywhere, readCertificate(certificateOf('one')), tell);
  await using two = await openHost(anywhere, readCertificate(certificateOf('two')), tell);
  const options = {
    nodes: 3,
    hosts: [one.address, two.address],
    certificate: certificateOf('bench'),
    electionTimeoutMs: 1000,
  };
  {
    await using cluster = await Cluster.start(options);
    t.is((await storesHere()).length, 2);
    const leader = await cluster.settle();
    await cluster.propose({ before: 1 });
    await cluster.crash(leader.id);
    const next = await cluster.waitForLeader({ afterTerm: leader.term });
    await cluster.restart(leader.id);
    await cluster.settle();
    t.is((await valuesAt(cluster, leader.id)).length, 1);
    // The nodes share a clock and exchange messages directly between processes.
    t.is((await cluster.status()).clockErrorMs, 0);
    // Messages pass through the supervisor until the TLS connections between the nodes are open.
    await eventually(async () => (await cluster.status()).router.direct > 0);

    // When a host closes, its nodes exit and the other nodes continue.
    expectFailure(cluster, 'exited');
    await two[Symbol.asyncDispose]();
    await eventually(async () => {
      const { nodes } = await cluster.status();
      return nodes.every(({ id, lifecycle }) => (id === 'n2') === (lifecycle === 'failed'));
    });
    t.true((await cluster.waitForLeader({ afterTerm: next.term - 1 })).term >= next.term);
    await cluster.propose({ after: 1 });
  }
  await eventually(async () => (await storesHere()).length === 0);
  t.true(told.length >= 3);
});

test.serial(
  'an unauthorized cluster gets the reason for its rejection, and leaves nothing behind',
  async (t) => {
    await using folder = await temporaryFolder();
    await using others = await temporaryFolder();
    await writeCertificates(folder.path, 'lab', 'one');
    await writeCertificates(others.path, 'lab', 'stranger');
    await using temporary = await temporaryFolder();
    t.teardown(replace(process.env, { TMPDIR: temporary.path, TEMP: temporary.path }));
    await using one = await openHost(anywhere, readCertificate(join(folder.path, 'one.pem')), () => {});
    await using willing = await openHost(anywhere, null, () => {});
    await using notAHost = createServer((socket) => socket.destroy()).listen(anywhere);
    await once(notAHost, 'listening');
    const files = async (): Promise<string[]> =>
      (await readdir(temporary.path, { recursive: true })).toSorted();
    const filesBefore = await files();
    const stillOpen = watchResources(t);
    const start = (options: object): Promise<Cluster> => Cluster.start({ hosts: [one.address], ...options });
    await t.throwsAsync(start({ certificate: join(others.path, 'stranger.pem') }), {
      code: 'startFailed',
      message: /the same ca\.pem/u,
    });
    await t.throwsAsync(start({ certificate: join(folder.path, 'nobody.pem') }), { code: 'invalidOption' });
    await t.throwsAsync(start({}), { code: 'startFailed', message: /without a certificate/u });
    const address = `127.0.0.1:${(notAHost.address() as AddressInfo).port}`;
    await t.throwsAsync(start({ hosts: [address] }), {
      code: 'startFailed',
      message: (text) => text.includes(address),
    });
    // The cluster must also leave a host that has accepted it.
    await t.throwsAsync(start({ hosts: [willing.address, one.address] }), {
      code: 'startFailed',
      message: /without a certificate/u,
    });
    await eventually(async () => stillOpen().length === 0).finally(() => t.deepEqual(stillOpen(), []));
    t.deepEqual(await files(), filesBefore);
  },
);

test.serial(
  'regression: a host keeps its nodes through a silence that is shorter than the election timeout',
  async (t) => {
    await using folder = await temporaryFolder();
    await writeCertificates(folder.path, 'lab', 'one');
    const certificate = join(folder.path, 'one.pem');
    await using host = await openHost(anywhere, readCertificate(certificate), () => {});
    const sockets: Socket[] = [];
    await using proxy = createServer((caller) => {
      const callee = connect(Number(host.address.split(':').at(-1)), anywhere.host);
      sockets.push(caller, callee);
      for (const socket of [caller, callee]) socket.on('error', () => {});
      caller.pipe(callee).pipe(caller);
      // Otherwise the proxy could not close, because a socket that is no longer piped does not see its end.
      callee.once('close', () => caller.destroy());
    }).listen(anywhere);
    await once(proxy, 'listening');
    const hosts = [`127.0.0.1:${(proxy.address() as AddressInfo).port}`];
    await using cluster = await Cluster.start({ nodes: 1, hosts, certificate, electionTimeoutMs: 60_000 });
    const { term } = await cluster.waitForLeader();
    for (const socket of sockets) socket.cork();
    await setTimeout(hostPings.timeoutMs + 2_000);
    for (const socket of sockets) socket.uncork();
    t.like(await cluster.propose('after the silence'), { term });
  },
);

test.serial('a host runs a design that models another implementation', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  await using cluster = await Cluster.start({ nodes: 1, hosts: [host.address], design: 'sofajraft' });
  await t.notThrowsAsync(cluster.propose(1));
});

test('local-only options are rejected together with hosts', async (t) => {
  const hosts = ['127.0.0.1:7500'];
  for (const [options, name] of [
    [{ hosts: ['10.0.0.1:7500'] }, 'hosts'],
    [{ hosts: ['somewhere'] }, 'hosts'],
    [{ hosts: [] }, 'hosts'],
    [{ hosts, store: 'memory' }, 'store'],
    [{ hosts, dataDir: './data' }, 'dataDir'],
    [{ hosts, voteLog: './votes' }, 'voteLog'],
    [{ certificate: './tls/a.pem' }, 'certificate'],
  ] as const)
    await t.throwsAsync(Cluster.start(options), {
      code: 'invalidOption',
      message: new RegExp(`\`${name}\``, 'u'),
    });
});

const remoteCalls: Record<
  string,
  (options: { nodes: number; hosts: string[]; certificate: string }) => Promise<boolean>
> = {
  async 'a cluster'(options) {
    await using cluster = await Cluster.start(options);
    return cluster.options.certificate === options.certificate;
  },
  async 'an experiment'(cluster) {
    const { cells } = await runExperiment('bench', [{ elections: 1, cluster }]);
    return cells[0]?.summary.electedMs?.count === 1;
  },
  async 'the advice'(options) {
    const known = { roundTripMs: 2, flushMs: 1, loopLagMs: 200 };
    return (await adviseTimeouts({ ...options, ...known, engine: 'threads', elections: 1, watchMs: 500 }))
      .complete;
  },
};

for (const [what, succeeds] of Object.entries(remoteCalls))
  test.serial(`process.chdir does not hide the certificate of ${what}`, async (t) => {
    await using folder = await temporaryFolder();
    await writeCertificates(folder.path, 'lab', 'one', 'bench');
    await using host = await openHost(anywhere, readCertificate(join(folder.path, 'one.pem')), () => {});
    const before = process.cwd();
    process.chdir(folder.path);
    const call = succeeds({ nodes: 3, hosts: [host.address], certificate: 'bench.pem' });
    process.chdir(before);
    t.true(await call);
  });
