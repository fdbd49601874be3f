import test from 'ava';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import { withTrouble, type Trouble } from '../../../../src/lab/result/format/trouble.js';
import { TroubleWatch } from '../../../../src/lab/run/log/trouble-watch.js';
import { renderText } from '../../../../src/report/render/text.js';
import { reportOf } from '../../../../src/report/report.js';
import { eventClasses } from '../../../../src/runtime/supervision/event-classes.js';
import type { SupervisorEvent } from '../../../../src/runtime/supervision/events.js';

function troubleOf(...events: readonly object[]): readonly Trouble[] {
  let list: readonly Trouble[] = [];
  const watch = new TroubleWatch((added) => void (list = withTrouble(list, added)));
  for (const event of events) watch.see({ node: 'n1', incarnation: 1, ...event } as SupervisorEvent);
  return list;
}

test('only an exit that nobody asked for is trouble, and its first message is kept', (t) => {
  const exits = [true, false, false].map((planned, at) => ({
    type: 'exited',
    planned,
    reason: `exit ${at}`,
  }));
  t.deepEqual(troubleOf({ type: 'nodeStarted' }, ...exits), [
    {
      type: 'exited',
      class: 'failure',
      node: 'n1',
      count: 2,
      message: 'Node n1 exited unexpectedly: exit 1',
    },
  ]);
});

test('two leaders of one term are unsafe, even if no node hears from both', (t) => {
  const elected = { type: 'elected', term: 2 };
  t.deepEqual(troubleOf(elected, { ...elected, node: 'n2', term: 3 }), []);
  t.like(troubleOf(elected, { ...elected, node: 'n2' }), [
    { class: 'unsafe', message: 'Term 2 had two leaders, n1 and n2' },
  ]);
});

test('the list of trouble is bounded, but loses no count and no type', (t) => {
  const stuck = Array.from({ length: 500 }, (_, at) => ({
    type: 'machineStuck',
    node: `n${at}`,
    waitsFor: 'x'.repeat(5000),
  }));
  const list = troubleOf(...stuck, { type: 'storeLost' });
  t.like(list.slice(10), [{ node: null, count: 490 }, { type: 'storeLost' }]);
  t.true(JSON.stringify(list).length < 30_000);
});

for (const options of [{ fault: 'crash' }, { fault: 'start' }, { fault: 'hang', clients: 1 }] as const)
  test.serial(
    `regression: a simulated ${options.fault} keeps an event that the table classes as trouble`,
    async (t) => {
      Object.assign(eventClasses, { ready: { class: 'trouble', describe: () => 'a planted message' } });
      t.teardown(() => void Object.assign(eventClasses, { ready: 'routine' }));
      const measured = await runExperiment('bench', [
        { ...options, engine: 'simulation', elections: 3, cluster: { seed: 1 } },
      ]);
      const result = parseResult(JSON.stringify(measured), 'the result');
      // The run that counts false elections has a leader too.
      t.true((result.cells[0]?.trouble ?? []).reduce((sum, { count }) => sum + count, 0) >= 4);
      t.like(checkResult(result), { passed: true, findings: [{ type: 'nodeTrouble' }] });
      t.regex(renderText(reportOf(result)), /a planted message/u);
    },
  );
