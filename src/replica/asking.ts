/** Asks other processes who they are, without joining them. */
import { setTimeout } from 'node:timers/promises';
import { messageOf } from '../errors.js';
import { ask } from '../network/ask.js';
import { asNodeId, type NodeId } from '../raft/brands.js';
import type { Configuration } from '../raft/configuration.js';
import { found, readIntroduction, type Introduction } from './founding.js';
import type { ResolvedReplicaOptions } from './options.js';

/** How often the others are asked until the group is formed, in ms. */
const askAgainMs = 100;

/**
 * Asks the others until it is clear which group this node belongs to. Resolves with the configuration that the node boots with.
 * @param onWaiting is told each time why that is not clear yet
 */
export async function awaitFounding(
  self: Introduction,
  options: ResolvedReplicaOptions,
  signal: AbortSignal,
  onWaiting: (why: string) => void,
): Promise<Configuration> {
  for (;;) {
    const answers = await Promise.all(
      othersIn(options).map(
        async ([id, address]) => [id, await introductionOf(id, address, options).catch(messageOf)] as const,
      ),
    );
    signal.throwIfAborted();
    const founding = found(self, options.members, new Map(answers));
    if ('configuration' in founding) return founding.configuration;
    onWaiting(founding.waitsFor);
    await setTimeout(askAgainMs, undefined, { signal });
  }
}

/** Rejects when the process can't be reached, or is another one. */
export async function introductionOf(
  id: NodeId,
  address: string,
  { group, credentials }: ResolvedReplicaOptions,
): Promise<Introduction> {
  return readIntroduction(await ask({ id, group, address }, credentials), id, group);
}

function othersIn({ id: self, members }: ResolvedReplicaOptions): [id: NodeId, address: string][] {
  return Object.entries(members).flatMap(([id, address]) => (id === self ? [] : [[asNodeId(id), address]]));
}
