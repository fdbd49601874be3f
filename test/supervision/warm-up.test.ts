/** Tests the warm-up elections of a node's thread, and when they run. */
import test, { type ExecutionContext } from 'ava';
import type { NodeInit } from '../../src/actor/protocol.js';
import { runNode } from '../../src/supervision/run-node.js';
import { warmUp } from '../../src/supervision/warm-up.js';
import { coreOptions } from '../../src/options/core-options.js';
import { asNodeId } from '../../src/raft/brands.js';
import { standardRules, vanillaRules, type Rules } from '../../src/raft/options.js';
import { slow, startLocal } from '../actor/harness.js';

const nodeWith = (rules: Rules) => ({
  options: coreOptions({ rules }),
  mailbox: { control: 64, data: 64 },
  snapshotAfter: 100,
});

test.serial('the warm-up finishes its elections under any rules', async (t) => {
  const names = Object.keys(standardRules) as (keyof Rules)[];
  const sets = [vanillaRules, ...names.map((name) => ({ ...standardRules, [name]: false }))];
  for (const rules of sets) t.true(await warmUp(nodeWith(rules), 6), JSON.stringify(rules));
});

test.serial('a warm-up in slices pauses, and ends at the first pause that says so', async (t) => {
  let pauses = 0;
  t.false(await warmUp(nodeWith(standardRules), 1_000_000, async () => (pauses += 1) < 3));
  t.is(pauses, 3);
});

/** Starts a node on this thread. A thread saves its code when it has warmed up. */
async function start(t: ExecutionContext, changes: Partial<NodeInit>) {
  const code = { isWarm: false, isSaved: false, save: (_slot: string) => {} };
  const saved = new Promise<void>((resolve) => {
    code.save = (slot) => {
      if (slot !== 'warm') return;
      code.isSaved = true;
      resolve();
    };
  });
  return { node: await startLocal(t, changes, {}, { run: (init) => runNode(init, code) }), code, saved };
}

test.serial('a measured node, and one with a short timeout, is warm when it opens', async (t) => {
  t.true((await start(t, { isMeasured: true })).code.isSaved);
  t.true((await start(t, { options: coreOptions({ electionTimeoutMs: 50 }) })).code.isSaved);
});

test.serial('another node opens first, and warms up only while it has a leader', async (t) => {
  const voters = [asNodeId('n1')];
  const leaderless = await start(t, { options: { ...slow, heartbeatMs: 10 } });
  const leader = await start(t, { roster: voters, configuration: { voters, oldVoters: null, learners: [] } });
  t.false(leader.code.isSaved);
  await leader.saved;
  t.false(leaderless.code.isSaved);
  leaderless.node.close();
  await leaderless.node.done;
  t.false(leaderless.code.isSaved);
});
