/** Three replica processes of one build, each in a cgroup with a CPU limit, for `replicas/cpu-limit.ts`. */
import { createServer, type Server, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { Watchdog } from '../../src/cluster/watchdog.js';
import { holdInCgroup, type HeldGroup } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Loopback } from '../../src/lab/systems/loopback.js';
import { connectOnward } from './connect-onward.js';
import type { Calls } from './cpu-limit-service.js';
import { libraryOf } from './harness.js';
import { ReplicaGroup } from './replica-group.js';
import { ForkedReplica } from './replica-process.js';

export interface Setup {
  /** The folder of a built checkout. */
  readonly build: string;
  readonly millicores: number;
  /** The round trip that a proxy adds between any two replicas. With 0, there is no proxy. */
  readonly roundTripMs: number;
  readonly options: Partial<ReplicaOptions>;
}

export interface LimitedGroup extends AsyncDisposable {
  readonly replicas: ReplicaGroup<Calls>;
  /** The number of jobs that have begun. */
  readonly jobs: number;
}

export const ids: readonly string[] = ['a', 'b', 'c'];
const service = new URL('cpu-limit-service.js', import.meta.url);

/** Resolves when each replica has written once. The limit applies from before `Replica.start`, as in a container. */
export async function startLimitedGroup(setup: Setup, watchdog: Watchdog): Promise<LimitedGroup> {
  const { build, millicores, roundTripMs } = setup;
  using loopback = new Loopback();
  const hiddenPorts = await Promise.all(ids.map(() => loopback.freePort()));
  const stateMachine = fileURLToPath(libraryOf(build, 'electorate/map'));
  const proxies: Server[] = [];
  const replicas = await ReplicaGroup.start<Calls>(ids, (given) => {
    const options = { ...given, stateMachine, ...setup.options };
    if (roundTripMs > 0) {
      const port = hiddenPorts[ids.indexOf(given.id)] ?? 0;
      proxies.push(delayingProxy(given.members[given.id] ?? '', port, roundTripMs / 2));
      options.listen = `127.0.0.1:${port}`;
    }
    return new ForkedReplica(service, [libraryOf(build), JSON.stringify(options)]);
  });
  const cgroups: HeldGroup[] = [];
  const group = {
    replicas,
    jobs: 0,
    async [Symbol.asyncDispose](): Promise<void> {
      for (const cgroup of cgroups) cgroup.group.lift();
      await replicas[Symbol.asyncDispose]();
      for (const proxy of proxies) proxy.close();
      for (const cgroup of cgroups) await cgroup[Symbol.asyncDispose]();
    },
  };
  try {
    for (const id of ids) {
      const pid = await replicas.process(id).call('pid');
      const cgroup = await holdInCgroup({ pid, watchdog }, { controller: 'cpu', isAbove: false });
      cgroups.push(cgroup);
      cgroup.group.limit(millicores / 10, 100);
      replicas.process(id).onReport(() => (group.jobs += 1));
    }
    await Promise.all(ids.map((id) => replicas.process(id).call('start')));
    await replicas.firstJob();
    return group;
  } catch (error) {
    await group[Symbol.asyncDispose]();
    throw error;
  }
}

/** Listens at a member's address, and delays the data to and from its real port. */
function delayingProxy(address: string, port: number, delayMs: number): Server {
  const forward = (from: Socket, to: Socket): void => {
    from.setNoDelay().on('error', () => {});
    from.on('data', (data) => setTimeout(() => to.write(data), delayMs));
    from.on('close', () => setTimeout(() => to.destroy(), delayMs));
  };
  return createServer((caller) =>
    connectOnward(caller, port, (replica) => {
      forward(caller, replica);
      forward(replica, caller);
    }),
  ).listen(Number(address.split(':')[1]), '127.0.0.1');
}
