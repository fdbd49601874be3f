/**
 * Uses a cluster and a replica while every timer and clock of this thread is fake, and prints one line per step.
 * Arguments: `node:test` or the path of `@sinonjs/fake-timers`; `before` or `after` the import; a folder with
 * certificates in `tls`; a port.
 */
import { readFileSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { mock } from 'node:test';
import type ReplicatedMap from '../../src/runtime/machine/map.js';

const [library = '', order, folder = '', port] = process.argv.slice(2);
const realSetTimeout = setTimeout;
const realNow = Date.now;
const hourMs = 3_600_000;
const fakeStartMs = realNow() + 24 * hourMs;

const advanceEarly = order === 'before' ? fake() : null;
const { Cluster, Replica } = await import('../../src/index.js');
const advance = advanceEarly ?? fake();
const stateMachine = new URL('../../src/machine/map.js', import.meta.url);

const cluster = await Cluster.start<ReplicatedMap<number>>({ nodes: 3, stateMachine });
const eventTimes: number[] = [];
cluster.subscribe(({ at }) => eventTimes.push(at.getTime()));
const first = await cluster.waitForLeader();
await cluster.propose({ set: 'a', to: 1 });
await cluster.crash(first.id);
await cluster.propose({ set: 'b', to: 2 });
say(`cluster reads ${JSON.stringify(await cluster.read({ get: 'b' }))}`);
// The last follower hangs, so only a time limit ends the leader's attempt to transfer leadership.
const second = await cluster.waitForLeader();
for (const id of cluster.nodeIds) if (id !== first.id && id !== second.id) await cluster.hang(id);
await cluster.shutDown(second.id);
await cluster.stop();
say(
  `cluster stopped, events have the fake date: ${eventTimes.every((ms) => Math.abs(ms - fakeStartMs) < hourMs)}`,
);

const members = { a: `127.0.0.1:${port}` };
const hostPatienceMs = 3_000;
const pem = (name: string): Buffer => readFileSync(`${folder}/tls/${name}.pem`);
const tls = { ca: pem('ca'), cert: pem('a'), key: pem('a-key') };
const options = {
  id: 'a',
  group: 'g',
  members,
  tls,
  dataDir: `${folder}/a`,
  stateMachine,
  hostPatienceMs,
  windUpMs: 50,
};
const replica = await Replica.start<ReplicatedMap<number>>(options);
const { machineClocks } = await import('../../src/runtime/lease/suspension.js');
await replica.waitForLeader();
await replica.propose({ set: 'c', to: 3 });
say(`replica reads ${JSON.stringify(await replica.read({ get: 'c' }))}`);
await replica
  .lead(() => Promise.reject(new Error('thrown')))
  .catch((error: Error) => say(`lead: ${error.message}`));
await new Promise<void>((resolve) => {
  void replica.lead(async (mandate) => {
    advance(hourMs);
    // Outside Linux, a wall clock that jumps forward counts as a suspend and ends the lease.
    say(`the lease reads the real date: ${Math.abs(machineClocks.calendarMs() - realNow()) < hourMs}`);
    // The lease would end after `hostPatienceMs` if this thread's signs of life waited for a fake timer.
    await new Promise((elapsed) => realSetTimeout(elapsed, 1.5 * hostPatienceMs));
    say(`still leads: ${mandate.isCurrent()}`);
    resolve();
    // This callback ignores its signal, so only `windUpMs` ends the wait for it.
    await new Promise(() => {});
  });
});
await replica.stop();
say('replica stopped');

/** Installs the fakes, and returns a function that advances their time. */
function fake(): (ms: number) => void {
  if (library === 'node:test') {
    mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'setImmediate', 'Date'], now: fakeStartMs });
    return (ms) => mock.timers.tick(ms);
  }
  const { install, timers } = createRequire(import.meta.url)(library) as {
    install(options: object): { tick(ms: number): void };
    timers: object;
  };
  const clock = install({ now: fakeStartMs, toFake: Object.keys(timers) });
  return (ms) => clock.tick(ms);
}

/** `console.log` needs the real `process.nextTick`. */
function say(line: string): void {
  writeSync(1, `${line}\n`);
}
