/** A `Cluster` whose nodes are processes. */
import { Cluster } from '../../../src/index.js';
import type ReplicatedMap from '../../../src/runtime/machine/map.js';
import { callMap, retryUntilDone, problemsIn, type Group, type Notes, type Settings } from './group.js';

export async function startCluster(nodes: number, settings: Settings, { problems }: Notes): Promise<Group> {
  const cluster = await Cluster.start<ReplicatedMap<string>>(
    { ...settings, nodes, placement: 'processes' },
    { onEvent: (event) => problems.push(...problemsIn(event)) },
  );
  let named = nodes;
  let reads = 0;
  return {
    ids: () => cluster.nodeIds,
    leader: async () => (await cluster.waitForLeader()).id,
    call: (at, request, patienceMs) =>
      callMap(
        {
          propose: (command, options) => cluster.propose(command, options),
          // Every other read is served by the client's own node, which may be a follower.
          read: async (query, options) =>
            (reads += 1) % 2 === 0
              ? await cluster.read(query, options)
              : (await cluster.node(at).read(query, options)).answer,
        },
        request,
        patienceMs,
      ),
    kill: (id) => cluster.crash(id),
    restart: (id) => cluster.restart(id),
    stop: (id) => cluster.hang(id),
    resume: (id) => cluster.resume(id),
    cut: (from, to) => cluster.cut(from, to, { oneWay: true }),
    heal: () => cluster.heal(),
    // Each incarnation listens on its own port.
    move: async (id) => {
      await cluster.shutDown(id);
      await cluster.restart(id);
    },
    replace: async (id) => {
      const others = cluster.nodeIds.filter((other) => other !== id);
      await retryUntilDone(() => cluster.changeMembers({ voters: [...others, `n${(named += 1)}`] }));
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}
