/** The frames in which a replica forwards its service's requests to the leader. */
import test from 'ava';
import { RequestForwarder } from '../../src/replica/request-forwarder.js';
import type { Requests } from '../../src/runtime/actor/node-requests.js';
import { FakeLoop } from '../runtime/actor/fake-loop.js';

const proposals = (ids: readonly number[], json = '1'): Requests => ({
  type: 'propose',
  rows: ids.flatMap((id) => [id, json, 0, 0, 0]),
});
const reads = (...ids: number[]): Requests => ({ type: 'readIndex', rows: ids });
const idsUpTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);

function forwarderOf(isStarved: boolean) {
  const loop = new FakeLoop();
  const sent: Requests[] = [];
  const send = (batch: Requests): void => void sent.push(batch);
  return {
    loop,
    sent,
    forwarder: new RequestForwarder({ loop, maxHoldMs: 500, isStarved: () => isStarved, send }),
  };
}

const large = 'x'.repeat(30_000);
for (const [what, batches, frames] of [
  [
    'neighbors of one type share a frame, and no request passes another',
    [proposals([1]), proposals([2, 3]), reads(4), reads(5), proposals([6])],
    [proposals([1, 2, 3]), reads(4, 5), proposals([6])],
  ],
  [
    'large values stay apart',
    [1, 2, 3].map((id) => proposals([id], large)),
    [proposals([1, 2], large), proposals([3], large)],
  ],
  ['long batches stay apart', [reads(...idsUpTo(40)), reads(...idsUpTo(40))], null],
] as const)
  test(`of the batches that have waited together, ${what}`, (t) => {
    const { forwarder, sent } = forwarderOf(false);
    forwarder.forward(batches);
    t.deepEqual<unknown, unknown>(sent, frames ?? batches);
  });

type Scene = ReturnType<typeof forwarderOf>;

function proposeEvery({ forwarder, loop }: Scene, everyMs: number, ids: readonly number[]): void {
  for (const id of ids) {
    forwarder.forward([proposals([id])]);
    loop.advance(everyMs);
  }
}

for (const [who, isStarved, everyMs] of [
  ['a healthy replica', false, 100],
  ['a starved replica whose reply is not late yet', true, 10],
] as const)
  test(`${who} holds no proposal back`, (t) => {
    const scene = forwarderOf(isStarved);
    proposeEvery(scene, everyMs, [1, 2]);
    t.deepEqual(scene.sent, [proposals([1]), proposals([2])]);
  });

for (const [until, end, after] of [
  ['the peer replies', ({ forwarder }) => forwarder.flush(), []],
  ['the limit has passed', ({ loop }) => loop.advance(500), []],
  ['a read follows', ({ forwarder }) => forwarder.forward([reads(4)]), [reads(4)]],
  [
    'a long batch follows',
    ({ forwarder }) => forwarder.forward([proposals(idsUpTo(65))]),
    [proposals(idsUpTo(65))],
  ],
] satisfies [string, (scene: Scene) => void, Requests[]][])
  test(`a starved replica holds further proposals back until ${until}`, (t) => {
    const scene = forwarderOf(true);
    proposeEvery(scene, 100, [1, 2, 3]);
    t.deepEqual(scene.sent, [proposals([1])]);
    end(scene);
    t.deepEqual(scene.sent, [proposals([1]), proposals([2, 3]), ...after]);
  });

test('a starved replica delays no proposal of a caller that awaits each reply, and none behind a read', (t) => {
  const { forwarder, loop, sent } = forwarderOf(true);
  forwarder.forward([proposals([1])]);
  forwarder.flush();
  forwarder.forward([reads(2)]);
  loop.advance(100);
  forwarder.forward([proposals([3])]);
  t.deepEqual(sent, [proposals([1]), reads(2), proposals([3])]);
});

test('a proposal that was held for a lost connection is never sent', (t) => {
  const scene = forwarderOf(true);
  const { forwarder, loop, sent } = scene;
  proposeEvery(scene, 100, [1, 2]);
  forwarder.discard();
  loop.advance(500);
  t.deepEqual(sent, [proposals([1])]);
});
