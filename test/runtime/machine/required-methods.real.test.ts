/** A state machine that lacks a required method is refused at the start, in every place where a class is loaded. */
import test from 'ava';
import { Cluster, Replica, type ClusterOptions, type StateMachine } from '../../../src/index.js';
import { runExperiment } from '../../../src/lab.js';
import { quick, temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';

const methods = {
  apply: 'apply(add) { return (this.sum += add); }',
  snapshot: 'snapshot() { return this.sum; }',
  restore: 'restore(sum) { this.sum = sum; }',
};

function moduleOf(...members: readonly string[]): string {
  const source = `export default class { sum = 0; ${members.join('\n')} }`;
  return `data:text/javascript,${encodeURIComponent(source)}`;
}

const incomplete = [
  [moduleOf(methods.apply), /lacks `snapshot` and `restore`/u],
  [moduleOf(methods.apply, methods.snapshot), /lacks `restore`/u],
  [moduleOf(methods.apply, methods.restore, 'snapshot = 1;'), /lacks `snapshot`\./u],
  [moduleOf(methods.snapshot, methods.restore), /lacks `apply`/u],
] as const;

const clusters: Readonly<Record<string, ClusterOptions>> = {
  'a cluster on threads': {},
  'a simulation': { engine: 'simulation' },
  'an audited simulation': { engine: 'simulation', audit: true },
};

for (const [name, options] of Object.entries(clusters)) {
  test.serial(`${name} refuses a class that lacks a required method`, async (t) => {
    for (const [stateMachine, message] of incomplete) {
      const started = Cluster.start({ ...quick, ...options, nodes: 1, stateMachine });
      await t.throwsAsync(started, { code: 'stateMachineFailed', message });
    }
  });

  test.serial(`${name} accepts methods that are fields of the instance`, async (t) => {
    const stateMachine = moduleOf(
      methods.apply,
      'snapshot = () => this.sum;',
      'restore = (sum) => (this.sum = sum);',
    );
    await using cluster = await Cluster.start<StateMachine<number, number>>({
      ...quick,
      ...options,
      nodes: 1,
      stateMachine,
    });
    t.is((await cluster.propose(2)).result, 2);
  });
}

test.serial('a measurement refuses a class without snapshots', async (t) => {
  const [[stateMachine, message]] = incomplete;
  const cases = [{ elections: 1, clients: 1, clientCommands: [1], cluster: { nodes: 3, stateMachine } }];
  await t.throwsAsync(runExperiment('bench', cases), { message });
});

test.serial(
  'a replica refuses a class without snapshots, and applies its whole log to the completed class',
  async (t) => {
    await using folder = await temporaryFolder();
    const [port] = await freePorts(1);
    const options = { id: 'a', group: 'methods', members: { a: `127.0.0.1:${port}` }, dataDir: folder.path };
    const start = (stateMachine: string): Promise<Replica<StateMachine<number, number>>> =>
      Replica.start({ ...options, stateMachine });
    const complete = moduleOf(...Object.values(methods));
    // This store has a log and no snapshot, like each one that such a class has written.
    const first = await start(complete);
    await first.propose(2).finally(() => first.stop());
    const [[stateMachine, message]] = incomplete;
    await t.throwsAsync(start(stateMachine), { code: 'stateMachineFailed', message });
    await using replica = await start(complete);
    t.is((await replica.propose(3)).result, 5);
  },
);
