/**
 * Fetches the large results that a node holds for this client. Only a few slices are on their way at a time, so no
 * thread or connection between the two is ever busy for long, and a slow client slows only itself.
 */
import { sliceBytes, type HeldResult } from '../../actor/protocol.js';

const maxBytesInFlight = 4 * sliceBytes;
/** New queries wait while this much is still to be fetched, which bounds what the node holds for one client. */
const maxUnfetchedBytes = 16 * sliceBytes;

interface Fetch extends HeldResult {
  readonly slices: string[];
  readonly count: number;
  readonly signal: AbortSignal | undefined;
  /** The number of slices that were requested, and the number that have arrived. */
  requested: number;
  arrived: number;
  /** Null once the caller has its answer. */
  resolve: ((text: string | null) => void) | null;
}

export class SliceFetcher {
  readonly #request: (handle: number, number: number) => Promise<string | null>;
  /** The results with slices that are not requested yet, oldest first. */
  readonly #queue: Fetch[] = [];
  readonly #unsettled = new Set<Fetch>();
  #bytesInFlight = 0;
  #unfetchedBytes = 0;
  readonly #waitingForRoom: ((hasRoom: boolean) => void)[] = [];

  /** @param request Asks the node for one slice. Resolves with null if the node no longer has it. */
  constructor(request: (handle: number, number: number) => Promise<string | null>) {
    this.#request = request;
  }

  get isFull(): boolean {
    return this.#unfetchedBytes > maxUnfetchedBytes;
  }

  /** Resolves with true when another query may be sent, or with false after `abandon`. */
  room(): Promise<boolean> {
    return new Promise((resolve) => this.#waitingForRoom.push(resolve));
  }

  /** Resolves with the whole result, or with null if it is lost or the signal has aborted. */
  fetch(held: HeldResult, signal: AbortSignal | undefined): Promise<string | null> {
    return new Promise((resolve) => {
      const count = Math.ceil(held.size / sliceBytes);
      const fetch = { ...held, slices: [], count, signal, requested: 0, arrived: 0, resolve };
      this.#queue.push(fetch);
      this.#unsettled.add(fetch);
      this.#unfetchedBytes += held.size;
      this.#requestMore();
    });
  }

  /** Gives up all results and waiting queries, because the node may never reply. */
  abandon(): void {
    for (const resolve of this.#waitingForRoom.splice(0)) resolve(false);
    for (const fetch of this.#unsettled) this.#settle(fetch, null);
  }

  #requestMore(): void {
    for (let fetch; this.#bytesInFlight < maxBytesInFlight && (fetch = this.#queue[0]) !== undefined;) {
      if (fetch.signal?.aborted === true) this.#settle(fetch, null);
      // Skip to the last slice of a result that nobody wants, because that request makes the node drop it.
      const number = fetch.resolve === null ? fetch.count - 1 : fetch.requested;
      fetch.requested = number + 1;
      if (fetch.requested === fetch.count) this.#queue.shift();
      void this.#fetchSlice(fetch, number);
    }
  }

  async #fetchSlice(fetch: Fetch, number: number): Promise<void> {
    const bytes = Math.min(sliceBytes, fetch.size - number * sliceBytes);
    this.#bytesInFlight += bytes;
    const slice = await this.#request(fetch.handle, number);
    this.#bytesInFlight -= bytes;
    fetch.arrived += 1;
    if (slice === null) this.#settle(fetch, null);
    else if (fetch.resolve !== null) {
      fetch.slices[number] = slice;
      if (fetch.arrived === fetch.count) this.#settle(fetch, fetch.slices.join(''));
    }
    this.#requestMore();
  }

  #settle(fetch: Fetch, text: string | null): void {
    if (!this.#unsettled.delete(fetch)) return;
    fetch.resolve?.(text);
    fetch.resolve = null;
    this.#unfetchedBytes -= fetch.size;
    if (!this.isFull) for (const resolve of this.#waitingForRoom.splice(0)) resolve(true);
  }
}
