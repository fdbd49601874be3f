/**
 * Runs five nodes on threads, for `design-pauses.ts`: `design-child.js DESIGN TIMEOUT_MS`. Like the Go driver with
 * `-serve`, it responds to each line of stdin with the number of elections so far, once a leader is stable.
 */
import { createInterface } from 'node:readline';
import type { Design } from '../../src/base/options/designs.js';
import { Cluster } from '../../src/cluster/cluster.js';

const design = process.argv[2] as Design;
const electionTimeoutMs = Number(process.argv[3]);
await using cluster = await Cluster.start({ nodes: 5, design, electionTimeoutMs, store: 'memory' });
let elections = 0;
cluster.subscribe(({ type }) => void (elections += Number(type === 'elected')));
for await (const _ of createInterface({ input: process.stdin })) {
  await cluster.settle();
  await cluster.sleep(electionTimeoutMs);
  await cluster.settle();
  console.log(elections);
}
