/** A state machine that deadlocks on one node: the third to apply a command. Each command names an empty folder. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

export default class Deadlocking {
  #rank = 0;

  async apply(folder: string): Promise<void> {
    for (let rank = 1; this.#rank === 0; rank += 1)
      if (mkdirSync(join(folder, String(rank)), { recursive: true }) !== undefined) this.#rank = rank;
    if (this.#rank === 3) await new Promise(() => {});
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
