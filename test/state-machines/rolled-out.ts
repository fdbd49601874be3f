/** A counter for rollouts in a simulation, whose nodes share this module with the test. */
export type Release = 'old' | 'moreFields' | 'rareField' | 'careless' | 'guarded' | 'random';

export const deployment: Deployment = { release: 'old', instances: 0, onMark: () => undefined };

interface Deployment {
  /** The release of each instance that is created from now on. */
  release: Release;
  instances: number;
  /** Runs when an instance applies the command `'mark'`, which waits for a returned promise. */
  onMark: () => Promise<void> | undefined;
}

export type Command = 'add' | 'mark' | 'double' | 'nothing';

export default class RolledOut {
  readonly #release = deployment.release;
  #count = 0;

  constructor() {
    deployment.instances += 1;
  }

  apply(command: Command): unknown {
    if (command === 'nothing') return 0;
    const gate = command === 'mark' ? deployment.onMark() : undefined;
    if (gate !== undefined) return gate.then(() => this.apply('add'));
    if (command === 'double' && this.#release === 'careless') throw new Error('No such command');
    if (command === 'double' && this.#release === 'guarded')
      throw Object.assign(new Error('needs version 2'), { code: 'unknownCommand' });
    this.#count = command === 'double' ? 2 * this.#count : this.#count + 1;
    if (this.#release === 'random') return Math.random();
    const namesCommand =
      this.#release === 'moreFields' || (this.#release === 'rareField' && command === 'double');
    return namesCommand ? { count: this.#count, command } : { count: this.#count };
  }

  query(): number {
    return this.#count;
  }

  snapshot(): number {
    return this.#count;
  }

  restore(count: number): void {
    this.#count = count;
  }
}
