/**
 * Runs a replica whose job writes rising offsets through its mandate: `offsets-job.js OPTIONS`, with the options as JSON.
 * It prints `ready`, and `saved TERM OFFSET` after each write. It reads `transfer` and `count` from stdin.
 */
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { Replica, type ReplicaOptions } from '../../src/index.js';
import type Offsets from '../state-machines/offsets.js';

const replica = await Replica.start<Offsets>({
  ...(JSON.parse(process.argv[2] ?? '') as ReplicaOptions),
  stateMachine: new URL('../state-machines/offsets.js', import.meta.url),
});
console.log('ready');

// If the job fails, the process exits.
void replica.lead(async ({ term, isCurrent, propose }) => {
  let { offset } = await replica.read(null);
  while (isCurrent()) {
    // The work, during which most suspensions begin.
    await setTimeout(2);
    offset += 1;
    await propose({ term, offset });
    console.log(`saved ${term} ${offset}`);
  }
});

for await (const line of createInterface({ input: process.stdin }))
  if (line === 'transfer') await replica.transferLeadership().catch(() => {});
  else console.log(`counted ${JSON.stringify(await replica.read(null))}`);
process.exit();
