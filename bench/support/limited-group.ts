/** Three replica processes of one build that serve a benchmark's requests, with or without a CPU limit each. */
import { fileURLToPath } from 'node:url';
import type { Watchdog } from '../../src/cluster/watchdog.js';
import { holdInCgroup, type HeldGroup } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Loopback } from '../../src/lab/systems/loopback.js';
import { makeAuthority, makeCredentials } from '../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../src/runtime/network/tls/credentials.js';
import type { Calls } from './cpu-limit-service.js';
import { libraryOf } from './harness.js';
import { LinkProxy } from './link-proxy.js';
import { ReplicaGroup } from './replica-group.js';
import { ForkedReplica } from './replica-process.js';

interface ServiceSetup {
  /** The folder of a built checkout. */
  readonly build: string;
  /** The round trip that a proxy adds between any two replicas. With 0, there is no proxy. */
  readonly roundTripMs: number;
  readonly options: Partial<ReplicaOptions>;
  readonly hasTls?: boolean;
}

export interface Setup extends ServiceSetup {
  readonly millicores: number;
}

export interface ServiceGroup extends AsyncDisposable {
  readonly replicas: ReplicaGroup<Calls>;
  readonly proxies: readonly LinkProxy[];
  /** The number of jobs that have ended. */
  readonly endedJobs: number;
}

export const ids: readonly string[] = ['a', 'b', 'c'];
const service = new URL('cpu-limit-service.js', import.meta.url);

/** The limit applies from before `Replica.start`, as in a container. */
export function startLimitedGroup(setup: Setup, watchdog: Watchdog): Promise<ServiceGroup> {
  return startServiceGroup(setup, async (pid) => {
    const cgroup = await holdInCgroup({ pid, watchdog }, { controller: 'cpu', isAbove: false });
    cgroup.group.limit(setup.millicores / 10, 100);
    return cgroup;
  });
}

/**
 * Resolves when each replica has written once.
 *
 * @param limit Puts a process into a cgroup before its replica starts.
 */
export async function startServiceGroup(
  setup: ServiceSetup,
  limit?: (pid: number) => Promise<HeldGroup>,
): Promise<ServiceGroup> {
  const { build, roundTripMs } = setup;
  using loopback = new Loopback();
  const hiddenPorts = await Promise.all(ids.map(() => loopback.freePort()));
  const stateMachine = fileURLToPath(libraryOf(build, 'electorate/map'));
  const credentials = new Map<string, Credentials>();
  if (setup.hasTls === true) {
    const authority = await makeAuthority('bench', 365);
    for (const id of ids)
      credentials.set(id, await makeCredentials(authority, { group: 'bench', id, days: 365 }));
  }
  const proxies: LinkProxy[] = [];
  const replicas = await ReplicaGroup.start<Calls>(ids, (given) => {
    const options = { ...given, stateMachine, ...setup.options };
    if (roundTripMs > 0) {
      const port = hiddenPorts[ids.indexOf(given.id)] ?? 0;
      proxies.push(new LinkProxy(given.members[given.id] ?? '', port, roundTripMs / 2));
      options.listen = `127.0.0.1:${port}`;
    }
    return new ForkedReplica(service, [
      libraryOf(build),
      JSON.stringify({ ...options, tls: credentials.get(given.id) }),
    ]);
  });
  const cgroups: HeldGroup[] = [];
  const group = {
    replicas,
    proxies,
    endedJobs: 0,
    async [Symbol.asyncDispose](): Promise<void> {
      for (const cgroup of cgroups) cgroup.group.lift();
      await replicas[Symbol.asyncDispose]();
      for (const proxy of proxies) proxy.close();
      for (const cgroup of cgroups) await cgroup[Symbol.asyncDispose]();
    },
  };
  try {
    for (const id of ids) {
      if (limit !== undefined) cgroups.push(await limit(await replicas.process(id).call('pid')));
      replicas.process(id).onReport(({ type }) => (group.endedJobs += Number(type === 'ended')));
    }
    await Promise.all(ids.map((id) => replicas.process(id).call('start')));
    await replicas.firstJob();
    return group;
  } catch (error) {
    await group[Symbol.asyncDispose]();
    throw error;
  }
}
