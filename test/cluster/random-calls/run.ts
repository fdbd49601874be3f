/** Runs one scenario on a simulated cluster. Runs share the state machine's module, so they must not overlap. */
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';
import { startWith, type Cluster } from '../../../src/cluster/cluster.js';
import { Caller, runUntil, type Report } from './caller.js';
import { calls, type Context } from './calls.js';
import { History } from './history.js';
import { planned, shared, type default as List } from './machine.js';
import { checkRecovery, checkWorkingLeader, labelsOf } from './recovery.js';
import type { Scenario } from './scenario.js';

const stateMachine = new URL('machine.js', import.meta.url);

/** The warnings of planned defects and overlapping faults. Any other one, as of a violated invariant, is a problem. */
const expectedWarning = new RegExp(`${planned}|stateMachineTimeoutMs|ms of real time`, 'u');

/** @param folder Receives the pages of recordings. */
export async function runScenario(scenario: Scenario, folder: string): Promise<Report> {
  const report: Report = { problems: [], trace: [], covered: [] };
  const onRejection = (error: unknown): void => void report.problems.push(`unhandled: ${inspect(error)}`);
  const onWarning = ({ message }: Error): void => {
    if (!expectedWarning.test(message)) report.problems.push(`warning: ${message}`);
  };
  const printers = process.listeners('warning');
  process.removeAllListeners('warning').on('warning', onWarning).on('unhandledRejection', onRejection);
  try {
    await play(scenario, folder, report);
  } catch (error) {
    report.problems.push(error instanceof assert.AssertionError ? error.message : inspect(error));
  }
  await setImmediate();
  process.off('warning', onWarning).off('unhandledRejection', onRejection);
  for (const print of printers) process.on('warning', print);
  return report;
}

async function play(
  { options, writes, mayStick, steps }: Scenario,
  folder: string,
  report: Report,
): Promise<void> {
  Object.assign(shared, {
    defects: new Set(mayStick ? ['stuck'] : []),
    applied: [],
    conflicts: [],
    stuckCalls: [],
  });
  // The named regressions were found with these rules.
  const rules = { exitNotice: options.profile !== 'vanilla' };
  // The warnings tell the planned defects from other failures, so `stop()` must not reject with either.
  const started = await startWith(
    { rules, ...options, engine: 'simulation', stateMachine, stateMachineTimeoutMs: 100 },
    {},
  );
  await using cluster = started as unknown as Cluster<List>;
  const context: Context = { cluster, history: new History(), folder, faults: [] };
  const caller = new Caller(context, report);
  try {
    if (writes !== null) await cluster.waitForLeader();
    for (let count = 0; count < (writes ?? 0); count += 1)
      await context.history.write('plain', (command) => cluster.propose(command));
    for (const step of steps) {
      if (step.afterMs > 0) await runUntil(cluster, caller.nowMs + step.afterMs);
      caller.issue(step);
    }
    if (!caller.isStopped) {
      if (await checkWorkingLeader(context, caller)) report.covered.push('check: working leader');
      caller.note('healing');
      await checkRecovery(context, caller);
      report.covered.push('check: recovery');
    }
  } finally {
    caller.isStopped = true;
    await cluster.stop();
  }
  const pending = [...caller.pending];
  await Promise.all(
    pending.filter(({ call }) => calls[call].waitsFor === 'files').map(({ settled }) => settled),
  );
  await setImmediate();
  assert.ok(caller.pending.size === 0, `${labelsOf([...caller.pending])} outlasted stop()`);
  context.history.check();
}
