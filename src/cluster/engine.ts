/** What runs a cluster: real threads, or the simulation in `simulator/`. */
import type { Cancel } from '../base/time/event-loop.js';
import { callerPlatform, type Platform } from '../base/platform.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import type { Audit } from './simulator/audit/audit.js';
import type { NodeId } from '../raft/brands.js';

export interface Engine {
  /** The platform of the caller's thread. */
  readonly platform: Platform;
  /** The time limit of a call that has no `timeoutMs`, on the platform's clock. */
  readonly timeoutMs: number;
  /** The end of each diagnosis, and of each warning about a node. It is empty, or starts with a line break. */
  readonly origin: string;
  /** Present with the option `audit`. */
  readonly audit?: Audit | undefined;
  /**
   * Settles as `call` does, and keeps the cluster's clock running until then.
   *
   * @param request The same text for calls that ask the same, by which the simulation recognizes polling.
   */
  during<T>(call: Promise<T>, request?: string): Promise<T>;
  /** Precedes each rejection of a simulated call, so that a loop of retries lets virtual time advance. */
  readonly retryPause?: () => Promise<void>;
  /** Stops a virtual clock during `work`, which takes real time and must not wait for the cluster. */
  freeze<T>(work: () => Promise<T>): Promise<T>;
  /** Reads the status of a simulated node without a message. Returns null if the node is down or blocked. */
  statusOf?(id: NodeId): NodeStatus | null;
  /**
   * Runs a virtual clock at `speed` times real time, whether or not a call is pending, until the returned function is
   * called once.
   */
  pace?(speed: number): Cancel;
}

export const threadsEngine: Engine = {
  platform: callerPlatform,
  timeoutMs: Infinity,
  origin: '',
  during: (call) => call,
  freeze: (work) => work(),
};
