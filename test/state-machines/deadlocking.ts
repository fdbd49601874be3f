/**
 * A state machine that deadlocks on the third node to apply a command or, with the query `?all`, on the first three.
 * A restarted node counts anew. Each command names an empty folder.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

const deadlockingRanks = new URL(import.meta.url).search === '?all' ? [1, 2, 3] : [3];

export default class Deadlocking {
  #rank = 0;

  async apply(folder: string): Promise<void> {
    for (let rank = 1; this.#rank === 0; rank += 1)
      if (mkdirSync(join(folder, String(rank)), { recursive: true }) !== undefined) this.#rank = rank;
    if (deadlockingRanks.includes(this.#rank)) await new Promise(() => {});
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
