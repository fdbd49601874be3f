/**
 * Runs a service with a map and a job: `service.js OPTIONS`, with the options as JSON. It prints `ready`,
 * `acknowledged KEY VALUE INDEX` for each write, and `works TOKEN MS` while its job runs, on the clock that all processes
 * share. It reads `status`, `count`, `members JSON` and `stop` from stdin, as `replica.js` does.
 */
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { Replica, type ElectorateError, type Mandate, type ReplicaOptions } from '../../src/index.js';
import type GrowingMap from '../state-machines/growing-map.js';

const { release, ...options } = JSON.parse(process.argv[2] ?? '') as ReplicaOptions & { release: number };
const replica = await Replica.start<GrowingMap>({
  ...options,
  stateMachine: new URL(`../state-machines/growing-map.js?${release}`, import.meta.url),
});
let isStopping = false;

function say(...words: readonly unknown[]): void {
  process.stdout.write(`${words.join(' ')}\n`);
}

async function job(mandate: Mandate): Promise<void> {
  while (!mandate.signal.aborted) {
    // The clock is read first: the process may be paused after the check.
    const atMs = sharedNowMs();
    if (mandate.isCurrent()) say('works', mandate.term, atMs);
    await setTimeout(10);
  }
  if (!isStopping) return;
  // The leadership transfer must wait for this last run.
  await setTimeout(150);
  say('works', mandate.term, sharedNowMs());
}

/** A release sends the newest command that the release before it knows. */
async function write(): Promise<void> {
  for (let to = 1; ; to += 1) {
    const key = randomUUID();
    await replica.propose(release > 2 ? { needs: 2, put: key, to } : { set: key, to }).then(
      ({ index }) => say('acknowledged', key, to, index),
      ({ code }: ElectorateError) => say('failed', code),
    );
    await setTimeout(50);
  }
}

/** Retries, because a membership change is rejected if the leader changes meanwhile. */
async function changeMembers(members: Record<string, string>): Promise<void> {
  try {
    await replica.changeMembers(members);
    say('changed');
  } catch (error) {
    say('unchanged', (error as ElectorateError).message);
    await setTimeout(100);
    void changeMembers(members);
  }
}

say('ready');
const leading = replica.lead(job);
void write();
for await (const line of createInterface({ input: process.stdin })) {
  const [word, value = ''] = line.split(' ');
  if (word === 'status') say('status', JSON.stringify(await replica.status()));
  if (word === 'count') void replica.read({ list: '' }).then((map) => say('counted', JSON.stringify(map)));
  if (word === 'members') void changeMembers(JSON.parse(value) as Record<string, string>);
  if (word === 'stop') break;
}
isStopping = true;
await Promise.all([replica.stop(), leading]);
process.stdout.write('', () => process.exit());
