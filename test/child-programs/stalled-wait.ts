/** Begins the named wait and stops itself with SIGSTOP. Then reports how long the wait went on, and its outcome. */
import { createServer, type AddressInfo, type Server } from 'node:net';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { Replica } from '../../src/replica/replica.js';
import { waits } from '../replica/stalls/waits.js';

const [name = '', dataDir = ''] = process.argv.slice(2);
const wait = waits[name];
if (wait === undefined) throw new Error(`Unknown wait: ${name}`);
process.on('disconnect', () => process.exit(1));

const silent = await addressOf(createServer((socket) => socket.on('error', () => {})));
const placeholder = createServer();
const alone = { id: 'a', group: 'test', members: { a: await addressOf(placeholder) }, dataDir };
await once(placeholder.close(), 'close');
const replica = wait.needsReplica ? await startFounder() : null;
await replica?.waitForLeader();

const outcome = wait.run({ alone, silent, replica }).then(inspect, inspect);
// Some waits begin after a file has been read.
await sleep(wait.timeoutMs / 20);
await new Promise((resolve) => process.send?.('stopping', resolve));
process.kill(process.pid, 'SIGSTOP');
const resumedMs = performance.now();
process.send?.({ outcome: await outcome, ranMs: performance.now() - resumedMs });

/** Forms a group of one, and restarts its replica with a second member listed, so that the group may grow. */
async function startFounder(): Promise<Replica> {
  const lone = await Replica.start(alone);
  await lone.waitForLeader();
  await lone.stop();
  return await Replica.start({ ...alone, members: { ...alone.members, b: silent } });
}

async function addressOf(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
