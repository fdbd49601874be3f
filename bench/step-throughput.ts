/**
 * Measures the throughput of `step` on one core under an election-only workload. A simulated five-node
 * cluster isolates each leader as soon as it is ready. Every input to `step` is recorded and then replayed on
 * copies of the states, so the measurement excludes queues and links.
 */
import { deepStrictEqual } from 'node:assert/strict';
import { coreOptions } from '../src/options/core-options.js';
import { median } from '../src/lab/result/statistics.js';
import { asNodeId } from '../src/raft/brands.js';
import type { Input } from '../src/raft/inputs.js';
import { step } from '../src/raft/step.js';
import type { Time } from '../src/raft/time.js';
import { fixedDelay } from '../src/options/delay.js';
import { World } from '../src/simulation/world.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

printHeader('Throughput of the Raft core in steps per second, elections only');
const voters = ['n1', 'n2', 'n3', 'n4', 'n5'].map(asNodeId);
const elections = size(2_000, 200);
const calls: { readonly node: number; readonly input: Input; readonly time: Time }[] = [];
const world = new World(
  {
    seed: 1,
    configuration: { voters, oldVoters: null, learners: [] },
    core: coreOptions({
      retryJitterMs: 2,
      successorSlotMs: 4,
    }),
    linkDelay: fixedDelay(0.1),
    storeDelay: fixedDelay(0.1),
    exitNoticeDelayMs: 0.2,
    mailbox: { control: 1024, data: 4096 },
  },
  { stepped: ({ index }, input, time) => calls.push({ node: index, input, time }) },
);
world.run(1_000);
const before = world.nodes.map(({ state }) => structuredClone(state));
calls.length = 0;
for (let election = 0; election < elections; election += 1) {
  const old = world.leader();
  for (const { id } of world.nodes) {
    if (old === undefined || id === old.id) continue;
    world.setLink(old.id, id, { up: false });
    world.setLink(id, old.id, { up: false });
  }
  world.run(10_000, () => world.leader()?.id !== old?.id && world.leader()?.state.leadership?.ready === true);
  world.heal();
  world.run(60);
}

const rates: number[] = [];
for (let round = 0; round < size(15, 3); round += 1) {
  const states = structuredClone(before);
  const start = process.cpuUsage();
  for (const { node, input, time } of calls) {
    const state = states[node];
    if (state !== undefined) step(state, input, time);
  }
  // Use CPU time rather than wall-clock time, so that other programs on the same core do not affect the
  // result.
  const { user, system } = process.cpuUsage(start);
  rates.push(calls.length / ((user + system) / 1e6));
  deepStrictEqual(
    states,
    world.nodes.map(({ state }) => state),
    'the replay must end in the same state as the simulation',
  );
}
console.log(
  `${figure(calls.length)} steps in ${figure(elections)} elections, replayed ${rates.length} times`,
);
checkTarget('steps per second, median', median(rates), '≥', 2_000_000, '/s');
