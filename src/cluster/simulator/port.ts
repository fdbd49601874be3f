/** A `MessagePort` in virtual time, with the behavior that the runtime and comlink rely on. */
import { EventEmitter } from 'node:events';

/** The virtual thread that holds a port. */
export interface PortHolder {
  /** The open ports, which close when the thread ends. */
  readonly ports: Set<VirtualPort>;
  /** Runs a task after the time that a message needs to wake the thread. */
  wake(run: () => void): void;
  /** Runs a task without any delay. */
  next(run: () => void): void;
  /** Runs a task before the clock moves at all. */
  instantly(run: () => void): void;
  /** Whether the supervisor is carrying out a call of the script, whose messages then arrive instantly. */
  isServingScript(): boolean;
  /** Returns true if the thread will send a message of an instant channel later. Only the script's thread does so. */
  defer?: (send: () => void) => boolean;
}

type EventListener = (event: { data: unknown; origin: string; stopImmediatePropagation(): void }) => void;

/**
 * As with a real port, `receive` sees a message at once, and only the `message` event takes time. On an instant channel it
 * takes none and draws no random delay, so that the traffic there cannot change a run.
 */
export class VirtualPort extends EventEmitter {
  #holder: PortHolder | null = null;
  /** Null once either end is closed. */
  #peer: VirtualPort | null = null;
  #inbox: unknown[] = [];
  #isScheduled = false;
  #isClosed = false;
  #isInstant = false;

  static pair(
    holder: PortHolder,
    isInstant: boolean,
  ): { readonly port1: VirtualPort; readonly port2: VirtualPort } {
    const port1 = new VirtualPort();
    const port2 = new VirtualPort();
    [port1.#peer, port2.#peer] = [port2, port1];
    [port1.#isInstant, port2.#isInstant] = [isInstant, isInstant];
    transfer([port1, port2], holder);
    return { port1, port2 };
  }

  moveTo(holder: PortHolder | null): void {
    this.#holder?.ports.delete(this);
    this.#holder = holder;
    holder?.ports.add(this);
  }

  postMessage(message: unknown, transferList: readonly unknown[] = []): void {
    const peer = this.#peer;
    transfer(transferList, peer === null ? null : peer.#holder);
    if (peer === null) return;
    const copy = copyOf(message);
    if (this.#isInstant && this.#holder?.defer?.(() => peer.#inbox.push(copy) && peer.#schedule('wake')))
      return;
    peer.#inbox.push(copy);
    if (!this.#isInstant && this.#holder?.isServingScript()) peer.#holder?.instantly(peer.#dispatchAll);
    else peer.#schedule('wake');
  }

  receive(): { readonly message: unknown } | undefined {
    if (this.#inbox.length === 0) return undefined;
    const message = this.#inbox.shift();
    this.#schedule('wake');
    return { message };
  }

  override on(event: string, listener: (value: never) => void): this {
    super.on(event, listener as (value: unknown) => void);
    this.#schedule('wake');
    return this;
  }

  /** comlink listens in this form. */
  addEventListener(event: 'message', listener: EventListener): void {
    this.on(event, (data: unknown) => listener({ data, origin: '', stopImmediatePropagation: () => {} }));
  }

  /** Drops the messages that wait at this end. The other end still gets its messages, and then closes. */
  close(): void {
    const peer = this.#peer;
    this.#inbox = [];
    this.#peer = null;
    this.#schedule('wake');
    if (peer === null) return;
    peer.#peer = null;
    peer.#schedule('wake');
  }

  /** Closes the port of a thread that has ended. comlink may hold on to it, so it must keep nothing else alive. */
  discard(): void {
    this.moveTo(null);
    this.close();
    this.removeAllListeners();
  }

  hasRef(): boolean {
    return !this.#isClosed;
  }

  ref(): void {}

  unref(): void {}

  get #hasEvent(): boolean {
    if (this.#inbox.length > 0) return this.listenerCount('message') > 0;
    return this.#peer === null && !this.#isClosed;
  }

  #schedule(when: 'wake' | 'next'): void {
    if (this.#isScheduled || !this.#hasEvent) return;
    if (this.#isInstant) return this.#holder?.instantly(this.#dispatchAll);
    this.#isScheduled = true;
    this.#holder?.[when](this.#dispatch);
  }

  readonly #dispatch = (): void => {
    this.#isScheduled = false;
    if (this.#hasEvent) this.#emitNext();
    this.#schedule('next');
  };

  readonly #dispatchAll = (): void => {
    while (this.#hasEvent) this.#emitNext();
  };

  #emitNext(): void {
    if (this.#inbox.length > 0) {
      this.emit('message', this.#inbox.shift());
    } else {
      this.#isClosed = true;
      this.emit('close');
      this.discard();
    }
  }
}

/** Moves the ports of a transfer list to a thread, or closes them if there is none. */
export function transfer(transferList: readonly unknown[], holder: PortHolder | null): void {
  for (const item of transferList)
    if (item instanceof VirtualPort) {
      if (holder === null) item.discard();
      else item.moveTo(holder);
    }
}

/**
 * Copies a message as a structured clone does, so that no two threads share a mutable object. Plain data is copied here,
 * because `structuredClone` takes several times as long and does not know virtual ports.
 */
export function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null)
    return typeof value === 'function' ? structuredClone(value) : value;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  const prototype: unknown = Object.getPrototypeOf(value);
  // Under Jest, the client's objects have the `Object.prototype` of another context.
  if (prototype === Object.prototype || (prototype !== null && Object.getPrototypeOf(prototype) === null)) {
    const copy = { ...value };
    for (const key in copy) copy[key] = copyOf(copy[key]);
    return copy;
  }
  return value instanceof VirtualPort || value instanceof SharedArrayBuffer ? value : structuredClone(value);
}
