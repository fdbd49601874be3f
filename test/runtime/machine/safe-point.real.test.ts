/** Each kind of step that a state machine's thread can be in when it is told to end. */
import test from 'ava';
import { workerPlatform } from '../../../src/base/platform.js';
import { MachineParent } from '../../../src/runtime/machine/machine-parent.js';
import { MachineThread } from '../../../src/runtime/machine/machine-thread.js';
import { withSiblingThreads } from '../../../src/runtime/machine/sibling-thread.js';
import { asLogIndex, asTerm } from '../../../src/raft/brands.js';
import type { Entry } from '../../../src/raft/log.js';
import { realMachine } from './real-machine.js';
import { snapshotOf } from './support.js';
import { createTrace } from './trace.js';

const commands = (...names: string[]): Entry[] =>
  names.map((name, at) => ({
    index: asLogIndex(at + 1),
    term: asTerm(1),
    payload: { type: 'command', json: JSON.stringify(name) },
  }));

const steps: [string, (machine: MachineThread) => unknown][] = [
  ['load', () => {}],
  ['constructor', () => {}],
  ['apply', (machine) => machine.apply(commands('apply', 'next'))],
  ['query', (machine) => Promise.all([machine.query('"query"'), machine.query('"next"')])],
  ['snapshot', (machine) => machine.snapshot()],
  ['restore', async (machine) => await machine.restore(await snapshotOf(machine))],
  ['background', (machine) => machine.apply(commands('background'))],
  ['timer', (machine) => machine.apply(commands('timer'))],
];

for (const style of ['sync', 'async'] as const)
  for (const [step, begin] of steps)
    test.serial(
      `regression: the thread of a ${style} state machine finishes its ${step}, and starts nothing else`,
      async (t) => {
        await using trace = await createTrace(style);
        trace.hold(step);
        const machine = realMachine(t, trace.stateMachine.href);
        void Promise.allSettled([begin(machine)]);
        await trace.began(step);
        machine.parent.stopCalls();
        const next = t.throwsAsync(machine.apply(commands('next')));
        const closed = Promise.all([machine.close(), machine.parent.close()]);
        trace.release(step);
        await Promise.all([closed, next]);
        t.true(trace.has(`${step}.ended`));
        t.false(trace.has('next.began'));
        t.is(trace.has('constructor.began'), step !== 'load');
      },
    );

test.serial("regression: a restore lets the old thread finish its timer's callback", async (t) => {
  await using trace = await createTrace();
  const machine = realMachine(t, trace.stateMachine.href);
  const snapshot = await snapshotOf(machine);
  trace.hold('timer');
  await machine.apply(commands('timer'));
  await trace.began('timer');
  const restored = machine.restore(snapshot);
  trace.release('timer');
  await restored;
  t.true(trace.has('timer.ended'));
});

test.serial('a thread that starts after its node was told to end loads nothing', async (t) => {
  await using trace = await createTrace();
  const machine = realMachine(t, trace.stateMachine.href);
  machine.parent.stopCalls();
  await machine.close();
  t.false(trace.has('load.began'));
});

test.serial("a thread that the system refuses is the node's failure, with the system's error", async (t) => {
  const refusal = Object.assign(new Error('EAGAIN'), { code: 'ERR_WORKER_INIT_FAILED' });
  const startThread = (): never => {
    throw refusal;
  };
  const parent = new MachineParent({ ...workerPlatform, startThread }, () => {});
  t.teardown(() => parent.close());
  const machine = new MachineThread(
    'file:///a.js',
    'n1',
    withSiblingThreads(workerPlatform, parent.nodePort),
  );
  t.like(await t.throwsAsync(machine.snapshot()), { failure: { source: 'node', errno: 'EAGAIN' } });
});
