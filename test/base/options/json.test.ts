/** A value may be proposed only if it comes back unchanged from a log on disk. */
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { assert, jsonValue, property } from 'fast-check';
import { toJson, type Jsonable } from '../../../src/base/options/json.js';
import { seeded } from '../../support/seeded.js';

test('any JSON value is accepted', async (t) => {
  await assert(
    property(jsonValue({ maxDepth: 5 }), (value) => {
      toJson(value, 1_000_000);
    }),
    seeded(100),
  );
  t.notThrows(() => toJson({ a: [1, null, 'x', { b: false }] }, 1_000_000));
});

test('fields that JSON omits are dropped before the value is first applied, not only after a restart', (t) => {
  t.is(toJson({ zero: -0, list: Object.assign([1], { extra: 2 }) }, 1_000_000), '{"zero":0,"list":[1]}');
});

interface Order {
  readonly id: number;
  readonly note?: string;
  readonly lines: readonly { readonly sku: string }[];
}

/** Accepts the same types as `propose`. */
function propose<T>(value: Jsonable<T>): void {
  toJson(value, 1_000_000);
}

test('the type accepts a value of an interface and rejects one that JSON cannot represent', (t) => {
  const order: Order = { id: 1, lines: [{ sku: 'a' }] };
  t.notThrows(() => propose(order));
  // @ts-expect-error: a date comes back as text
  t.throws(() => propose({ order, at: new Date(0) }), {
    code: 'invalidOption',
    message: /got the Date 1970/u,
  });
  // @ts-expect-error: nothing is no value
  t.throws(() => propose(undefined), { code: 'invalidOption' });
});

test('an undefined field is left out, and the type accepts it', (t) => {
  const person: { name: string; phone: string | undefined } = { name: 'a', phone: undefined };
  t.notThrows(() => propose({ person }));
  t.is(toJson([person], 14), '[{"name":"a"}]');
});

test('plain data from another realm is accepted', (t) => {
  t.is(toJson(runInNewContext('({ a: [{ b: 1 }] })'), 100), '{"a":[{"b":1}]}');
});

class Money {
  readonly amount = 1;
}

const cyclic: Record<string, unknown> = {};
cyclic['self'] = cyclic;

const refused: readonly [what: string, value: unknown, path: string | RegExp][] = [
  ['undefined', undefined, 'value'],
  ['a function', () => 1, 'value'],
  ['a symbol', Symbol('x'), 'value'],
  ['a bigint', 1n, 'value'],
  ['NaN', Number.NaN, 'value'],
  ['an infinity deep inside', { a: [{ b: Number.POSITIVE_INFINITY }] }, 'value.a[0].b'],
  ['a hole', Object.assign([0], { length: 2 }), 'value[1]'],
  ['an undefined element, which would come back as null', { a: [undefined] }, 'value.a[0]'],
  ['a map from another realm', runInNewContext('new Map()'), 'value'],
  ['an object of a class from another realm', runInNewContext('new (class Money {})()'), 'value'],
  ['inherited fields', Object.create(Object.assign(Object.create(null), { a: 1 })), 'value'],
  ['a date', new Date(0), 'value'],
  ['a map', new Map(), 'value'],
  ['bytes', new Uint8Array(1), 'value'],
  ['an object of a class', { price: new Money() }, 'value.price'],
  ['a cycle', cyclic, /^value(?:\.self){101}$/u],
];

/** Each level appears twice in its parent: few objects, but JSON longer than any string can be. */
const shared = (part: unknown): unknown =>
  Array.from({ length: 60 }).reduce<unknown>((inner) => [inner, inner], part);

test('the length of a value is that of its JSON, and a value over the limit is rejected', (t) => {
  for (const value of ['x'.repeat(98), { names: '\n'.repeat(44) }, [12, ...'x'.repeat(24)]]) {
    t.is(toJson(value, 100).length, 100);
    t.throws(() => toJson(value, 99), { code: 'valueTooLarge' });
  }
  for (const value of [shared(0), shared(''), shared([]), shared({}), { ['x'.repeat(100)]: 0 }]) {
    t.throws(() => toJson(value, 100), { code: 'valueTooLarge' });
  }
});

for (const [what, value, path] of refused) {
  test(`refused: ${what}`, (t) => {
    const error = t.throws(() => toJson(value, 1_000_000), { code: 'invalidOption' });
    const option = Reflect.get(Object(Reflect.get(Object(error), 'details')), 'option');
    if (typeof path === 'string') t.is(option, path);
    else t.regex(option, path);
  });
}
