/**
 * Carries what a state machine prints to the thread that started its cluster or replica. Node.js would pass it
 * through every thread in between, one acknowledged chunk at a time, and lose the rest when one of them ends.
 */
import { BroadcastChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { randomId } from '../../base/real-random.js';

/** One write of a state machine to its standard output or standard error. */
export interface Printed {
  readonly type: 'printed';
  readonly stream: 'stdout' | 'stderr';
  readonly bytes: Uint8Array;
}

/** The environment variable that names the channel. */
const variable = 'ELECTORATE_OUTPUT';

/** The open relays of this thread. They share one `exit` listener, because Node.js warns about eleven. */
const relays = new Set<OutputRelay>();

/** Receives the output of the state machines in this process. It does not keep the process alive. */
export class OutputRelay {
  /** The variables that the threads below this one need in their environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly #channel: BroadcastChannel;
  readonly #onPrinted: (printed: Printed) => void;

  /** @param onPrinted Replaces the default, which writes to this thread's `stdout` or `stderr`. */
  constructor(onPrinted: (printed: Printed) => void = print) {
    const name = randomId();
    this.env = { [variable]: name };
    this.#onPrinted = onPrinted;
    this.#channel = new BroadcastChannel(name);
    this.#channel.addEventListener('message', (event) => onPrinted(event.data as Printed));
    this.#channel.unref();
    if (relays.size === 0) process.on('exit', closeAll);
    relays.add(this);
  }

  /** Delivers what is still waiting, and stops. */
  close(): void {
    if (!relays.delete(this)) return;
    if (relays.size === 0) process.off('exit', closeAll);
    // Node.js accepts a BroadcastChannel here, although its types do not.
    const port = this.#channel as unknown as MessagePort;
    for (let next; (next = receiveMessageOnPort(port)) !== undefined;)
      this.#onPrinted(next.message as Printed);
    this.#channel.close();
  }
}

/** Returns a channel that takes {@link Printed} messages to the relay above this thread, if there is one. */
export function connectToRelay(): BroadcastChannel | null {
  const name = process.env[variable];
  if (name === undefined) return null;
  const channel = new BroadcastChannel(name);
  channel.unref();
  return channel;
}

/** Sends this thread's `stdout` and `stderr` to the relay, if there is one. */
export function redirectOutput(): void {
  const channel = connectToRelay();
  if (channel === null) return;
  delete process.env[variable];
  for (const stream of ['stdout', 'stderr'] as const)
    // oxlint-disable-next-line no-underscore-dangle -- Node.js names this method of a Writable.
    process[stream]._writev = (chunks, done) => {
      for (const { chunk, encoding } of chunks) {
        // Copy the bytes, because cloning a Buffer would clone the whole pool behind it.
        const bytes = new Uint8Array(Buffer.from(chunk, encoding));
        channel.postMessage({ type: 'printed', stream, bytes } satisfies Printed);
      }
      done();
    };
}

/** Writes the output of a state machine to this thread's `stdout` or `stderr`. */
export function print({ stream, bytes }: Printed): void {
  process[stream].write(Buffer.from(bytes), (error) => {
    // Like `console.log`, ignore a reader that has gone: the `error` event would end the process.
    if (error && process[stream].listenerCount('error') === 0) process[stream].once('error', () => {});
  });
}

function closeAll(): void {
  for (const relay of relays) relay.close();
}
