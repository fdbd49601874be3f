/**
 * The faults injected into real processes. Each ends with all processes running; the caller heals the links.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RandomState } from '../../../src/raft/random.js';
import type { Clients } from './clients.js';
import type { Group, Replacement } from './group.js';
import { pick } from './history.js';

export interface Scene extends Pick<Replacement, 'duringFault'> {
  readonly random: RandomState;
  readonly group: Group;
  readonly clients: Clients;
  /** The target of the fault, usually the leader. */
  readonly node: string;
  readonly others: readonly string[];
  /** One of the other nodes. */
  readonly second: string;
  readonly timeoutMs: number;
  /** A random duration, shorter or longer than an election. */
  readonly forMs: number;
}

/** Each sleep is the duration of a fault or of a pause. None waits for a condition. */
export const faults: Readonly<Record<string, (scene: Scene) => Promise<unknown>>> = {
  async kill({ group, node, forMs }) {
    await group.kill(node);
    await sleep(forMs);
    await group.restart(node);
  },
  async killAll({ group }) {
    await Promise.all(group.ids().map((id) => group.kill(id)));
    await Promise.all(group.ids().map((id) => group.restart(id)));
  },
  async stop({ group, node, forMs }) {
    await group.stop(node);
    await sleep(forMs);
    await group.resume(node);
  },
  /** Cuts off the largest possible minority. */
  async cutOff({ group, node, others, forMs, timeoutMs }) {
    const companions = others.length / 2 - 1;
    await separate(group, [node, ...others.slice(0, companions)], others.slice(companions));
    await sleep(timeoutMs + forMs);
  },
  /**
   * The leader's entries arrive but the replies do not, so clients retry commands that are already in the
   * log.
   */
  async deafen({ group, node, others, forMs, timeoutMs }) {
    await Promise.all(others.map((id) => group.cut(id, node)));
    await sleep(3 * timeoutMs + forMs);
  },
  /** A stopped leader resumes, still cut off, after the other nodes have committed writes. */
  async stopAndCutOff({ group, clients, node, others, timeoutMs }) {
    await group.stop(node);
    await separate(group, [node], others);
    await clients.writeAt(others);
    await sleep(timeoutMs);
    await group.resume(node);
    await sleep(timeoutMs);
  },
  /**
   * Clients pause so that all logs are equal. Only leases then keep `second` from being elected alongside the
   * leader.
   */
  async cutOneLink({ group, clients, node, second, timeoutMs }) {
    clients.isQuiet = true;
    await sleep(timeoutMs / 2);
    await separate(group, [node], [second]);
    await sleep(2 * timeoutMs);
    clients.isQuiet = false;
    await sleep(timeoutMs);
  },
  /** The next leader may be lost while logs still differ. */
  async cutOffAndKill({ group, node, others, second, forMs }) {
    await separate(group, [node], others);
    await sleep(forMs);
    await group.kill(second);
    await group.heal();
    await group.restart(second);
  },
  move: ({ group, node }) => group.move(node),
  replace: (scene) =>
    scene.group.replace(scene.node, {
      way: pick(scene.random, ['diskLost', 'diskSwapped', 'newMachine', 'newMachine'] as const),
      signal: pick(scene.random, ['SIGTERM', 'SIGKILL'] as const),
      duringFault: scene.duringFault,
      whileBothRun: (endOld) => relyOnNewStore(scene, endOld),
    }),
};

/** The faults of one history. `replace` occurs twice, as do the cheap faults that start no process. */
export const usualKinds: readonly string[] = [
  ...Object.keys(faults),
  'stop',
  'cutOff',
  'deafen',
  'stopAndCutOff',
  'cutOneLink',
  'replace',
];

/** The faults that overlap a replacement. None waits for a write, because the group may have no voter to spare. */
export const overlappingKinds: readonly string[] = [
  'kill',
  'killAll',
  'stop',
  'cutOff',
  'deafen',
  'cutOneLink',
  'cutOffAndKill',
];

/**
 * Two majorities write in turn, and have only the replaced name in common. If the old process has replied for the new
 * one, the second majority lacks acknowledged writes.
 */
async function relyOnNewStore({ group, clients, others }: Scene, endOld: () => Promise<void>): Promise<void> {
  const leader = await group.leader();
  const second = others.filter((id) => id !== leader).slice(0, others.length / 2);
  const first = others.filter((id) => !second.includes(id));
  await Promise.all(second.map((id) => group.kill(id)));
  await clients.writeAt(first);
  await Promise.all(first.map((id) => group.kill(id)));
  await endOld();
  await Promise.all(second.map((id) => group.restart(id)));
  await clients.writeAt(second);
  await Promise.all(first.map((id) => group.restart(id)));
}

async function separate(group: Group, side: readonly string[], rest: readonly string[]): Promise<void> {
  await Promise.all(side.flatMap((a) => rest.flatMap((b) => [group.cut(a, b), group.cut(b, a)])));
}
