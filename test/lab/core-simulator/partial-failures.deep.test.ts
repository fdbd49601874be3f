/** Lasting partial failures, with the client of `bench/partial-failures.ts`. The first node leads when they begin. */
import test from 'ava';
import {
  drawPartialCase,
  T,
  type NodeFault,
  type PartialCase,
} from '../../../bench/support/partial-cases.js';
import { runPartialCase } from '../../../bench/support/partial-run.js';
import { World } from '../../../src/lab/core-simulator/world.js';
import { standardRules } from '../../../src/raft/options.js';

function run(one: Partial<PartialCase>, forMs: number, slowLeaderHandover = false) {
  const rules = { ...standardRules, slowLeaderHandover };
  return runPartialCase(World, { seed: 1, voters: 3, faults: [], ...one }, rules, (atMs) => atMs >= forMs);
}

/** Only the first of five nodes reaches the others. */
const star = [1, 2, 3, 4].flatMap((a, _, all) => all.map((b): NodeFault => [a, 'cut to', b]));

// prettier-ignore
const rows: [what: string, one: Partial<PartialCase>, minWrites: number, maxElections: number][] = [
  ['a follower is down and the other has a slow disk', drawPartialCase(1), 60, 0],
  ['the same follower gets writes at a fixed rate', { ...drawPartialCase(1), isBusy: true }, 1400, 0],
  ['the leader is down and a follower has a slow disk', { faults: [[0, 'crash'], [1, 'disk ms', 400]] }, 60, 2],
  ['a follower is down and the leader has a slow disk', { faults: [[2, 'crash'], [0, 'disk ms', 400]] }, 60, 1],
  ['the needed disk takes 20 T', { faults: [[2, 'hang'], [1, 'disk ms', 20 * T]] }, 6, 1],
  ['two of five are down beside a slow disk', { voters: 5, faults: [[0, 'hang'], [1, 'mute'], [4, 'disk ms', 800]] }, 28, 2],
  ['the only connected node has a slow disk', { voters: 5, faults: [...star, [0, 'disk ms', 400]] }, 50, 4],
  ['a node is mute and the adaptive leader keeps stalling', drawPartialCase(2), 200, 1],
  ['a deaf node campaigns against a distant quorum', { faults: [[2, 'deaf'], [1, 'round trip ms', 140]] }, 100, 9],
  ['two of five lose their entries', drawPartialCase(3), 500, 2],
  ['three of seven lose their entries', { voters: 7, faults: [0, 1, 2].map((at) => [at, 'sends no entries']) }, 450, 3],
  ['the nearest node loses its entries', { faults: [[0, 'sends no entries'], [1, 'disk ms', 200], [2, 'round trip ms', 60]] }, 80, 3],
  ['the only connected node lacks an entry', drawPartialCase(4), 550, 1],
  ['the preferred node cannot commit', drawPartialCase(5), 450, 5],
  ['the preferred node cannot commit and keeps stalling', { faults: [[0, 'sends no entries'], [0, 'stalls', 90, 100]], preferred: 0 }, 400, 1],
  ['the preferred node stalls every 3 s', { faults: [[0, 'stalls', 400, 3000]], preferred: 0 }, 550, 15],
];
for (const [what, one, minWrites, maxElections] of rows)
  test(`regression: writes go on if ${what}`, (t) => {
    const { leaders, writes } = run(one, 30_000);
    t.true(writes.length >= minWrites, `${writes.length} writes`);
    t.true(leaders.length - 1 <= maxElections, `${leaders.length - 1} elections`);
  });

// prettier-ignore
const causes: NodeFault[] = [[0, 'stalls', 90, 100], [0, 'disk ms', 30], [0, 'apply ms', 30], [0, 'round trip ms', 40]];
for (const fault of causes) {
  test(`a leader with ${fault.slice(1).join(' ')} hands over, but only with the rule`, (t) => {
    const { leaders, writes } = run({ faults: [fault] }, 5000, true);
    t.is(leaders.length, 2);
    t.true(Number(leaders[1]?.atMs) > 10 * T && Number(writes.at(-1)?.tookMs) < 3);
    t.is(run({ faults: [fault] }, 5000).leaders.length, 1);
  });
  test(`a leader with ${fault.slice(1).join(' ')} stays if no quorum is faster`, (t) => {
    const everywhere = [0, 1, 2].map((at) => fault.with(0, at) as unknown as NodeFault);
    t.is(run({ faults: everywhere }, 8000, true).leaders.length, 1);
    t.is(run({ faults: [fault, [2, 'crash']] }, 8000, true).leaders.length, 1);
  });
}

for (const [what, seed] of [
  ['a fast voter refuses, so that the vote needs a slow disk', 1_314_049_662],
  ['the election of the healthy nodes takes longer than 15 T', 1_314_049_002],
  ['the needed follower stalls during its slow writes', 1_314_048_893],
  ['a timer is due at the very end of a stall', 1_314_049_964],
  ['a fast voter stores nothing, so that the first commit needs two slow writes', 93_978_412],
  ['the only possible leader is unfit and keeps stalling', 230_429_559],
  ['a slow voter grants the pre-votes of two rivals at once', 1_327_314_648],
] as const)
  test(`regression: writes resume if ${what}`, (t) => {
    t.true(run(drawPartialCase(seed), 90_000).writes.length > 10);
  });

test('links with a round trip near the timeout cause ever fewer elections, because late replies keep a leader unfit', (t) => {
  const faults = [0, 1, 2].map((node): NodeFault => [node, 'round trip ms', 125]);
  const { leaders } = run({ faults }, 600_000);
  // A record that fades regardless of the replies gives over 100.
  t.true(leaders.length <= 40, `${leaders.length} elections in ten minutes`);
});
