/**
 * Sends proposals and reads to one incarnation of a node. There can be thousands a second, so requests and
 * replies are batched on a dedicated port.
 */
import type { MessagePort } from 'node:worker_threads';
import {
  replyWidth,
  sliceBytes,
  type Deferred,
  type Halted,
  type HeldResult,
  type Replies,
  type Stuck,
  type Requests as Batch,
} from '../actor/node-requests.js';
import { Outbox } from '../actor/outbox.js';
import { pushPayload } from '../../base/flat-entries.js';
import { maxLaneBytes } from '../../base/limits.js';
import type { MachineResult } from '../machine/state-machine.js';
import type { LogIndex, Term } from '../../raft/brands.js';
import type { ProposalOutcome, ReadOutcome } from '../../raft/effects.js';
import { bytesOf, type Proposal } from '../../raft/log.js';
import { drain } from '../supervision/drain.js';
import type { KeepAlive } from './keep-alive.js';
import { onAbort } from '../../base/pending-calls.js';
import { callerPlatform, type Platform } from '../../base/platform.js';

/**
 * A node's reply: either the log index, the term (0 for a read) and the state machine's result, or a refusal.
 */
export type NodeReply =
  | {
      readonly type: 'done';
      readonly index: LogIndex;
      readonly term: Term;
      readonly result: MachineResult | HeldResult;
    }
  | Exclude<ProposalOutcome | ReadOutcome, { type: 'committed' | 'readable' }>
  | { readonly type: 'mailboxFull' }
  | Deferred
  | Stuck
  | Halted;

/** Only a leader can serve a proposal or a linearizable read. Any node can serve a query at a given index. */
type Kind = 'proposal' | 'read' | 'query';

interface Waiting {
  readonly bytes: number;
  readonly kind: Kind;
  /** Null once the request is no longer pending. */
  settle: ((reply: NodeReply) => void) | null;
}

export function isHeld(result: MachineResult | HeldResult): result is HeldResult {
  return typeof result === 'object' && result !== null && 'handle' in result;
}

export class Requests {
  readonly #port: MessagePort;
  readonly #keepAlive: KeepAlive;
  readonly #platform: Platform;
  #waiting = new Map<number, Waiting>();
  readonly #outboxes: Readonly<Record<Batch['type'], Outbox>>;
  #lastId = 0;
  #bytes = 0;
  #release: () => void = () => {};

  constructor(port: MessagePort, keepAlive: KeepAlive, platform: Platform = callerPlatform) {
    this.#platform = platform;
    this.#port = port;
    this.#keepAlive = keepAlive;
    const outbox = (type: Batch['type']): Outbox =>
      new Outbox(platform, (rows) => port.postMessage({ type, rows } satisfies Batch));
    this.#outboxes = {
      propose: outbox('propose'),
      proposeInTerm: outbox('proposeInTerm'),
      readIndex: outbox('readIndex'),
      query: outbox('query'),
      slice: outbox('slice'),
    };
    port.on('message', (replies: Replies) => this.#settle(replies));
  }

  /**
   * Sends a proposal. Refuses it locally if it would overflow the node's mailbox, because the node could
   * refuse it only after receiving all the data.
   * @param term The only term in which the node may append it.
   */
  propose(proposal: Proposal, signal: AbortSignal | undefined, term?: Term): Promise<NodeReply> {
    const bytes = bytesOf({ payload: proposal });
    // Refuse in the next event loop iteration, or a caller that retries at once would keep the replies out.
    if (this.#bytes + bytes > maxLaneBytes)
      return new Promise((resolve) => this.#platform.soon(() => resolve({ type: 'mailboxFull' })));
    const reply = this.#wait(bytes, 'proposal', signal);
    const { rows } = this.#outboxes[term === undefined ? 'propose' : 'proposeInTerm'];
    rows.push(this.#lastId);
    pushPayload(rows, proposal);
    if (term !== undefined) rows.push(term);
    return reply;
  }

  /** Asks the leader for the read index: the log index that must be applied for a linearizable read. */
  readIndex(signal: AbortSignal | undefined): Promise<NodeReply> {
    const reply = this.#wait(0, 'read', signal);
    this.#outboxes.readIndex.rows.push(this.#lastId);
    return reply;
  }

  /**
   * Sends a query.
   *
   * @param index The log index that must be applied first. With null, the node must be the leader and
   * determines the read index itself.
   */
  query(json: string, index: LogIndex | null, signal: AbortSignal | undefined): Promise<NodeReply> {
    const reply = this.#wait(json.length, index === null ? 'read' : 'query', signal);
    this.#outboxes.query.rows.push(this.#lastId, json, index);
    return reply;
  }

  /** Asks for a slice of a large result. Resolves with null if the node no longer has it, or has exited. */
  async slice(handle: number, number: number, isForLeader: boolean): Promise<string | null> {
    const waiting = this.#wait(0, isForLeader ? 'read' : 'query', undefined);
    this.#outboxes.slice.rows.push(this.#lastId, handle, number);
    const reply = await waiting;
    return reply.type === 'done' && typeof reply.result === 'string' ? reply.result : null;
  }

  /** Makes the node drop a large result, by asking for a slice past its end. Nobody waits for the reply. */
  release({ handle, size }: HeldResult): void {
    this.#outboxes.slice.rows.push(0, handle, Math.floor(size / sliceBytes) + 1);
  }

  /** Settles pending requests with `outcomeUnknown`: all, those that only a leader can serve, or the proposals. */
  abandon(which: 'all' | 'forLeader' | 'proposals'): void {
    // The node's last replies may still be waiting in the port.
    drain(this.#port, (replies: Replies) => this.#settle(replies), this.#platform);
    for (const [id, { kind }] of this.#waiting)
      if (which === 'all' || kind === 'proposal' || (which === 'forLeader' && kind === 'read'))
        this.#take(id)?.({ type: 'outcomeUnknown' });
  }

  #wait(bytes: number, kind: Kind, signal: AbortSignal | undefined): Promise<NodeReply> {
    this.#lastId += 1;
    const id = this.#lastId;
    if (this.#waiting.size === 0) this.#release = this.#keepAlive.acquire();
    this.#bytes += bytes;
    return new Promise((resolve, reject) => {
      if (signal === undefined) {
        this.#waiting.set(id, { bytes, kind, settle: resolve });
        return;
      }
      const abort = (): void => {
        this.#take(id);
        reject(signal.reason);
      };
      const removeListener = onAbort(signal, abort);
      const settle = (reply: NodeReply): void => {
        removeListener();
        resolve(reply);
      };
      this.#waiting.set(id, { bytes, kind, settle });
    });
  }

  /** Removes a pending request, and returns the function that settles it. */
  #take(id: number): Waiting['settle'] {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return null;
    const { settle } = waiting;
    // Under sustained load the map is never replaced, and its discarded tables would keep the whole call alive.
    waiting.settle = null;
    this.#waiting.delete(id);
    this.#bytes -= waiting.bytes;
    if (this.#waiting.size > 0) return settle;
    this.#release();
    // Replace the map when it is empty. A long-lived map leaves its garbage in V8's old generation, which is
    // expensive to collect.
    this.#waiting = new Map();
    return settle;
  }

  #settle(replies: Replies): void {
    for (let at = 0; at < replies.length; at += replyWidth) {
      const index = replies[at + 1];
      const term = replies[at + 2] as Term;
      const result = replies[at + 3] as MachineResult | HeldResult;
      const settle = this.#take(replies[at] as number);
      // The call was cancelled.
      if (settle === null && isHeld(result)) this.release(result);
      settle?.(
        typeof index === 'number'
          ? { type: 'done', index: index as LogIndex, term, result }
          : (index as NodeReply),
      );
    }
  }
}
