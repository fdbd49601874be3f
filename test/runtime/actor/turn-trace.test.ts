import test from 'ava';
import { maxUnreadTurns, turnsPerReceipt } from '../../../src/base/limits.js';
import { asTerm } from '../../../src/raft/brands.js';
import { causeOf } from '../../../src/runtime/actor/cause.js';
import type { Mail } from '../../../src/runtime/actor/mail.js';
import type { TurnEvent } from '../../../src/runtime/actor/turn-event.js';
import { TurnTrace } from '../../../src/runtime/actor/turn-trace.js';

const mail: Mail = { type: 'read', requestIds: [1], arrived: { nowMs: 0, runningMs: 0 } };

function traceOf(): { trace: TurnTrace; events: TurnEvent[]; run(turns: number): void } {
  const events: TurnEvent[] = [];
  const trace = new TurnTrace(
    { currentTerm: asTerm(0), role: 'follower', votedFor: null },
    { hasListeners: true, add: (event) => void events.push(event as TurnEvent) },
  );
  const run = (turns: number): void => {
    for (let done = 0; done < turns; done += 1) {
      trace.begin(mail, causeOf(mail, 1, 0), []);
      trace.end(0, null);
    }
  };
  return { trace, events, run };
}

test('a node drops the turns that the script has no room for, and counts them as soon as it has', (t) => {
  const { trace, events, run } = traceOf();
  run(maxUnreadTurns + 70);
  t.is(events.length, maxUnreadTurns);

  trace.acknowledge();
  t.like(events.at(-1), { number: maxUnreadTurns + 70, omitted: 69 });

  run(2 * turnsPerReceipt);
  t.is(events.length, maxUnreadTurns + turnsPerReceipt);
  t.like(events.at(-1), { omitted: 0 });
});

test('a stopping node reports its last turn with the number of dropped ones', (t) => {
  const { trace, events, run } = traceOf();
  run(maxUnreadTurns + 3);
  trace.flush();
  trace.flush();
  t.is(events.length, maxUnreadTurns + 1);
  t.like(events.at(-1), { number: maxUnreadTurns + 3, omitted: 2 });
});
