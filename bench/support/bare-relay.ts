/**
 * The relay for the baseline threads. Like the supervisor, it forwards messages between nodes, but it does
 * nothing else.
 */
import type { MessagePort } from 'node:worker_threads';

/** Messages sent in one `postMessage` call. Each names its recipient. */
export interface Batch<Message extends { readonly to: string }> {
  readonly messages: readonly Message[];
  readonly sentMs: number;
}

export interface RelayData {
  /** The port of each node, by node ID. */
  readonly ports: ReadonlyMap<string, MessagePort>;
}

/** Forwards each message separately. Messages to unknown recipients are dropped. */
export function relay({ ports }: RelayData): void {
  for (const port of ports.values()) {
    port.on('message', ({ messages, sentMs }: Batch<{ readonly to: string }>) => {
      for (const message of messages) ports.get(message.to)?.postMessage({ messages: [message], sentMs });
    });
  }
}
