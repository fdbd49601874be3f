/** The supervisor thread's end of the port that carries events and warnings to a replica's main thread. */
import type { MessagePort } from 'node:worker_threads';
import { sharedNowMs } from '../base/time/clock.js';
import type { SupervisorEvent, SupervisorObservation } from '../runtime/supervision/events.js';
import type { FromReplica } from './supervisor-messages.js';

export class EventPort {
  readonly #port: MessagePort;
  #lastEventId = 0;

  constructor(port: MessagePort) {
    this.#port = port;
  }

  /** Numbers and timestamps an event of the supervisor, and sends it. Returns the event's id. */
  emit(
    observation: SupervisorObservation,
    about: Partial<Pick<SupervisorEvent, 'cause' | 'node' | 'incarnation' | 'atMs'>> = {},
  ): number {
    this.#lastEventId += 1;
    const id = this.#lastEventId;
    const stamp = { id, cause: null, node: null, incarnation: 0, atMs: sharedNowMs(), ...about };
    this.post({ type: 'event', event: { ...observation, ...stamp } });
    return id;
  }

  /** Has the service's process emit a warning. */
  warn(message: string): void {
    this.post({ type: 'warning', message });
  }

  post(message: FromReplica, ports: MessagePort[] = []): void {
    this.#port.postMessage(message, ports);
  }
}
