/**
 * `descriptor-burst.js STEP FREE FOLDER`: takes all but FREE file descriptors while a node performs STEP. Prints
 * what the status said meanwhile, and the state afterwards. Run it under `ulimit -n`.
 */
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { Cluster, Replica } from '../../src/index.js';
import type Mortal from '../cluster/entries/mortal.js';
import { eventually } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { expectFailure } from '../cluster/expect-failure.js';

const [step, free, dataDir = ''] = process.argv.slice(2);
const stateMachine = new URL('../cluster/entries/mortal.js', import.meta.url);
const warnings: string[] = [];
process.removeAllListeners('warning').on('warning', ({ message }) => warnings.push(message));

/** Runs `act` in a burst, and resolves with the reason that the status gave at its end. */
async function during(
  act: () => Promise<unknown>,
  reasonOf: () => Promise<string | null>,
): Promise<string | null> {
  const held: number[] = [];
  const take = (): void => {
    try {
      for (;;) held.push(openSync(devNull, 'r'));
    } catch {
      for (const descriptor of held.splice(0, Number(free))) closeSync(descriptor);
    }
  };
  take();
  const timer = setInterval(take, 20);
  void act().catch(() => {});
  // The burst itself is the subject, so its length is fixed. It spans several attempts.
  await new Promise((resolve) => setTimeout(resolve, 2_500));
  const reason = await reasonOf();
  clearInterval(timer);
  for (const descriptor of held) closeSync(descriptor);
  return reason;
}

async function report(service: Pick<Replica<Mortal>, 'read'>, reason: string | null): Promise<void> {
  await eventually(() =>
    service.read(null).then(
      () => true,
      () => false,
    ),
  );
  console.log(JSON.stringify({ reason, count: await service.read(null), warnings: warnings.length }));
}

if (step === 'forming') {
  const members = { a: `127.0.0.1:${(await freePorts(1))[0]}` };
  await using replica = await Replica.start<Mortal>({ id: 'a', group: 'g', members, dataDir, stateMachine });
  const lead = replica.lead(() => {});
  await report(
    replica,
    await during(
      () => lead,
      async () => (await replica.status()).waitsFor,
    ),
  );
} else {
  const restart = { maxRestarts: 0 };
  await using cluster = await Cluster.start<Mortal>({
    nodes: 1,
    dataDir,
    stateMachine,
    snapshotAfter: 4,
    restart,
  });
  await cluster.propose({});
  expectFailure(cluster, 'exited');
  const act = (): Promise<unknown> => cluster.restart('n1');
  await report(
    cluster,
    await during(act, async () => (await cluster.status()).nodes[0]?.failure?.message ?? null),
  );
}
