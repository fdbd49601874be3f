/** A large result travels from the state machine's thread to its client in bounded slices. */
import test from 'ava';
import { HeldResults } from '../../../../src/runtime/actor/apply/held-results.js';
import { sliceBytes } from '../../../../src/runtime/actor/node-requests.js';
import { SliceFetcher } from '../../../../src/runtime/client/slice-fetcher.js';
import { ResultPacker } from '../../../../src/runtime/machine/large-result.js';
import { digestOf } from '../../../../src/runtime/machine/digest.js';
import { Outcomes } from '../../../../src/runtime/machine/outcomes.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import type { Message } from '../../../../src/raft/messages.js';
import { FakeLoop } from '../fake-loop.js';

const call = { isForLeader: true, signal: undefined };

function connected() {
  const loop = new FakeLoop();
  const held = new HeldResults(loop);
  const requests = { total: 0, open: 0, mostOpen: 0 };
  const fetcher = new SliceFetcher({
    async slice(handle, number) {
      requests.total += 1;
      requests.mostOpen = Math.max(requests.mostOpen, (requests.open += 1));
      await new Promise(setImmediate);
      requests.open -= 1;
      return held.slice(handle, number);
    },
    release: ({ handle, size }) => void held.slice(handle, size),
  });
  return { loop, held, fetcher, requests, hold: (text: string) => held.hold(new TextEncoder().encode(text)) };
}

test('a result arrives whole wherever the slices cut its characters, and is then released', async (t) => {
  const { held, fetcher, hold } = connected();
  for (const character of ['x', 'é', '€', '😀', '\uFEFF']) {
    for (let shift = 0; shift < 4; shift += 1) {
      const text = `${'x'.repeat(sliceBytes - shift)}${character.repeat(2)}`;
      const result = hold(text);
      t.deepEqual(await fetcher.fetch(result, call), { text });
      t.is(held.slice(result.handle, 0), null);
    }
  }
});

test('only a few slices are on their way, and queries wait until most have arrived', async (t) => {
  const { fetcher, requests, hold } = connected();
  const fetches = [1, 2].map(() => fetcher.fetch(hold('x'.repeat(10 * sliceBytes)), call));
  t.true(fetcher.isFull);
  t.true(await fetcher.room(true));
  await Promise.all(fetches);
  t.deepEqual(requests, { total: 20, open: 0, mostOpen: 4 });
});

test('a cancelled call releases its result without fetching the rest', async (t) => {
  const { held, fetcher, requests, hold } = connected();
  const result = hold('x'.repeat(20 * sliceBytes));
  const end = new AbortController();
  const fetching = fetcher.fetch(result, { ...call, signal: end.signal });
  end.abort();
  t.is(await fetching, 'abandoned');
  await new Promise(setImmediate);
  t.is(requests.total, 4);
  t.is(held.slice(result.handle, 0), null);
});

test('regression: a deposed node ends only the calls that were meant for the leader', async (t) => {
  const { fetcher, hold } = connected();
  const text = 'x'.repeat(20 * sliceBytes);
  const waits = [true, false].flatMap((isForLeader) => [
    fetcher
      .fetch(hold(text), { ...call, isForLeader })
      .then((fetched) => (typeof fetched === 'string' ? fetched : fetched.text.length)),
    fetcher.room(isForLeader),
  ]);
  fetcher.abandon('forLeader');
  t.deepEqual(await Promise.all(waits), ['abandoned', false, text.length, true]);
});

test('a result that nobody fetches is dropped', async (t) => {
  const { loop, fetcher, hold } = connected();
  const result = hold('x');
  loop.advance(121_000);
  t.is(loop.waiting, 0);
  t.is(await fetcher.fetch(result, call), 'lost');
});

test('one reply carries a bounded amount of text', (t) => {
  const results: unknown[] = [...Array.from({ length: 100 }, () => 'x'.repeat(50_000)), 'true', null];
  const packer = new ResultPacker();
  t.deepEqual(results.map((result) => packer.pack(result)).slice(-2), ['true', null]);
  t.is(packer.buffers.length, 90);
});

test('a result has the same checksum as bytes, text and digest, so peers see no divergence', (t) => {
  const heartbeat = { type: 'appendEntries', entries: [], from: 'n1', to: asNodeId('n1'), incarnation: 1 };
  const checksumOf = (result: Parameters<Outcomes['note']>[1]): unknown => {
    const outcomes = new Outcomes();
    outcomes.note(1, result);
    outcomes.compare({ ...heartbeat, outcomes: { asked: [1, 1], told: null } } as unknown as Message);
    return outcomes.addTo(heartbeat as unknown as Message).outcomes;
  };
  const json = JSON.stringify(Array.from({ length: 200_000 }, (_, at) => `é${at}`));
  for (const text of [json, ` ${json}`]) {
    const packer = new ResultPacker();
    t.deepEqual(checksumOf(packer.pack(text, 1)), checksumOf(text));
    t.is(packer.buffers.length, 1);
    t.deepEqual(checksumOf(digestOf(1, text)), checksumOf(text));
    t.notDeepEqual(checksumOf(text), checksumOf(`${text} `));
  }
});
