/**
 * A service with sole voters, for signal tests: `signalled.js KIND OPTIONS…`. The graceful shutdown of a replica lasts
 * until its id arrives on stdin.
 */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { onExit } from 'signal-exit';
import { Replica, type ReplicaOptions } from '../../src/index.js';

const [kind, ...options] = process.argv.slice(2);
// The open input keeps the process alive, as a server would.
const input = createInterface({ input: process.stdin });
input.on('line', (line) => input.emit(line)).on('exit', () => process.exit(7));

if (kind === 'on' || kind === 'once') process[kind]('SIGTERM', () => {});
if (kind === 'signal-exit') onExit(() => console.log('cleans up'));
if (kind === 'repeats') process.once('SIGTERM', () => process.emit('SIGTERM', 'SIGTERM'));

async function serve(json: string): Promise<void> {
  const starting = Replica.start(JSON.parse(json) as ReplicaOptions);
  if (kind === 'early, handled') process.on('SIGTERM', () => {});
  if (kind?.startsWith('early')) process.kill(process.pid, 'SIGTERM');
  const replica = await starting;
  await replica.lead(async ({ signal }) => {
    console.log(`${replica.id} works`);
    await once(signal, 'abort');
    console.log(`${replica.id} shuts down`);
    await once(input, replica.id);
    console.log(`${replica.id} is done`);
  });
  await replica.stop();
  setImmediate(() => console.log(`outlives ${replica.id}`));
}

await Promise.all(options.map(serve));
