/** Tests the outcomes of the live page's actions, their script and their limits, in virtual time. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { ActionLog } from '../../../src/report/live/action-log.js';
import type { Call } from '../../../src/report/live/browser/actions.js';
import { sliderCalls, slidersMovedBy } from '../../../src/report/live/browser/slider-calls.js';
import { writeScript } from '../../../src/report/live/script.js';
import { faultOf } from './action-support.js';

const simulated = { engine: 'simulation', seed: 1, nodes: 3 } as const;

async function start(options: ClusterOptions = simulated) {
  const cluster = await Cluster.start(options);
  await cluster.settle();
  const log = new ActionLog(cluster, options, { nowMs: () => cluster.now(), emit: () => {} });
  /** Makes each call, and lets a virtual second pass after it. */
  const act = async (...calls: Call[]): Promise<void> => {
    for (const call of calls) {
      log.start(call);
      await cluster.sleep(1000);
    }
  };
  const outcomes = (): string[] => log.state().actions.map(({ outcome }) => outcome);
  return { cluster, log, act, outcomes, [Symbol.asyncDispose]: () => cluster.stop() };
}

test('a write without a quorum is pending, and the script waits for it only after the restart', async (t) => {
  await using run = await start();
  await run.act(['crash', 'n2'], ['crash', 'n3'], ['propose', 1]);
  t.deepEqual(run.outcomes(), ['done', 'done', 'pending']);
  await run.act(['restart', 'n3']);
  t.deepEqual(run.outcomes(), ['done', 'done', 'committed', 'done']);
  t.regex(
    run.log.state().script,
    /^import [^]*const action3 = cluster\.propose[^]*restart\('n3'\);\nawait action3;/u,
  );
});

test('a write that a cut-off leader took, and that is not retried, has an unknown outcome', async (t) => {
  await using run = await start();
  const { id } = await run.cluster.waitForLeader();
  await run.cluster.isolate(id);
  await run.act(['propose', 1, { retry: false }]);
  t.deepEqual(run.outcomes(), ['unknown']);
  t.regex(run.log.state().error, /^Action 1, propose.*, outcome unknown: /u);
});

for (const [fault, fate] of [
  ['isolate', 'discarded on'],
  ['crash', 'left unanswered by'],
] as const)
  test(`regression: a write that was ${fate} its leader says that it was sent again`, async (t) => {
    await using run = await start();
    const { cluster, log, act } = run;
    const { id } = await cluster.waitForLeader();
    await act(['propose', 0]);
    if (fault === 'isolate') await cluster.isolate(id);
    else await cluster.setLink('*', id, { delay: 40 });
    log.start(['propose', 1]);
    // The followers have the entry by now, unless the leader is isolated.
    await cluster.sleep(20);
    await act([fault, id]);
    const [first, second] = log.state().actions.map(({ detail }) => detail);
    t.regex(first ?? '', /^index \d+, term \d+$/u);
    t.regex(second ?? '', new RegExp(`, after it was ${fate} ${id} and sent again$`, 'u'));
  });

test('an error stays until the next action, and the script does not repeat the refused call', async (t) => {
  await using run = await start({ ...simulated, nodes: 1 });
  await run.act(['removeNode', 'n1']);
  t.regex(run.log.state().error, /^Action 1, removeNode\('n1'\), refused: /u);
  t.regex(run.log.state().script, /^\/\/ Refused: removeNode\('n1'\)$/mu);
  await run.act(['heal']);
  t.is(run.log.state().error, '');
});

test('the call of each slider moves that slider alone, to the same value', (t) => {
  for (const [name, callFor] of Object.entries(sliderCalls))
    for (const value of [0, 35])
      t.deepEqual<unknown, unknown>(slidersMovedBy(callFor(value)), [[name, value]]);
});

test('the sliders keep each other, ignore a refused call, and return to 0 at a heal', async (t) => {
  await using run = await start();
  await run.act(sliderCalls.delay(5), sliderCalls.loss(10), sliderCalls.loss(500));
  t.deepEqual(run.log.state().sliders, { delay: 5, loss: 10, disk: 0, busy: 0, burn: 0 });
  run.log.start(sliderCalls.disk(5));
  await run.act(['heal']);
  t.deepEqual(run.log.state().sliders, { delay: 0, loss: 0, disk: 0, busy: 0, burn: 0 });
});

for (const name of ['disk', 'busy'] as const)
  test(`the ${name} slider reaches a node that was down or is added, with a line in the script`, async (t) => {
    await using run = await start();
    const nodes: unknown[] = [];
    await run.act(['crash', 'n3']);
    run.cluster.subscribe(
      (event) => /diskSlowed|burdened/u.test(faultOf(event) ?? '') && nodes.push(event.node),
    );
    await run.act(sliderCalls[name](5), ['restart', 'n3'], ['restart', 'n3'], ['addNode', 'n4']);
    t.deepEqual(nodes, ['n1', 'n2', 'n3', 'n4']);
    t.regex(run.log.state().script, /for \(const id of \[ 'n1', 'n2' \]\)[^]*\('n3', \{[^]*\('n4', \{ type/u);
  });

test('after a membership change, a call whose node is missing does not end the script', async (t) => {
  await using run = await start();
  await run.act(['hang', 'n3'], ['addNode', 'n4'], ['crash', 'n4'], sliderCalls.disk(5));
  t.regex(run.log.state().script, /hang\('n3'\);[^]*crash\('n4'\)\.catch[^]*ms: 5 \}\)\.catch/u);
});

test('pending writes are limited, and do not keep a restart out', async (t) => {
  await using run = await start({ ...simulated, nodes: 1 });
  await run.act(['crash', 'n1']);
  for (let write = 0; write < 101; write += 1) run.log.start(['propose', write]);
  await run.cluster.sleep(1);
  t.regex(run.log.state().error, /refused: 100 calls of propose are pending/u);
  await run.act(['restart', 'n1']);
  t.is(run.outcomes().filter((outcome) => outcome === 'committed').length, 100);
});

for (const [what, call, count] of [
  ['many', ['heal'], 2500],
  ['large', ['crash', 'x'.repeat(100_000)], 60],
] as const)
  test(`the state stops growing under ${what} actions, and the script says what it omits`, async (t) => {
    await using run = await start({ ...simulated, nodes: 1 });
    const sizes: number[] = [];
    for (let made = 1; made <= 2 * count; made += 1) {
      run.log.start(call);
      if (made % 10 === 0) await run.cluster.sleep(10);
      if (made % count === 0) sizes.push(JSON.stringify(run.log.state()).length);
    }
    const [first = 0, second = Infinity] = sizes;
    t.true(second < first + 100, sizes.join());
    t.regex(run.log.state().script, /Later actions that it omits: \d+\.\nawait cluster\.stop\(\);\n$/u);
  });

test("the script has the cluster's seed and members, but not its data folder", async (t) => {
  await using cluster = await Cluster.start(simulated);
  const script = writeScript({ dataDir: 'kept', nodes: 3 }, cluster.options, [], 0);
  t.true(script.includes("start({ voters: [ 'n1', 'n2', 'n3' ], learners: [], seed: 1 })"), script);
});
