/**
 * Runs a replica in its own process: `replica.js OPTIONS`, with the options as JSON.
 *
 * It prints `ready`, `leads TERM MS`, `lost TERM MS REASON`, and `follows NODE MS` when a node finds a leader. Times
 * are on the clock that all processes share. With `"counts": true` it keeps writing and prints
 * `acknowledged CLIENT NUMBER MS`. With `"shutdownMs"` it runs a `lead` callback, which prints `done TERM MS` that long
 * after its signal aborts. With `"onlyVotes": true` it never asks for a leader lease.
 *
 * It reads commands from stdin: `block MS` blocks the main thread, `status` prints `status JSON`, `members JSON` changes
 * the membership and prints `changed`, `calendar MS` sets the wall clock forward, `fail` makes the `lead` callback
 * throw, `thread FAULT` harms the supervisor's thread, `flood MS` proposes as fast as it can, `stop` shuts down
 * gracefully, and `end HOW` exits without stopping the replica.
 */
import { EventEmitter, once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { ElectorateError, Replica, type Mandate, type ReplicaOptions } from '../../src/index.js';
import type InOrder from '../state-machines/in-order.js';
import { runInSupervisor, threadFaults } from './in-supervisor.js';

const {
  counts = false,
  onlyVotes = false,
  shutdownMs,
  ...options
} = JSON.parse(process.argv[2] ?? '') as ReplicaOptions & {
  counts?: boolean;
  onlyVotes?: boolean;
  shutdownMs?: number;
};

function say(...words: readonly unknown[]): void {
  process.stdout.write(`${words.join(' ')}\n`);
}

// The replica ignores a stub of `Date.now`, and reads the wall clock with `getTime`.
let aheadMs = 0;
Reflect.set(Date.prototype, 'getTime', function getTime(this: Date): number {
  return this.valueOf() + aheadMs;
});

const supervisor = once(process, 'worker') as Promise<[Worker]>;
const replica = await Replica.start<InOrder>({
  ...options,
  stateMachine: new URL('../state-machines/in-order.js', import.meta.url),
});
say('ready');
replica.subscribe(({ type, node, atMs }) => {
  if (type === 'leaderKnown') say('follows', node, atMs);
  if (type === 'exitNoticed') say('noticed');
});

// `fail` may arrive while no lead callback runs.
const orders = new EventEmitter().on('error', () => {});

function report({ term, signal }: Mandate): void {
  say('leads', term, sharedNowMs());
  signal.addEventListener('abort', () => {
    const { details } = signal.reason as ElectorateError;
    say('lost', term, sharedNowMs(), details['reason']);
    orders.emit('lost');
  });
}

async function work(mandate: Mandate): Promise<void> {
  report(mandate);
  // `once` rejects on an `error` event.
  await once(orders, 'lost');
  await setTimeout(shutdownMs);
  say('done', mandate.term, sharedNowMs());
}

async function lead(): Promise<void> {
  if (onlyVotes) return;
  if (shutdownMs === undefined) for await (const mandate of replica.leadership()) report(mandate);
  else await replica.lead(work);
}

/** Exits like a service that has its own exit listener and exits when its signal aborts. */
function end(how: string): void {
  process.on('exit', () => say('exits'));
  orders.on('lost', () => process.exit(99));
  setImmediate(() => {
    if (how === 'exit') process.exit(7);
    if (how === 'throw') throw new Error('nobody catches this');
    void Promise.reject(new Error('nobody handles this'));
  });
}

/** Retries, because a membership change is rejected if the leader changes meanwhile. */
async function changeMembers(members: Record<string, string>): Promise<void> {
  try {
    await replica.changeMembers(members);
    say('changed');
  } catch (error) {
    say('unchanged', (error as ElectorateError).code);
    await setTimeout(100);
    await changeMembers(members);
  }
}

async function count(): Promise<void> {
  const client = `${replica.id}.${process.pid}`;
  if (!counts) return;
  for (let number = 1; ; number += 1) {
    await replica.propose({ client, number });
    say('acknowledged', client, number, sharedNowMs());
  }
}

/** Proposes more than the leader accepts until the time is over, and prints how many proposals were committed. */
async function flood(forMs: number): Promise<void> {
  const endMs = sharedNowMs() + forMs;
  let committed = 0;
  const write = async (caller: number): Promise<void> => {
    const client = `${replica.id}.flood${caller}`;
    for (let number = 1; sharedNowMs() < endMs;) {
      try {
        await replica.propose({ client, number });
        number += 1;
        committed += 1;
      } catch (error) {
        if ((error as ElectorateError).code !== 'mailboxFull') throw error;
        await setTimeout(10);
      }
    }
  };
  await Promise.all(Array.from({ length: 5_000 }, (_, caller) => write(caller)));
  say('flooded', committed);
}

function block(forMs: number): void {
  const endMs = sharedNowMs() + forMs;
  while (sharedNowMs() < endMs);
  say('unblocked', sharedNowMs());
}

const descriptors: number[] = [];

/** Takes every free file descriptor, also those that become free later, until `release`. */
function exhaustDescriptors(): void {
  takeDescriptors();
  const timer = setInterval(() => (descriptors.length > 0 ? takeDescriptors() : clearInterval(timer)), 1);
  say('exhausted');
}

function takeDescriptors(): void {
  try {
    for (;;) descriptors.push(openSync(devNull, 'r'));
  } catch {
    // The limit is reached.
  }
}

async function listen(): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const [word, value = ''] = line.split(' ');
    if (word === 'block') block(Number(value));
    else if (word === 'lose-supervisor') {
      void (await supervisor)[0].terminate();
      block(Number(value));
    } else if (word === 'thread') runInSupervisor(threadFaults[value as keyof typeof threadFaults]);
    else if (word === 'exhaust') exhaustDescriptors();
    else if (word === 'release') for (const descriptor of descriptors.splice(0)) closeSync(descriptor);
    else if (word === 'status') say('status', JSON.stringify(await replica.status()));
    else if (word === 'count') say('counted', JSON.stringify(await replica.read(null)));
    else if (word === 'members') void changeMembers(JSON.parse(value) as Record<string, string>);
    else if (word === 'long')
      say('committed', (await replica.propose({ client: 'x'.repeat(Number(value)), number: 1 })).term);
    else if (word === 'flood') void flood(Number(value));
    else if (word === 'calendar') aheadMs += Number(value);
    else if (word === 'fail') orders.emit('error', new Error('the work has failed'));
    else if (word === 'end') end(value);
    else if (word === 'stop') break;
  }
  await replica.stop();
}

const ending = listen();
await Promise.all([
  lead().catch(({ message }: Error) => say('failed', message)),
  count().catch((error: ElectorateError) => say('failed', error.code)),
  ending,
]);
process.exit();
