/** Sends the writes of a stress run to the members that take them. */
import { pause } from '../../watch/waiting.js';
import { GroupObserver } from '../group-observer.js';
import type { Group } from '../group.js';

/** The interval of the polls with which a client looks for the leader, and the least time between two searches. */
const searchPollMs = 25;

/**
 * Writes through all members in turn or, if only the leader takes writes, through the member that last said it leads.
 * A failed write then starts a search, because the rare polls of the run would add to the latency of a failover.
 */
export class MemberWriter implements Disposable {
  readonly #group: Group;
  readonly #ids: readonly string[];
  readonly #ended = new AbortController();
  #leader: string;
  #turn = 0;
  #isSearching = false;

  constructor(group: Group, ids: readonly string[], leader: string) {
    this.#group = group;
    this.#ids = ids;
    this.#leader = leader;
  }

  follow(leader: string): void {
    this.#leader = leader;
  }

  async write(signal: AbortSignal): Promise<void> {
    if (this.#group.writes === 'all')
      return void (await this.#group.write(this.#ids[this.#turn++ % this.#ids.length] as string, signal));
    const id = this.#leader;
    try {
      await this.#group.write(id, signal);
    } catch (error) {
      if (id === this.#leader && !this.#isSearching) this.#search().catch(() => {});
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#ended.abort();
  }

  async #search(): Promise<void> {
    const { signal } = this.#ended;
    this.#isSearching = true;
    this.#leader = (await new GroupObserver(this.#group, searchPollMs).successor(this.#ids, signal)).id;
    await pause(searchPollMs, signal);
    this.#isSearching = false;
  }
}
