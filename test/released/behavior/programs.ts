/**
 * Programs that use only the public API, so that they run on any build. Each returns an outcome that does not depend
 * on the protocol's timing: never a duration, a term, or the winner of an election that it has not staged.
 */
import type * as Main from '../../../src/index.js';
import type { Cluster, ClusterOptions } from '../../../src/index.js';
import type * as Lab from '../../../src/lab.js';
import {
  callsWithMode,
  limit,
  linkFaults,
  mistakes,
  nodeFaults,
  repairs,
  requests,
  states,
  type Call,
} from './calls.js';

/** The build that a program runs on. */
export interface Build {
  readonly main: typeof Main;
  readonly lab: typeof Lab;
  readonly map: URL;
  /** Notes the fields of a value, and its fields' types, under a name. */
  noteFields(name: string, value: unknown): void;
}

/** Each program by its name. */
export const programs: Map<string, (build: Build) => Promise<unknown>> = new Map();

/** No election timer fires during a program with these options. */
const staged = { nodes: 5, electionTimeoutMs: 60_000, heartbeatMs: 500, rules: { promptStart: false } };

for (const faults of [linkFaults, nodeFaults])
  for (const [name, fault] of Object.entries(faults)) {
    for (const [nextName, next] of Object.entries({ ...faults, ...repairs }))
      simulated(`${name}, then ${nextName}`, staged, async (cluster, build) => {
        build.noteFields(name, await fault(cluster));
        return [await attempt(build, nextName, () => next(cluster)), await unreachedNodes(cluster)];
      });
    simulated(`heal(result of ${name})`, staged, async (cluster) => {
      const result = await fault(cluster);
      await cluster.cut('n1', 'n2');
      await cluster.heal(result as never);
      return await unreachedNodes(cluster);
    });
  }

for (const [name, call] of Object.entries(callsWithMode))
  simulated(name, staged, async (cluster) => {
    await cluster.isolate('n5');
    await call(cluster);
    return await unreachedNodes(cluster);
  });

for (const [state, enter] of Object.entries(states))
  for (const [name, request] of Object.entries(requests))
    simulated(`${name} when ${state}`, staged, async (cluster, build) => {
      await enter(cluster);
      return await attempt(build, name, () => request(cluster));
    });

for (const [name, mistake] of Object.entries(mistakes))
  simulated(name, staged, (cluster, build) => attempt(build, name, () => mistake(cluster)));

// The leader is cut off, so the reply of `n3` alone decides the campaign of `n2`.
for (const [voter, prepare] of Object.entries<Call>({
  'holds a lease': (cluster) => cluster.isolate('n1'),
  'has seen the leader exit': async (cluster) => {
    await cluster.isolate('n3', 'out');
    await cluster.crash('n1');
    await cluster.sleep(5000);
    await cluster.heal();
  },
  'has just resumed': async (cluster) => {
    await cluster.hang('n3');
    await cluster.isolate('n1');
    await cluster.sleep(5000);
    await cluster.resume('n3');
  },
}))
  simulated(`campaign when the voter ${voter}`, { electionTimeoutMs: 1000 }, async (cluster, build) => {
    await prepare(cluster);
    const result = await cluster.campaign('n2');
    build.noteFields('campaign', result);
    // The voter may campaign too, so only its lease is independent of timing.
    return result.refused['n3'] === 'leaseLive' ? 'leaseLive' : 'no lease';
  });

for (const lease of [true, false])
  for (const id of ['n1', 'n2', 'n5'])
    simulated(
      `campaign of ${id} with lease: ${lease} when n5 lacks an entry`,
      { ...staged, rules: { ...staged.rules, lease, quorumCheck: lease } },
      async (cluster) => {
        await cluster.cut('n1', 'n5');
        await unreachedNodes(cluster);
        const { outcome, phase, refused } = await cluster.campaign(id);
        // The round may end before the leader's reply arrives.
        const reasons = Object.values(refused).filter((reason) => reason !== 'leaderActive');
        return [outcome, phase, ...new Set(reasons.toSorted())];
      },
    );

for (const fault of ['crash', 'shutDown', 'hang', 'isolate'] as const)
  simulated(`failover and catch-up after ${fault}`, { snapshotAfter: 5 }, async (cluster, build) => {
    const recording = build.lab.record(cluster);
    const { id, term } = await cluster.settle();
    await cluster[fault](id);
    await cluster.waitForLeader({ afterTerm: term });
    for (let to = 1; to <= 20; to += 1) await cluster.propose({ set: 'key', to });
    await cluster.sleep(2000);
    await cluster.heal();
    await (fault === 'hang' ? cluster.resume(id) : cluster.restart(id));
    await cluster.settle();
    build.noteFields('recording.elections', await recording.elections());
    return (await cluster.node(id).read({ get: 'key' } as never, { consistency: 'local' })).answer;
  });

for (const options of [
  {},
  { nodes: 1 },
  { nodes: 2 },
  { nodes: ['n1', 'other'], learners: ['reader'] },
  { priorities: { n1: 2, n2: 1 } },
  { electionTimeoutMs: 20 },
  { rules: { exitNotice: false } },
  { routing: 'supervisor' },
  { nodes: 0 },
  { heartbeatMs: 10_000 },
  { unknown: true },
])
  programs.set(`start with ${JSON.stringify(options)}`, (build) =>
    attempt(build, 'options', async () => {
      await using cluster = await start(build, options as ClusterOptions);
      await cluster.settle();
      return cluster.options;
    }),
  );

for (const fault of ['crash', 'hang', 'isolate'] as const)
  programs.set(`benchmark of ${fault}`, async (build) => {
    const result = await build.lab.runExperiment('bench', [
      { engine: 'simulation', cluster: { seed: 1 }, elections: 5, fault },
    ]);
    // The other fields describe the machine.
    build.noteFields('result.cells', result.cells);
    return result.cells.map(({ elections }) => elections.length);
  });

// Only a benchmark on threads calls `onCluster`.
programs.set('crash during a write in onCluster', async ({ lab }) => {
  const stop = new AbortController();
  let outcome: Promise<string> | undefined;
  await lab.runExperiment(
    'bench',
    [{ elections: 50, cluster: { seed: 1, nodes: 3, electionTimeoutMs: 60_000 } }],
    {
      signal: stop.signal,
      onCluster: (cluster) => void (outcome ??= crashDuringWrite(cluster).finally(() => stop.abort())),
    },
  );
  return await outcome;
});

/** Adds a program that gets a simulated cluster with a map, whose leader is `n1`. */
function simulated(
  name: string,
  options: ClusterOptions,
  run: (cluster: Cluster, build: Build) => Promise<unknown>,
): void {
  programs.set(name, async (build) => {
    await using cluster = await start(build, { nodes: 3, rules: staged.rules, ...options });
    await cluster.campaign('n1');
    await cluster.settle();
    return await run(cluster, build);
  });
}

function start(build: Build, options: ClusterOptions): Promise<Cluster> {
  return build.main.Cluster.start(
    { engine: 'simulation', seed: 1, stateMachine: build.map, ...options },
    { onEvent: (event) => build.noteFields('event', { [event.type]: event }) },
  );
}

/** Returns `resolves`, or the code of the call's error. */
async function attempt(build: Build, name: string, call: () => Promise<unknown>): Promise<string> {
  try {
    build.noteFields(name, await call());
    return 'resolves';
  } catch (error) {
    if (!(error instanceof build.main.ElectorateError)) return (error as Error).name;
    build.noteFields(`error ${error.code}`, error);
    return error.code;
  }
}

/** Shows which faults are in force: commits a value, and lists the nodes that do not get it. */
async function unreachedNodes(cluster: Cluster): Promise<string[]> {
  const { index } = await cluster.propose({ set: 'probe', to: true }, limit);
  await cluster.sleep(2 * staged.heartbeatMs);
  const unreached = [];
  for (const { id, lifecycle } of (await cluster.status()).nodes) {
    if (lifecycle !== 'up') unreached.push(`${id} ${lifecycle}`);
    else if ((await cluster.node(id).status()).lastLogIndex < index) unreached.push(id);
  }
  return unreached;
}

async function crashDuringWrite(cluster: Cluster): Promise<string> {
  const leader = await cluster.settle();
  const id = leader.id === 'n3' ? 'n2' : 'n3';
  const { lastLogIndex } = await cluster.node(id).status();
  await cluster.slowDisk(id, 60_000);
  await cluster.propose('pending');
  // If the write has not begun by then, the entry is lost too, so a stall cannot fail a correct build.
  await cluster.sleep(200);
  await cluster.isolate(id);
  await cluster.crash(id);
  await cluster.restart(id);
  return (await cluster.node(id).status()).lastLogIndex > lastLogIndex ? 'stored' : 'lost';
}
