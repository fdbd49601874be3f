/** Scripts the core of a node on the test's thread, and waits for that node. */
import type { NodeEvent } from '../../../src/runtime/actor/node-events.js';
import type { Runtime } from '../../../src/runtime/actor/runtime.js';
import type { Effect } from '../../../src/raft/effects.js';
import type { Input } from '../../../src/raft/inputs.js';
import { batch, vote } from '../storage/stores.js';
import type { LocalNode } from './harness.js';

/** A scripted core that returns `effectsOf(input)` for each input. */
export function scripted(effectsOf: (input: Input) => readonly Effect[]): Pick<Runtime, 'step'> & {
  readonly inputs: Input[];
} {
  const inputs: Input[] = [];
  return {
    inputs,
    step(_state, input) {
      inputs.push(input);
      return [...effectsOf(input)];
    },
  };
}

export const persist: Effect = { type: 'persist', ...batch({ hardState: vote(1, 'n2') }) };

/** Waits until the node's and the test's event loops have each turned several times. */
export async function settled(node: LocalNode): Promise<void> {
  for (let turn = 0; turn < 3; turn += 1) await node.control.status();
}

/** Lets time pass until the first matching event. */
export function eventOf<T extends NodeEvent['type'], E extends Extract<NodeEvent, { type: T }>>(
  node: LocalNode,
  type: T,
  fits: (event: E) => boolean = () => true,
): Promise<E> {
  const isIt = (event: NodeEvent): event is E => event.type === type && fits(event as E);
  return node.loop.runUntil(node.until(() => node.events.find(isIt)));
}
