/**
 * Fetches the large results that a node holds for this client. Only a few slices are on their way at a time, so no
 * thread or connection between the two is ever busy for long, and a slow client slows only itself.
 */
import { sliceBytes, type HeldResult } from '../actor/node-requests.js';
import type { Requests } from './requests.js';

const maxBytesInFlight = 4 * sliceBytes;
/** New queries wait while this much is still to be fetched, which bounds what the node holds for one client. */
const maxUnfetchedBytes = 16 * sliceBytes;

/** The result, or why there is none: the node no longer has it, or the call was cancelled or must go elsewhere. */
type Fetched = { readonly text: string } | 'lost' | 'abandoned';

interface Call {
  /** Whether the call was meant for the leader, and goes to the next one if this node is deposed. */
  readonly isForLeader: boolean;
  readonly signal: AbortSignal | undefined;
}

interface Fetch extends HeldResult, Call {
  readonly slices: string[];
  readonly count: number;
  /** The number of slices that were requested, and the number that have arrived. */
  requested: number;
  arrived: number;
  resolve(fetched: Fetched): void;
}

export class SliceFetcher {
  readonly #requests: Pick<Requests, 'slice' | 'release'>;
  /** The results that have not arrived in full, oldest first. */
  readonly #fetches = new Set<Fetch>();
  #bytesInFlight = 0;
  #unfetchedBytes = 0;
  readonly #waitingForRoom = new Set<{ readonly isForLeader: boolean; resolve(hasRoom: boolean): void }>();

  constructor(requests: Pick<Requests, 'slice' | 'release'>) {
    this.#requests = requests;
  }

  get isFull(): boolean {
    return this.#unfetchedBytes > maxUnfetchedBytes;
  }

  /** Resolves with true when another query may be sent, or with false if the call was abandoned. */
  room(isForLeader: boolean): Promise<boolean> {
    return new Promise((resolve) => this.#waitingForRoom.add({ isForLeader, resolve }));
  }

  fetch(held: HeldResult, call: Call): Promise<Fetched> {
    return new Promise((resolve) => {
      const count = Math.ceil(held.size / sliceBytes);
      this.#fetches.add({ ...held, ...call, slices: [], count, requested: 0, arrived: 0, resolve });
      this.#unfetchedBytes += held.size;
      this.#requestMore();
    });
  }

  /** Abandons all calls, or those that were meant for the leader, because the node may never reply. */
  abandon(which: 'all' | 'forLeader'): void {
    const isMeant = ({ isForLeader }: Pick<Call, 'isForLeader'>): boolean => isForLeader || which === 'all';
    for (const waiting of this.#waitingForRoom)
      if (isMeant(waiting) && this.#waitingForRoom.delete(waiting)) waiting.resolve(false);
    for (const fetch of this.#fetches) if (isMeant(fetch)) this.#settle(fetch, 'abandoned');
  }

  #requestMore(): void {
    for (const fetch of this.#fetches) {
      if (fetch.signal?.aborted === true) this.#settle(fetch, 'abandoned');
      else
        while (fetch.requested < fetch.count && this.#bytesInFlight < maxBytesInFlight)
          void this.#fetchSlice(fetch);
      if (this.#bytesInFlight >= maxBytesInFlight) return;
    }
  }

  async #fetchSlice(fetch: Fetch): Promise<void> {
    const number = fetch.requested;
    const bytes = Math.min(sliceBytes, fetch.size - number * sliceBytes);
    fetch.requested += 1;
    this.#bytesInFlight += bytes;
    const slice = await this.#requests.slice(fetch.handle, number, fetch.isForLeader);
    this.#bytesInFlight -= bytes;
    fetch.arrived += 1;
    if (slice === null) this.#settle(fetch, 'lost');
    else fetch.slices[number] = slice;
    if (fetch.arrived === fetch.count) this.#settle(fetch, { text: fetch.slices.join('') });
    this.#requestMore();
  }

  #settle(fetch: Fetch, fetched: Fetched): void {
    if (!this.#fetches.delete(fetch)) return;
    if (typeof fetched === 'string') this.#requests.release(fetch);
    fetch.resolve(fetched);
    this.#unfetchedBytes -= fetch.size;
    if (this.isFull) return;
    for (const { resolve } of this.#waitingForRoom) resolve(true);
    this.#waitingForRoom.clear();
  }
}
