/** The faults that the sliders of the live page have put in force. */
import type { Call } from './browser/actions.js';
import { sliderCalls, slidersMovedBy, type SliderName, type SliderValues } from './browser/slider-calls.js';

interface Setting {
  readonly value: number;
  /** The number of the action that set the value. */
  readonly number: number;
  /** For a fault of each node, the nodes that have it. Otherwise null. */
  readonly nodes: Set<string> | null;
}

/** Keeps each slider's value, and which nodes lack it because they were down or not yet members. */
export class SliderFaults {
  readonly #settings = new Map<SliderName, Setting>();

  /** Notes a call that has succeeded. `nodes` are the nodes that took a call on every node. */
  see(number: number, call: Call, nodes: readonly string[] | null): void {
    for (const [name, value] of slidersMovedBy(call)) {
      // The cluster applies calls in their order, but a call on every node may report back after a later one.
      if (number < (this.#settings.get(name)?.number ?? 0)) continue;
      this.#settings.set(name, { value, number, nodes: nodes && new Set(nodes) });
    }
    if (call[0] === 'removeNode')
      for (const setting of this.#settings.values()) setting.nodes?.delete(String(call[1]));
  }

  /** Returns the values that are in force once these pending calls have succeeded. */
  valuesAfter(pending: readonly Call[]): SliderValues {
    const values = { delay: 0, loss: 0, disk: 0, busy: 0, burn: 0 };
    for (const [name, { value }] of this.#settings) values[name] = value;
    for (const [name, value] of pending.flatMap(slidersMovedBy)) values[name] = value;
    return values;
  }

  /** Returns the calls that give a node the faults that it has missed, and counts them as made. */
  catchUp(id: string): Call[] {
    const calls: Call[] = [];
    for (const [name, { value, nodes }] of this.#settings) {
      if (nodes === null || nodes.has(id)) continue;
      nodes.add(id);
      const [method, , ...args] = sliderCalls[name](value);
      calls.push([method, id, ...args]);
    }
    return calls;
  }
}
