/**
 * Paces frames on a slow link. TCP alone fills the bottleneck queue until packets drop, and heartbeats share
 * that queue even though they use another connection. So frames are sent in fragments, each followed by a
 * WebSocket ping, and only a window of bytes may be unacknowledged. The window grows while pongs return
 * promptly, and shrinks when they are delayed.
 */
import type { WebSocket } from 'ws';
import { sharedNowMs } from '../../base/time/clock.js';

/** The window shrinks when a round trip exceeds the shortest one by more than this. */
const maxQueuedMs = 40;
const minWindowBytes = 8 * 1024;
/** A link that sustains this window needs no pacing. */
const maxWindowBytes = 2 ** 20;
/**
 * The fraction by which the window changes per round trip. It is also the size of a fragment relative to the
 * window.
 */
const share = 1 / 4;
/** The receiver limits the number of fragments per frame. */
const maxFragments = 4096;
/**
 * The packet overhead of a fragment, its ping and their acknowledgements. It is counted because many small
 * frames also fill a queue.
 */
const headerBytes = 400;

/** All frames of a connection must go through its pacer, from construction until `isLinkFast` is true. */
export class Pacer {
  readonly #socket: WebSocket;
  readonly #waiting: { readonly data: Buffer; sentBytes: number }[] = [];
  #waitingBytes = 0;
  readonly #unconfirmed: { readonly bytes: number; readonly sentMs: number }[] = [];
  #unconfirmedBytes = 0;
  #windowBytes = minWindowBytes;
  #shortestMs = Number.POSITIVE_INFINITY;

  constructor(socket: WebSocket) {
    this.#socket = socket;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Whether pacing can stop: the window is at its maximum, and all fragments are acknowledged. */
  get isLinkFast(): boolean {
    return this.#windowBytes === maxWindowBytes && this.#unconfirmed.length === 0;
  }

  send(text: string): void {
    const data = Buffer.from(text);
    this.#waiting.push({ data, sentBytes: 0 });
    this.#waitingBytes += data.length;
    this.#fillWindow();
  }

  /** Handles a pong, which acknowledges the oldest fragment. */
  confirm(): void {
    const fragment = this.#unconfirmed.shift();
    if (fragment === undefined) return;
    this.#unconfirmedBytes -= fragment.bytes;
    const tookMs = sharedNowMs() - fragment.sentMs;
    this.#shortestMs = Math.min(this.#shortestMs, tookMs);
    const stepBytes = share * fragment.bytes;
    if (tookMs > this.#shortestMs + maxQueuedMs)
      this.#windowBytes = Math.max(minWindowBytes, this.#windowBytes - stepBytes);
    // Grow only while data is waiting, because a window that is not full says nothing about a larger one.
    else if (this.#waitingBytes > 0)
      this.#windowBytes = Math.min(maxWindowBytes, this.#windowBytes + stepBytes);
    this.#fillWindow();
  }

  #fillWindow(): void {
    while (this.#unconfirmedBytes < this.#windowBytes) {
      const [text] = this.#waiting;
      if (text === undefined) return;
      const maxBytes = Math.ceil(Math.max(share * this.#windowBytes, text.data.length / maxFragments));
      const fragment = text.data.subarray(text.sentBytes, text.sentBytes + maxBytes);
      text.sentBytes += fragment.length;
      const isLast = text.sentBytes === text.data.length;
      if (isLast) this.#waiting.shift();
      this.#waitingBytes -= fragment.length;
      this.#unconfirmedBytes += fragment.length + headerBytes;
      this.#unconfirmed.push({ bytes: fragment.length + headerBytes, sentMs: sharedNowMs() });
      this.#socket.send(fragment, { binary: false, fin: isLast });
      this.#socket.ping();
    }
  }
}
