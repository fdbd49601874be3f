/** A script with loss, faults and a state machine. As a program, it prints the digests of the seeds FROM to UNTIL. */
import { createHash } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { Cluster } from '../../../src/index.js';
import type Machine from './machine.js';

/**
 * Returns a digest of every event and result of the run, with all timestamps.
 *
 * @param between Runs between the calls, where it must not change the run.
 */
export async function digestOf(
  seed: number,
  command = 'plain',
  between = async (): Promise<void> => {},
): Promise<string> {
  const hash = createHash('sha256');
  const add = (value: unknown): void => void hash.update(JSON.stringify(value));
  const stateMachine = new URL('./machine.js', import.meta.url);
  await using cluster = await Cluster.start<Machine>(
    { engine: 'simulation', seed, stateMachine, snapshotAfter: 3, nodes: 3 + 2 * (seed % 2) },
    { onEvent: add },
  );
  await cluster.setLink('*', '*', { loss: 0.1, delay: { type: 'uniform', minMs: 1, maxMs: 5 } });
  await cluster.burden('n2', { type: 'hog', forMs: 20, everyMs: 100, random: true });
  for (const [fault, undo] of [
    ['crash', 'restart'],
    ['hang', 'resume'],
    ['crash', 'restart'],
  ] as const) {
    const { id } = await cluster.waitForLeader();
    await between();
    const writes = Promise.all([cluster.propose(command), cluster.propose(fault)]);
    await cluster[fault](id);
    add(await writes);
    await between();
    await cluster[undo](id);
    add(await cluster.read(null as never));
  }
  add(await cluster.status());
  await cluster.stop();
  return hash.digest('hex').slice(0, 16);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [from = 0, until = 0] = process.argv.slice(2).map(Number);
  for (let seed = from; seed <= until; seed += 1) console.log(await digestOf(seed));
}
