/** A state machine whose commands say how it behaves. Its module counts what all instances do. */
import { setImmediate, setTimeout } from 'node:timers/promises';

export const seen = { instances: 0, applied: [] as string[], finishLate: (): void => {} };

export default class Machine {
  #values: string[] = [];

  constructor() {
    seen.instances += 1;
  }

  apply(command: string): number | Promise<number> {
    seen.applied.push(command);
    const length = this.#values.push(command);
    if (command === 'throw') throw new Error('as commanded');
    if (command === 'never') return new Promise(() => {});
    if (command === 'late') return new Promise((resolve) => (seen.finishLate = () => resolve(length)));
    // A simulation stops its clock for only a second of this.
    if (command === 'slow') return setTimeout(2000, length);
    // The real time differs from run to run.
    return command === 'timer' ? setTimeout(5 * Math.random(), length) : Promise.resolve(length);
  }

  query(query?: 'never'): string[] | Promise<string[]> {
    return query === 'never' ? new Promise(() => {}) : this.#values;
  }

  async snapshot(): Promise<string[]> {
    return this.#values;
  }

  async restore(values: string[]): Promise<void> {
    await (values.includes('timer') ? setTimeout(5 * Math.random()) : setImmediate());
    this.#values = values;
  }
}
