/** Derives mistyped calls from a table of right ones, and checks that each is refused. */
import { inspect } from 'node:util';
import type { ExecutionContext } from 'ava';
import type { ElectorateError } from '../../../src/index.js';

/** A right call of each method, with a value for every parameter. */
export type RightCalls = Readonly<Record<string, readonly unknown[]>>;

/** Stands for a result or a cluster, whose keys are not options. */
export class Data {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

/** The others return a promise, so they must reject and not throw. */
const synchronous = /^(?:node|now|subscribe|leadership|record|checkResult|compare|compareTurns|explain)$/u;

/** Checks that `calls` has every method of `holder`, and that each refuses every mistake. */
export async function expectRefusals(t: ExecutionContext, holder: object, calls: RightCalls): Promise<void> {
  t.deepEqual(Object.keys(calls).toSorted(), methodsOf(holder).toSorted());
  const notRefused: string[] = [];
  for (const [method, right] of Object.entries(calls))
    for (const values of mistypings(right)) {
      const outcome = await outcomeOf(() => Reflect.apply(Reflect.get(holder, method), holder, values));
      const expected = synchronous.test(method) ? 'throws' : 'rejects';
      // A value in the place of a node's id is no member.
      const isId = right.some((value, at) => /^n\d$/u.test(String(value)) && values[at] !== value);
      if (outcome === `${expected} invalidOption` || (isId && outcome === `${expected} unknownNode`))
        continue;
      notRefused.push(
        `${method} ${inspect(values, { depth: 1, breakLength: Infinity }).slice(0, 200)} ${outcome}`,
      );
    }
  t.deepEqual(notRefused, []);
}

/** Yields the call with a surplus argument, with a wrong type in each place, and with each key misspelled. */
function* mistypings(call: readonly unknown[]): Generator<unknown[]> {
  const right = call.map((value) => (value instanceof Data ? value.value : value));
  yield [...right, 'surplus'];
  for (const [at, value] of call.entries()) {
    yield right.with(at, wrongType(value));
    if (Object.getPrototypeOf(value) !== Object.prototype) continue;
    for (const [key, option] of Object.entries(value as object)) {
      yield right.with(at, { ...(value as object), [key]: undefined, [`${key}x`]: option });
      yield right.with(at, { ...(value as object), [key]: wrongType(option) });
    }
  }
}

/** No parameter takes a bigint, not even a JSON value. */
function wrongType(value: unknown): unknown {
  return typeof value === 'boolean' ? 'yes' : 7n;
}

async function outcomeOf(call: () => unknown): Promise<string> {
  let how = 'throws';
  try {
    const result = call();
    how = 'rejects';
    await result;
    return 'succeeds';
  } catch (error) {
    return `${how} ${(error as ElectorateError).code ?? String(error)}`;
  }
}

function methodsOf(holder: object): string[] {
  const names = new Set<string>();
  for (let each = holder; each !== null; each = Object.getPrototypeOf(each))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(each)))
      if (typeof value === 'function' && !(name in Function.prototype)) names.add(name);
  return [...names];
}
