/**
 * Runs the only replica of a group in a process that nothing else keeps alive: `lone-replica.js WORK OPTIONS`, with the
 * options as JSON. Prints `leads` when the lead callback starts, and `works` if the process is still alive a little
 * later.
 */
import { once } from 'node:events';
import { Replica, type Mandate, type ReplicaOptions } from '../../src/index.js';

const [work, options = ''] = process.argv.slice(2);
const replica = await Replica.start(JSON.parse(options) as ReplicaOptions);

async function wait({ signal }: Mandate): Promise<void> {
  console.log('leads');
  setTimeout(() => console.log('works'), 100).unref();
  await once(signal, 'abort');
}

if (work === 'lead') await replica.lead(wait);
if (work === 'leadership') for await (const mandate of replica.leadership()) await wait(mandate);
if (work === 'next') await replica.leadership().next();
if (work === 'propose') await replica.propose(1);
if (work === 'fail') await replica.lead(() => Promise.reject(new Error('the work has failed')));
