import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import type { NodeEvent } from '../../../src/runtime/actor/node-events.js';
import { Warnings } from '../../../src/runtime/client/warnings.js';
import type { SupervisorEvent } from '../../../src/runtime/supervision/events.js';
import { collectWarnings } from '../../cluster/warnings.js';

for (const [event, text] of [
  [{ type: 'outcomesDiffer', peer: 'n3', firstIndex: 2, lastIndex: 5 }, /n1 and n3 have diverged.* 2 and 5/u],
  [
    { type: 'outcomesDiffer', peer: 'n3', firstIndex: 3, lastIndex: 3 },
    /diverged: the command at index 3 had different results\..*keep all state in the instance/u,
  ],
  [{ type: 'machineHalted', index: 2, waitsFor: 'a newer class' }, /n1 has halted.*a newer class/u],
  [{ type: 'invariantViolated', rule: 'election safety', detail: 'two lead' }, /election safety: two lead/u],
] as const) {
  test.serial(
    `${JSON.stringify(event)} causes one warning per minute, however many nodes report it`,
    async (t) => {
      const messages = collectWarnings(t);
      const warnings = new Warnings();
      for (const atMs of [0, 59_999, 60_000])
        for (const node of ['n1', 'n2']) warnings.observe({ ...event, node, atMs } as NodeEvent);
      await setImmediate();
      t.is(messages.length, 2);
      t.regex(messages[0] ?? '', text);
    },
  );
}

for (const [event, text] of [
  [{ type: 'certificateEnding', endsAt: 'noon', daysLeft: 1 }, /certificate of replica a expires at noon/u],
  [
    { type: 'certificateEnding', endsAt: 'noon', daysLeft: -1 },
    /certificate of replica a has expired at noon/u,
  ],
  [
    { type: 'workErrorIgnored', term: 7, reason: 'TransactionCanceledException' },
    /replica a .* term 7 .*: TransactionCanceled/u,
  ],
  [
    { type: 'refused', node: null, by: 'b', reason: 'untrusted', detail: 'no secret' },
    /^This replica cannot connect to b: no secret/u,
  ],
  [
    { type: 'refused', node: null, by: 'b', reason: 'otherVersion', detail: 'too old' },
    /^This replica cannot connect to b: too old/u,
  ],
] as const)
  test.serial(`regression: ${JSON.stringify(event)} causes one warning per minute`, async (t) => {
    const messages = collectWarnings(t);
    const warnings = new Warnings();
    for (const atMs of [0, 59_999, 60_000])
      warnings.observe({ id: 0, cause: null, node: 'a', incarnation: 0, atMs, ...event } as SupervisorEvent);
    await setImmediate();
    t.is(messages.length, 2);
    t.regex(messages[0] ?? '', text);
  });

test.serial('neither a stranger nor a refusal that passes by itself causes a warning', (t) => {
  const messages: string[] = [];
  const warnings = new Warnings('', { onWarning: (message) => messages.push(message) });
  for (const [by, reason] of [
    [null, 'untrusted'],
    ['b', 'notAMember'],
  ])
    warnings.observe({ type: 'refused', by, reason, detail: '', node: 'a', atMs: 0 } as SupervisorEvent);
  t.deepEqual(messages, []);
});
