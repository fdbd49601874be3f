/** Firewalls and proxies close the connections of a live leader. No replica may take that for an exit. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { Hosts, networkNamespaces } from '../hosts.js';
import { endlessLeases, Processes, type Place } from '../processes.js';

const namespaces = await networkNamespaces();
const withHosts = testRequiring('root', 'linux', { program: 'ip' }, { program: 'nft' }, namespaces).serial;
const withProxy = testRequiring('linux', { program: 'haproxy' }).serial;
const withHostsAndProxy = testRequiring('root', 'linux', { program: 'haproxy' }, namespaces).serial;

/** Runs HAProxy in front of a replica, from its address to the one on which it listens. */
async function startProxy(
  folder: string,
  { address, listen, command = [] }: Place,
): Promise<AsyncDisposable> {
  const file = join(folder, `${address}.cfg`);
  const timeouts = ['connect', 'client', 'server'].map((kind) => `timeout ${kind} 1h`);
  const lines = ['listen replica', 'mode tcp', ...timeouts, `bind ${address}`, `server replica ${listen}`];
  await writeFile(file, `global\nmaxconn 100\n${lines.join('\n')}\n`);
  const [program = '', ...more] = [...command, 'haproxy', '-db', '-q', '-f', file];
  const proxy = spawn(program, more, { stdio: ['ignore', 'inherit', 'inherit'] });
  const exited = once(proxy, 'exit');
  return {
    [Symbol.asyncDispose]: async () => {
      proxy.kill('SIGKILL');
      await exited;
    },
  };
}

/** Runs `body` while each replica is behind a proxy, and waits until all replicas have lost their connections. */
async function behindProxies(
  processes: Processes,
  places: readonly Place[],
  body: () => Promise<unknown>,
): Promise<void> {
  const untilLinksAre = async (connected: boolean): Promise<void> => {
    for (const id of processes.ids)
      await eventually(async () => {
        const { links } = await processes.status(id);
        return links.length === 2 && links.every((link) => link.connected === connected);
      });
  };
  const proxies = await Promise.all(places.map((place) => startProxy(processes.path, place)));
  try {
    await untilLinksAre(true);
    await body();
  } finally {
    for (const proxy of proxies) await proxy[Symbol.asyncDispose]();
  }
  await untilLinksAre(false);
}

withHosts('between machines, a killed leader is noticed at once only with the option `tcp`', async (t) => {
  await using hosts = await Hosts.create(Processes.ids);
  await using processes = await Processes.start(
    { ...endlessLeases, exitSocket: 'tcp', counts: true },
    hosts.places,
  );
  await processes.untilAllWatch('tcp');
  const { leader } = processes;
  const next = processes.until((_, [word]) => word === 'leads');
  await processes.kill(leader);
  await next;
  await processes.start(leader, { exitSocket: 'local' });
  await processes.writes(leader);
  t.deepEqual((await processes.status(leader)).exitSockets, {});
  t.deepEqual(processes.overlaps, []);
});

withHosts('a firewall that rejects the connections of the leader causes no exit notice', async (t) => {
  await using hosts = await Hosts.create(Processes.ids);
  await using processes = await Processes.start(
    { electionTimeoutMs: 1_000, exitSocket: 'tcp' },
    hosts.places,
  );
  await processes.untilAllWatch('tcp');
  const leadership = await processes.leading();
  const next = processes.until((id, [word]) => id !== leadership.id && word === 'leads');
  // This resets the peer connections at once. The silent exit sockets are not affected.
  await hosts.reject(leadership.id);
  await next;
  await eventually(async () => leadership.untilMs < Infinity);
  t.deepEqual(processes.noticed, []);
  t.deepEqual(processes.overlaps, []);
});

withHosts('exit sockets that are reset cause no exit notice, and are opened again', async (t) => {
  await using hosts = await Hosts.create(Processes.ids);
  await using processes = await Processes.start(
    { ...endlessLeases, exitSocket: 'tcp', counts: true },
    hosts.places,
  );
  await processes.untilAllWatch('tcp');
  await hosts.resetConnections(processes.leader);
  for (const id of processes.ids) await processes.writes(id);
  await processes.untilAllWatch('tcp');
  t.deepEqual(processes.noticed, []);
  await processes.failOver();
  t.deepEqual(processes.overlaps, []);
});

withProxy(
  'on one machine, restarting HAProxy causes no exit notice and keeps the exit sockets',
  async (t) => {
    const ports = await freePorts(6);
    const places = Object.fromEntries(
      Processes.ids.map((id, at) => [
        id,
        { address: `127.0.0.1:${ports[at]}`, listen: `127.0.0.1:${ports[at + 3]}` },
      ]),
    );
    await using processes = await Processes.create(endlessLeases, places);
    await Promise.all(processes.ids.map((id) => processes.start(id)));
    let atStart = 0;
    for (let starts = 0; starts < 2; starts += 1)
      await behindProxies(processes, Object.values(places), async () => {
        await processes.leading();
        await processes.untilAllWatch('local');
        atStart ||= processes.leaderships.length;
      });
    t.deepEqual(processes.noticed, []);
    t.is(processes.leaderships.length, atStart);
  },
);

withHostsAndProxy(
  'between machines, HAProxy carries no exit socket, so its restart causes no exit notice',
  async (t) => {
    await using hosts = await Hosts.create(Processes.ids);
    const places = Object.fromEntries(
      Object.entries(hosts.places).map(([id, place]) => [id, { ...place, listen: '127.0.0.1:7401' }]),
    );
    await using processes = await Processes.create(
      { ...endlessLeases, exitSocket: 'tcp', counts: true, mayFail: true },
      places,
    );
    const warned = processes.until((_, words) => words.join(' ').includes('passes through a proxy or NAT'));
    await Promise.all(processes.ids.map((id) => processes.start(id)));
    let atStart = 0;
    for (let starts = 0; starts < 2; starts += 1)
      await behindProxies(processes, Object.values(places), async () => {
        for (const id of processes.ids) await processes.writes(id);
        await warned;
        for (const id of processes.ids) t.deepEqual((await processes.status(id)).exitSockets, {});
        atStart ||= processes.leaderships.length;
      });
    t.deepEqual(processes.noticed, []);
    t.is(processes.leaderships.length, atStart);
  },
);
