/** What a state machine returns or throws, as its caller receives it. */
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { assert, jsonValue, property } from 'fast-check';
import {
  isExtended,
  readResult,
  readThrown,
  writeResult,
  writeThrown,
} from '../../../src/runtime/machine/results.js';
import { seeded } from '../../support/seeded.js';

const carried = (value: unknown): unknown => readResult(writeResult(value)).value;

test('a result that is strict JSON is its plain JSON text', async (t) => {
  await assert(
    property(jsonValue({ maxDepth: 5 }), (value) => writeResult(value) === JSON.stringify(value)),
    seeded(100, 20),
  );
  t.is(writeResult({ $type: 'Date', value: 1 }), '{"$type":"Date","value":1}');
});

test('an object with a foreign prototype is extended, and arrives as a plain object', (t) => {
  const inheriting: unknown = Object.assign(Object.create(Object.create(null)), { a: 1 });
  for (const value of [runInNewContext('({ a: 1 })'), inheriting]) {
    t.true(isExtended(writeResult([value])));
    t.deepEqual(carried([value]), [{ a: 1 }]);
  }
  t.is(writeResult(Object.assign(Object.create(null), { a: 1 })), '{"a":1}');
});

test('values that JSON lacks arrive with their type, in text that is valid JSON', (t) => {
  for (const value of [
    new Date(5),
    -(2n ** 70n),
    new Map<unknown, unknown>([[{ key: 1n }, new Set([new Date(0), undefined])]]),
    [undefined, Number.NaN, Number.NEGATIVE_INFINITY],
    { bytes: Uint8Array.of(1, 2, 3).subarray(1), buffer: Buffer.from('ä') },
    { $type: 'lost', value: 1n },
    { nested: { $type: 'BigInt', value: 'x' }, n: 1n },
  ]) {
    const text = writeResult(value);
    t.true(isExtended(text));
    t.notThrows(() => JSON.parse(text ?? ''));
    t.deepEqual(readResult(text), { value });
  }
  t.is((carried(new Date(Number.NaN)) as Date).getTime(), Number.NaN);
});

test('other results arrive as JSON.stringify carries them', (t) => {
  class Money {
    readonly amount = 1;
  }
  t.deepEqual(carried({ a: undefined, b: () => 1, price: new Money(), url: new URL('http://a/') }), {
    price: { amount: 1 },
    url: 'http://a/',
  });
  t.deepEqual(carried(runInNewContext('({ a: [new Map([[1, new Date(2)]])] })')), {
    a: [new Map([[1, new Date(2)]])],
  });
});

test('a result that cannot be serialized is lost with a reason, and is not an error', (t) => {
  const cycle: unknown[] = [];
  cycle.push(cycle, cycle);
  t.regex(readResult(writeResult(cycle)).lost ?? '', /cycle/u);
  const guarded = {
    get secret(): never {
      throw new Error('private');
    },
  };
  t.deepEqual(readResult(writeResult(guarded)), { value: undefined, lost: 'private' });
});

test('a thrown error keeps its name, message, stack and fields', (t) => {
  const thrown = Object.assign(new RangeError('no', { cause: new Error('why') }), {
    code: 7,
    at: new Date(1),
  });
  const { name, message, stack } = thrown;
  const fields = { code: 7, at: new Date(1), cause: { name: 'Error', message: 'why' } };
  t.like(readThrown(writeThrown(thrown)), { name, message, stack, ...fields });
});

test('anything can be thrown, and a field with a cycle does not cost the code', (t) => {
  const looped = Object.assign(new Error('no'), { code: 'NO', self: {} });
  looped.self = looped;
  for (const [thrown, expected] of [
    ['text', { name: 'Error', message: 'text', stack: 'Error: text' }],
    [null, { message: 'null' }],
    [Object.create(null), { message: 'an object without a message' }],
    [
      { code: 'NO', message: 'no' },
      { code: 'NO', message: 'no' },
    ],
    [runInNewContext('new TypeError("far")'), { name: 'TypeError', message: 'far' }],
    [looped, { code: 'NO', message: 'no' }],
  ])
    t.like(readThrown(writeThrown(thrown)), expected);
});
