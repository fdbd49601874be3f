/** The state machine host: commands, results and errors, and saving and restoring snapshots. */
import { createHook } from 'node:async_hooks';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { StateMachineHost } from '../../../src/runtime/machine/state-machine-host.js';
import type { StateMachine } from '../../../src/runtime/machine/state-machine.js';
import { asLogIndex, asTerm } from '../../../src/raft/brands.js';
import type { Entry } from '../../../src/raft/log.js';
import { command } from '../storage/stores.js';
import { snapshotOf } from './support.js';

class List implements StateMachine<string, number | undefined, number, string | undefined> {
  items: string[] = [];

  apply(item: string): number | undefined {
    if (item === '') throw new Error('Nothing to add');
    this.items.push(item);
    return item === 'quiet' ? undefined : this.items.length;
  }

  query(at: number): string | undefined {
    return this.items[at];
  }

  snapshot(): string[] {
    return this.items;
  }

  restore(items: unknown): void {
    this.items = items as string[];
  }
}

test('a command’s result is the state machine’s return value or thrown error', async (t) => {
  const host = new StateMachineHost(new List());
  const results = await host.apply(['a', '', 'quiet'].map((item, at) => command(at + 1, 1, item)));
  t.like(results, ['1', { error: 'Nothing to add' }, null]);
  t.deepEqual(await host.query(['1']), ['"quiet"']);
});

test('a state machine restored from a snapshot has the same state, for any number of chunks', async (t) => {
  const host = new StateMachineHost(new List());
  await host.apply([command(1, 1, 'ä'), command(2, 1, 'b')]);
  const whole = Buffer.concat(await snapshotOf(host));
  for (const size of [1, 3, whole.length]) {
    const parts = Array.from({ length: Math.ceil(whole.length / size) }, (_, at) =>
      whole.subarray(at * size, (at + 1) * size),
    );
    const copy = new List();
    await new StateMachineHost(copy).restore(parts);
    t.deepEqual(copy.items, ['ä', 'b']);
  }
});

test('a binary snapshot is restored as exactly the same bytes', async (t) => {
  let restored: Uint8Array | null = null;
  const machine = {
    apply: () => undefined,
    snapshot: () => Uint8Array.of(1, 2, 3),
    restore: (snapshot: unknown) => void (restored = new Uint8Array((snapshot as Uint8Array).buffer)),
  };
  const host = new StateMachineHost(machine);
  await host.restore(await snapshotOf(host));
  t.deepEqual(restored, Uint8Array.of(1, 2, 3));
});

test('a state that does not survive a JSON round trip is refused instead of being saved altered', async (t) => {
  const host = new StateMachineHost({
    apply: () => 0,
    snapshot: () => new Map() as never,
    restore: () => {},
  });
  t.deepEqual(await host.snapshot(), {
    failed: 'Expected `snapshot()` to be plain JSON data, got Map(0) {}',
  });
});

test('without a state machine commands are answered, and a snapshot is not empty', async (t) => {
  const host = new StateMachineHost(null);
  t.deepEqual(await host.apply([command(1, 1)]), [null]);
  const parts = await snapshotOf(host);
  t.true(parts.reduce((sum, { length }) => sum + length, 0) > 0);
  await t.notThrowsAsync(host.restore(parts));
});

test('a snapshot with state machine data is refused by a node without a state machine, and vice versa', async (t) => {
  const some = new StateMachineHost(new List());
  const none = new StateMachineHost(null);
  await t.throwsAsync(none.restore(await snapshotOf(some)));
  await t.throwsAsync(some.restore(await snapshotOf(none)));
});

/** A session, and the same command of that session twice. */
function retried(value: unknown): Entry[] {
  const ticket = { session: asLogIndex(1), number: 1, unanswered: 1 };
  const sent = { type: 'command', json: JSON.stringify(value), ticket } as const;
  return [{ type: 'session', limit: 5 } as const, sent, sent].map((payload, at) => ({
    index: asLogIndex(at + 1),
    term: asTerm(1),
    payload,
  }));
}

class SlowList implements StateMachine<string, number, null, string[]> {
  #items: string[] = [];

  async apply(item: string): Promise<number> {
    const before = this.#items;
    await new Promise(setImmediate);
    if (item === 'newer') throw Object.assign(new Error('too new'), { code: 'unknownCommand' });
    if (item === '') throw new Error('Nothing to add');
    this.#items = [...before, item];
    return this.#items.length;
  }

  async query(): Promise<string[]> {
    return await Promise.resolve(this.#items);
  }

  async snapshot(): Promise<string[]> {
    return await Promise.resolve(this.#items);
  }

  async restore(items: string[]): Promise<void> {
    await new Promise(setImmediate);
    this.#items = items;
  }
}

test('async methods are awaited in order, and a rejection is treated like a thrown error', async (t) => {
  const host = new StateMachineHost(new SlowList());
  const copy = new StateMachineHost(new SlowList());
  const results = await host.apply(['a', '', 'b'].map((item, at) => command(at + 1, 1, item)));
  t.like(results, ['1', { error: 'Nothing to add' }, '2']);
  await copy.restore(await snapshotOf(host));
  t.deepEqual(await copy.query(['null']), ['["a","b"]']);
  const halt = { unknown: 'too new' };
  t.deepEqual(await copy.apply([command(4, 1, 'newer'), command(5, 1, 'c')]), [halt, halt]);
});

test('an async command that is in the log twice is applied once', async (t) => {
  t.deepEqual(await new StateMachineHost(new SlowList()).apply(retried('a')), [null, '1', '1']);
});

test('a synchronous state machine costs no promise per command', async (t) => {
  const entries = Array.from({ length: 1_000 }, (_, at) => command(at + 1, 1, 'a'));
  const host = new StateMachineHost(new List());
  let promises = 0;
  const hook = createHook({ init: () => void (promises += 1) }).enable();
  const applied = host.apply(entries);
  hook.disable();
  t.is(promises, 1);
  t.deepEqual(await host.query(['999']), ['"a"']);
  t.is((await applied).length, 1_000);
});

const failingAt = (stack: string): StateMachineHost =>
  new StateMachineHost({
    apply: () => {
      throw Object.assign(new Error('no'), { code: 'NO', stack });
    },
    snapshot: () => null,
    restore: () => {},
  });

test('snapshots are equal although the stacks of an error differ, and a retry still gets its code', async (t) => {
  const here = failingAt('/here');
  const there = failingAt('/there');
  const restored = failingAt('/never');
  t.like(await here.apply(retried(1)), [null, { stack: '/here' }, { stack: '/here' }]);
  await there.apply(retried(1));
  t.deepEqual(await snapshotOf(here), await snapshotOf(there));
  await restored.restore(await snapshotOf(here));
  t.deepEqual(await restored.apply(retried(1).slice(2)), [
    { error: 'no', fields: '{"code":"NO","name":"Error"}' },
  ]);
});

test('a snapshot may have undefined fields, or come from another realm', async (t) => {
  for (const [state, expected] of [
    [{ a: { phone: undefined } }, { a: {} }],
    [runInNewContext('({ a: [1] })'), { a: [1] }],
    [runInNewContext('Uint8Array.of(7)'), Uint8Array.of(7)],
  ]) {
    const restore = (snapshot: unknown): boolean => t.deepEqual(snapshot, expected);
    const host = new StateMachineHost({ apply: () => 0, snapshot: () => state, restore });
    await host.restore(await snapshotOf(host));
  }
});

test('a state machine whose snapshot is typed by an interface compiles and is restored', async (t) => {
  interface Account {
    balance: number;
  }
  class Bank implements StateMachine<number, number, null, number, Account> {
    #account: Account = { balance: 0 };
    apply = (amount: number): number => (this.#account.balance += amount);
    query = (): number => this.#account.balance;
    snapshot = (): Promise<Account> => Promise.resolve(this.#account);
    restore = (account: Account): void => void (this.#account = account);
  }
  const bank = new Bank();
  bank.apply(5);
  const parts = await snapshotOf(new StateMachineHost(bank));
  const copy = new StateMachineHost(new Bank());
  await copy.restore(parts);
  t.deepEqual(await copy.query(['null']), ['5']);
});

test('a snapshot restores all JSON data exactly, including the sign of zero', async (t) => {
  const states: unknown[] = [
    -0,
    [0, -0, '-0', -5e-324, 1e21, Number.MAX_VALUE],
    { a: { b: -0, rawJSON: '1' }, zero: 0 },
    ['\ud800', '\ufeff', '\u2028', -0],
    JSON.parse('{"__proto__":-0,"b":1,"a":2}'),
  ];
  for (const state of states) {
    let restored: unknown;
    const machine = { apply: () => {}, snapshot: () => state, restore: (from: unknown) => (restored = from) };
    await new StateMachineHost(machine).restore(await snapshotOf(new StateMachineHost(machine)));
    t.deepEqual(restored, state);
  }
});
