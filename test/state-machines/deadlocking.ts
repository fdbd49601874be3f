/**
 * A state machine that deadlocks on one node: the third to apply a command, or the one that the query of the URL
 * numbers. Each command names an empty folder, or is null and does nothing.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

const deadlockingRank = Number(new URL(import.meta.url).search.slice(1) || 3);

export default class Deadlocking {
  #rank = 0;

  async apply(folder: string | null): Promise<void> {
    if (folder === null) return;
    for (let rank = 1; this.#rank === 0; rank += 1)
      if (mkdirSync(join(folder, String(rank)), { recursive: true }) !== undefined) this.#rank = rank;
    if (this.#rank === deadlockingRank) await new Promise(() => {});
  }

  snapshot(): null {
    return null;
  }

  restore(): void {}
}
