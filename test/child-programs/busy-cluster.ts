/**
 * Exercises everything that a store must survive, until the process is killed: clients count, nodes start segments, write
 * snapshots and compact their logs, a follower falls behind and gets a snapshot, and nodes are replaced one by one. `busy-cluster.js
 * DATA_DIR [change]` prints the state machine's count at the start, then each acknowledged number, each event, and the
 * start and end of each membership change. With `change` it begins with a membership change.
 */
import { readdirSync } from 'node:fs';
import { Cluster } from '../../src/index.js';
import type InOrder from '../state-machines/in-order.js';
import { snapshotAfter } from '../state-machines/in-order.js';

const [dataDir = '', first] = process.argv.slice(2);

function say(...words: readonly (string | number)[]): void {
  process.stdout.write(`${words.join(' ')}\n`);
}

const cluster = await Cluster.start<InOrder>({
  dataDir,
  nodes: 3,
  snapshotAfter,
  stateMachine: new URL('../state-machines/in-order.js', import.meta.url),
});
say('counted', JSON.stringify(await cluster.read(null)));
cluster.subscribe(({ type, node }) => say('event', type, node ?? ''));

const filler = ' '.repeat(12_000);
let clients = 0;
/** Counts up to `upTo`, proposing each number after the previous one is acknowledged. */
async function count(upTo: number): Promise<void> {
  clients += 1;
  const client = `${process.pid}.${clients}`;
  for (let number = 1; number <= upTo; number += 1) {
    await cluster.propose({ client, number, filler });
    say('acknowledged', client, number);
  }
}

/** The id of a removed node must not be reused. */
function nextId(): string {
  const ids = readdirSync(dataDir).flatMap((name) => /^n(\d+)$/u.exec(name)?.[1] ?? []);
  return `n${Math.max(...ids.map(Number)) + 1}`;
}

async function votersAndLeader(): Promise<{ readonly voters: readonly string[]; readonly leader: string }> {
  const { id } = await cluster.waitForLeader();
  const { configuration } = await cluster.node(id).status();
  return { voters: configuration.voters, leader: id };
}

async function fallBehind(): Promise<void> {
  const { voters, leader } = await votersAndLeader();
  const follower = voters.find((id) => id !== leader) ?? leader;
  await cluster.crash(follower);
  // The other nodes compact away the entries that the follower lacks.
  await count(2 * snapshotAfter);
  await cluster.restart(follower);
  await cluster.node(follower).read(null);
}

async function replaceOldest(): Promise<void> {
  const { voters } = await votersAndLeader();
  say('change', 'begins');
  await cluster.changeMembers({ voters: [...voters.slice(1), nextId()], learners: [] });
  say('change', 'ends');
}

async function forEver(work: () => Promise<void>): Promise<never> {
  for (;;) {
    // A busy machine may cause an election, which can fail a membership change. Only acknowledged writes matter.
    await work().catch((error: Error) => say('failed', error.message));
  }
}

const hurts = first === 'change' ? [replaceOldest, fallBehind] : [fallBehind, replaceOldest];
const hurt = async (): Promise<void> => {
  for (const work of hurts) await work();
};
await Promise.all([forEver(hurt), ...Array.from({ length: 3 }, () => forEver(() => count(Infinity)))]);
