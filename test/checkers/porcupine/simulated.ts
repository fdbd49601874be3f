/** Simulated histories in virtual time, each exactly reproducible from its seed. */
import { fixedDelay } from '../../../src/base/options/delay.js';
import { messageOf } from '../../../src/base/errors.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { lastIndexOf } from '../../../src/raft/log.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { createRandom } from '../../../src/raft/random.js';
import { Scheduler } from '../../../src/checks/histories/scheduler.js';
import { planHistory } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import type { SimulatedNode } from '../../../src/lab/core-simulator/node.js';
import { RegisterClients } from '../../../src/checks/histories/register-clients.js';
import { streamOf } from '../../../src/base/random-streams.js';
import { World } from '../../../src/lab/core-simulator/world.js';
import type { History } from './history.js';

/** The faults and checks of `electorate simulate`, with clients that also compare-and-set. */
export function recordSimulated(seed: number): History {
  const plan = planHistory(seed, { profile: seed % 5 === 0 ? 'replicas' : 'mixed', nodes: [3, 4, 5] });
  const clients = new RegisterClients(createRandom(plan.clientSeed), true);
  const { faults, violation } = runHistory(plan, {}, clients);
  return {
    operations: clients.end(),
    faults: plan.faults.slice(0, faults).map(({ atMs, fault }) => ({ kind: fault.type, atMs })),
    problems: violation === null ? [] : [violation.detail],
  };
}

/**
 * Figure 8 of the Raft paper, which random faults almost never produce: a majority holds a write of an
 * earlier term, and the write is still overwritten. The simulation's own checks are off, so that only client
 * replies count.
 */
export function recordFigure8(seed: number): History {
  const clients = new RegisterClients(streamOf(seed, 'clients'), true);
  const world = new World(
    {
      seed,
      configuration: { voters: ['n1', 'n2', 'n3'].map(asNodeId), oldVoters: null, learners: [] },
      core: coreOptions({ maxAppendEntries: 1 }),
      linkDelay: fixedDelay(1),
      storeDelay: fixedDelay(0),
      exitNoticeDelayMs: 0.2,
      mailbox: { control: 1024, data: 1024 },
    },
    clients,
  );
  const scheduler = new Scheduler(world);
  const call = (): void => scheduler.at(world.nowMs + clients.act(world), call);
  call();
  scheduler.run(3_000);
  const faults = [{ kind: 'figure8', atMs: world.nowMs }];
  const problems: string[] = [];
  try {
    strikeFigure8(world, scheduler, clients);
  } catch (error) {
    problems.push(messageOf(error));
  }
  return { operations: clients.end(), faults, problems };
}

function strikeFigure8(world: World, { run }: Scheduler, clients: RegisterClients): void {
  const loseEntries = (): void => {
    for (const from of world.nodes)
      for (const to of world.nodes) world.setLink(from.id, to.id, { entriesLost: true });
  };
  const nextLeader = (): SimulatedNode => {
    run(10_000, () => world.leader() !== undefined);
    const leader = world.leader();
    if (leader === undefined) throw new Error('Nobody was elected');
    return leader;
  };
  // (a) The first leader accepts writes that reach no follower.
  const first = nextLeader();
  loseEntries();
  run(500);
  world.crash(first.id);
  // (b) The second leader appends an entry of a later term in their place, which also reaches no follower.
  const second = nextLeader();
  world.crash(second.id);
  // (c) The first leads again. The third node gets one old write, and no entry of the new term.
  world.heal();
  world.restart(first.id);
  const lengths = world.nodes.map(({ state }) => lastIndexOf(state.log));
  run(10_000, () =>
    world.nodes.some((node, at) => node !== first && lastIndexOf(node.state.log) !== lengths[at]),
  );
  loseEntries();
  // The clients abandon their writes, so that they can read.
  clients.end();
  run(1_000);
  // (d) The second leads again, and overwrites the old write.
  for (const { id } of world.nodes) world.crash(id);
  world.heal();
  for (const { id } of world.nodes) if (id !== first.id) world.restart(id);
  clients.end();
  run(2_000);
}
