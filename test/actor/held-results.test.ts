/** A large result travels from the state machine's thread to its client in bounded slices. */
import test from 'ava';
import { HeldResults } from '../../src/actor/held-results.js';
import { sliceBytes } from '../../src/actor/protocol.js';
import { SliceFetcher } from '../../src/cluster/client/slice-fetcher.js';
import { packResults } from '../../src/machine/large-result.js';
import { Outcomes } from '../../src/machine/outcomes.js';
import type { LargeResult } from '../../src/machine/state-machine.js';
import { asNodeId } from '../../src/raft/brands.js';
import type { Message } from '../../src/raft/messages.js';
import { FakeLoop } from './fake-loop.js';

function connected() {
  const loop = new FakeLoop();
  const held = new HeldResults(loop);
  const requests = { total: 0, open: 0, mostOpen: 0 };
  const fetcher = new SliceFetcher(async (handle, number) => {
    requests.total += 1;
    requests.mostOpen = Math.max(requests.mostOpen, (requests.open += 1));
    await new Promise(setImmediate);
    requests.open -= 1;
    return held.slice(handle, number);
  });
  return { loop, held, fetcher, requests, hold: (text: string) => held.hold(new TextEncoder().encode(text)) };
}

test('a result arrives whole wherever the slices cut its characters, and is then released', async (t) => {
  const { held, fetcher, hold } = connected();
  for (const character of ['x', 'é', '€', '😀', '\uFEFF']) {
    for (let shift = 0; shift < 4; shift += 1) {
      const text = `${'x'.repeat(sliceBytes - shift)}${character.repeat(2)}`;
      const result = hold(text);
      t.true((await fetcher.fetch(result, undefined)) === text);
      t.is(held.slice(result.handle, 0), null);
    }
  }
});

test('only a few slices are on their way, and queries wait until most have arrived', async (t) => {
  const { fetcher, requests, hold } = connected();
  const fetches = [1, 2].map(() => fetcher.fetch(hold('x'.repeat(10 * sliceBytes)), undefined));
  t.true(fetcher.isFull);
  t.true(await fetcher.room());
  await Promise.all(fetches);
  t.deepEqual(requests, { total: 20, open: 0, mostOpen: 4 });
});

test('a cancelled call releases its result without fetching the rest', async (t) => {
  const { held, fetcher, requests, hold } = connected();
  const [result, call] = [hold('x'.repeat(20 * sliceBytes)), new AbortController()];
  const fetching = fetcher.fetch(result, call.signal);
  call.abort();
  t.is(await fetching, null);
  await new Promise(setImmediate);
  t.is(requests.total, 5);
  t.is(held.slice(result.handle, 0), null);
});

test('nothing waits for a node that was abandoned', async (t) => {
  const fetcher = new SliceFetcher(() => new Promise(() => {}));
  const waits = [fetcher.fetch({ handle: 1, size: 20 * sliceBytes }, undefined), fetcher.room()];
  fetcher.abandon();
  t.deepEqual(await Promise.all(waits), [null, false]);
  t.false(fetcher.isFull);
});

test('a result that nobody fetches is dropped', async (t) => {
  const { loop, fetcher, hold } = connected();
  const result = hold('x');
  loop.advance(121_000);
  t.is(loop.waiting, 0);
  t.is(await fetcher.fetch(result, undefined), null);
});

test('one response carries a bounded amount of text', (t) => {
  const results: unknown[] = [...Array.from({ length: 100 }, () => 'x'.repeat(50_000)), 'true', null];
  t.is(packResults(results).length, 90);
  t.deepEqual(results.slice(-2), ['true', null]);
});

test('a result has the same checksum as bytes and as text, so earlier releases see no divergence', (t) => {
  const heartbeat = { type: 'appendEntries', entries: [], from: 'n1', to: asNodeId('n1'), incarnation: 1 };
  const checksumOf = (result: string | LargeResult): unknown => {
    const outcomes = new Outcomes();
    outcomes.note(1, result);
    outcomes.compare({ ...heartbeat, outcomes: { asked: [1, 1], told: null } } as unknown as Message);
    return outcomes.addTo(heartbeat as unknown as Message).outcomes;
  };
  const json = JSON.stringify(Array.from({ length: 200_000 }, (_, at) => `é${at}`));
  for (const text of [json, ` ${json}`]) {
    const results: unknown[] = [text];
    t.is(packResults(results).length, 1);
    t.deepEqual(checksumOf(results[0] as LargeResult), checksumOf(text));
    t.notDeepEqual(checksumOf(text), checksumOf(`${text} `));
  }
});
