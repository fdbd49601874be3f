/**
 * Ends nodes again and again while clients write, and prints how many acknowledged writes are lost.
 * The arguments are the kind of ending, the number of rounds, and the URL of a state machine like `sqlite.ts`.
 */
import { Cluster, type Replica } from '../../src/index.js';
import { temporaryFolder } from '../cluster/support.js';
import { Group } from '../replica/group.js';
import type Sqlite from '../state-machines/sqlite.js';

const [ending = '', rounds = '', module = ''] = process.argv.slice(2);
const options = { stateMachine: new URL(module), snapshotAfter: 50 };
const acknowledged: number[] = [];
let lastValue = 0;

type Target = Cluster<Sqlite> | Replica<Sqlite>;

async function underWrites(target: Target, end: () => Promise<unknown>): Promise<void> {
  const write = async (): Promise<void> => {
    const value = (lastValue += 1);
    await target.propose(value);
    acknowledged.push(value);
  };
  await write();
  // The first write is a batch of its own, so the others are being applied when it returns.
  const first = write();
  await new Promise(setImmediate);
  const others = Promise.allSettled(Array.from({ length: 30 }, write));
  await first;
  await end();
  await others;
}

async function report(target: Target): Promise<void> {
  const stored = new Set(await target.read(null));
  console.log(`${acknowledged.filter((value) => !stored.has(value)).length} of ${acknowledged.length} lost`);
}

if (ending === 'replica') {
  await using group = await Group.create(options);
  const replica = (id: string): Replica<Sqlite> => group.running.get(id) as unknown as Replica<Sqlite>;
  await group.startAll();
  for (let round = 0; round < Number(rounds); round += 1) {
    const { id } = await replica('a').waitForLeader();
    await underWrites(replica(id), () => replica(id).stop());
    await group.start(id);
  }
  await report(replica('a'));
} else {
  await using folder = await temporaryFolder();
  const start = (): Promise<Cluster<Sqlite>> =>
    Cluster.start<Sqlite>({ ...options, nodes: 3, dataDir: folder.path });
  let cluster = await start();
  for (let round = 0; round < Number(rounds); round += 1) {
    const { id } = await cluster.waitForLeader();
    await underWrites(cluster, () =>
      ending === 'stop' ? cluster.stop() : cluster[ending as 'crash' | 'shutDown' | 'restart'](id),
    );
    if (ending === 'stop') cluster = await start();
    else if (ending !== 'restart') await cluster.restart(id);
  }
  await report(cluster);
  await cluster.stop();
}
