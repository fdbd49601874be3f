/** Commands are applied once, however often they are in the log. */
import test from 'ava';
import * as fc from 'fast-check';
import { StateMachineHost } from '../../../src/runtime/machine/state-machine-host.js';
import { Sessions } from '../../../src/runtime/machine/sessions.js';
import type { MachineResult } from '../../../src/runtime/machine/state-machine.js';
import { asLogIndex, asTerm } from '../../../src/raft/brands.js';
import type { Entry, Proposal } from '../../../src/raft/log.js';
import Counter from '../../cluster/entries/counter.js';
import { seeded } from '../../support/seeded.js';
import { snapshotOf } from './support.js';

const limit = 3;

/** Opens a session, or proposes in an earlier session, counted back from the latest. */
type Step =
  | { readonly kind: 'open' }
  | {
      readonly kind: 'command';
      readonly ago: number;
      readonly number: number;
      readonly unanswered: number;
    };

const steps = fc.array(
  fc.oneof(
    { weight: 1, arbitrary: fc.constant({ kind: 'open' } as const) },
    {
      weight: 4,
      arbitrary: fc.record({
        kind: fc.constant('command' as const),
        ago: fc.integer({ min: 1, max: limit + 1 }),
        number: fc.integer({ min: 1, max: 6 }),
        // Another client implementation may send any number here.
        unanswered: fc.oneof({ weight: 20, arbitrary: fc.integer({ min: 1, max: 6 }) }, fc.constant(2 ** 48)),
      }),
    },
  ),
  { maxLength: 60, size: 'max' },
);

function entriesOf(drawn: readonly Step[]): Entry[] {
  const opened: number[] = [];
  return drawn.map((step, at) => {
    const index = asLogIndex(at + 1);
    if (step.kind === 'open') opened.push(index);
    const { number, unanswered, ago } = step.kind === 'open' ? { number: 0, unanswered: 0, ago: 0 } : step;
    const payload: Proposal =
      step.kind === 'open'
        ? { type: 'session', limit }
        : {
            type: 'command',
            json: '{"add":1}',
            ticket: { session: asLogIndex(opened.at(-ago) ?? 0), number, unanswered },
          };
    return { index, term: asTerm(1), payload };
  });
}

/** A simple reference model of the same rules, which keeps everything and searches the whole log. */
function expectedOf(entries: readonly Entry[]): MachineResult[] {
  const usedLast: number[] = [];
  const unanswered = new Map<number, number>();
  const results = new Map<string, MachineResult>();
  let sum = 0;
  const react = ({ index, payload }: Entry): MachineResult => {
    if (payload.type === 'session') {
      usedLast.push(index);
      if (usedLast.length > limit) usedLast.shift();
      return null;
    }
    if (payload.type !== 'command' || payload.ticket === undefined) throw new Error('not drawn');
    const { session, number, unanswered: told } = payload.ticket;
    if (!usedLast.includes(session)) return { expired: true };
    usedLast.splice(usedLast.indexOf(session), 1);
    usedLast.push(session);
    const lowest = Math.max(told, unanswered.get(session) ?? 1);
    unanswered.set(session, lowest);
    if (number < lowest) return { expired: true };
    const known = results.get(`${session} ${number}`);
    if (known !== undefined) return known;
    sum += 1;
    const result = String(sum);
    results.set(`${session} ${number}`, result);
    return result;
  };
  return entries.map(react);
}

test('§6.3 a command is applied once and gets the same result until its session expires or its client stops waiting', async (t) => {
  await fc.assert(
    fc.property(steps, async (drawn) => {
      const entries = entriesOf(drawn);
      t.deepEqual(await new StateMachineHost(new Counter()).apply(entries), expectedOf(entries));
    }),
    seeded(100, 20),
  );
});

test('§6.3 a snapshot carries the sessions, their results and their order of use', async (t) => {
  await fc.assert(
    fc.property(steps, fc.nat({ max: 60 }), async (drawn, at) => {
      const entries = entriesOf(drawn);
      const whole = new StateMachineHost(new Counter());
      const first = new StateMachineHost(new Counter());
      const second = new StateMachineHost(new Counter());
      await first.apply(entries.slice(0, at));
      await second.restore(await snapshotOf(first));
      await whole.apply(entries.slice(0, at));
      t.deepEqual(await second.apply(entries.slice(at)), await whole.apply(entries.slice(at)));
      t.deepEqual(await snapshotOf(second), await snapshotOf(whole));
    }),
    seeded(100, 20),
  );
});

test('an error thrown by the state machine is the result of every retry', async (t) => {
  const failing: Proposal = {
    type: 'command',
    json: '{"fail":"no"}',
    ticket: { session: asLogIndex(1), number: 1, unanswered: 1 },
  };
  const payloads: Proposal[] = [{ type: 'session', limit }, failing, failing];
  const entries = payloads.map((payload, at) => ({ index: asLogIndex(at + 1), term: asTerm(1), payload }));
  const results = await new StateMachineHost(new Counter()).apply(entries);
  t.like(results.slice(1), [{ error: 'no' }, { error: 'no' }]);
});

test('results that no client waits for are discarded', (t) => {
  const sessions = new Sessions();
  sessions.open(1, limit);
  for (let number = 1; number <= 100; number += 1) {
    const unanswered = Math.max(1, number - 2);
    sessions.applyOnce({ session: asLogIndex(1), number, unanswered }, () => String(number));
  }
  t.deepEqual(sessions.write(), [
    [
      1,
      98,
      [
        [98, '98'],
        [99, '99'],
        [100, '100'],
      ],
    ],
  ]);
});
