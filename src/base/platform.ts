/**
 * The seam between the runtime and the machine. The client, the supervisor, the router and the actors get their clock,
 * timers, channels and threads only from a {@link Platform}, so the same code runs on real threads and in virtual time.
 */
import { availableParallelism } from 'node:os';
import {
  MessageChannel,
  receiveMessageOnPort,
  Worker,
  type MessagePort,
  type WorkerOptions,
} from 'node:worker_threads';
import { callerEventLoop, nodeEventLoop } from './time/clock.js';
import type { Cancel, EventLoop } from './time/event-loop.js';
import { runningTimeout } from './time/ticker.js';
import { osThreadId } from './process/os-thread.js';
import { packageFiles } from './package-files.js';

/** The entry points of a cluster's threads. A `cachedNode` shares compiled code with the other nodes. */
export type ThreadEntry = 'supervisor' | 'node' | 'cachedNode' | 'stateMachine';

/** The part of a `Worker` that the runtime uses. */
export interface Thread {
  on(event: 'error', listener: (error: Error) => void): unknown;
  once(event: 'exit', listener: (exitCode: number) => void): unknown;
  terminate(): Promise<unknown>;
  /** Only on a reusable thread (`process/thread-reuse.ts`): makes it exit when its current run ends. */
  retire?(): void;
  ref(): void;
  unref(): void;
}

/** What the code on one thread may ask of the machine. */
export interface Platform extends EventLoop {
  /** Like `after`, but a stall of the process, which also stops the awaited thread, does not count. */
  afterRunning(delayMs: number, run: () => void): Cancel;
  /** Reads the wall clock, in ms since 1970. */
  wallClockMs(): number;
  /** Returns the operating system's id of this thread, or null if it has none. */
  osThreadId(): number | null;
  cpus(): number;
  /** A `'script'` channel carries events or control calls. In virtual time it has no delay. */
  createChannel(purpose?: 'script'): MessageChannel;
  /** Takes the next message of a port without waiting for the event loop, like `receiveMessageOnPort`. */
  receive(port: MessagePort): { readonly message: unknown } | undefined;
  /** Starts a thread, which ends when this one does. A URL names an entry point that exists only on real threads. */
  startThread(entry: ThreadEntry | URL, options: WorkerOptions): Thread;
}

const machine: Omit<Platform, keyof EventLoop> & ThisType<Platform> = {
  afterRunning(delayMs, run) {
    return runningTimeout(delayMs, run, this);
  },
  wallClockMs: () => Date.now(),
  osThreadId,
  cpus: () => availableParallelism(),
  createChannel: () => new MessageChannel(),
  receive: receiveMessageOnPort,
  startThread(entry, options) {
    switch (entry) {
      case 'supervisor':
        return new Worker(packageFiles.supervisor(), options);
      case 'node':
        return new Worker(packageFiles.raftNode(), options);
      case 'cachedNode':
        return new Worker(packageFiles.cachedNode(), options);
      case 'stateMachine':
        return new Worker(packageFiles.stateMachine(), options);
      default:
        return new Worker(entry, options);
    }
  },
};

/** The platform of a real thread that runs only our code. */
export const workerPlatform: Platform = { ...nodeEventLoop, ...machine };

/** The platform of the caller's real thread. It ignores fake timers, and `after` does not keep the process alive. */
export const callerPlatform: Platform = { ...callerEventLoop, ...machine };
