/**
 * Divides the room in a leader's mailbox among its clients: the local service and the service of each peer. A client
 * that sends more than its share waits behind its own requests, and delays no other client's.
 */
import { maxLaneBytes, maxWaitingCalls } from '../base/limits.js';
import { requestWidths, type Requests } from '../runtime/actor/node-requests.js';

/** The requests of one client that have no reply yet. */
interface Account {
  /** The number and size of the requests that the node has. */
  readonly sent: Load;
  /** The number and size of the requests in `batches`. */
  readonly waiting: Load;
  readonly batches: Requests[];
  /** The position in the rows of the first batch up to which it has been sent. */
  at: number;
}

interface Load {
  count: number;
  bytes: number;
}

export class FairQueue<Client> {
  readonly #capacity: number;
  readonly #send: (client: Client, requests: Requests) => void;
  /** Only clients with pending requests have an account. */
  readonly #accounts = new Map<Client, Account>();
  /** The requests of all clients that the node has. */
  readonly #sent: Load = { count: 0, bytes: 0 };

  /**
   * @param capacity The most requests that the node may have at a time.
   * @param send Passes requests to the node. `finish` must be called for each of them.
   */
  constructor(capacity: number, send: (client: Client, requests: Requests) => void) {
    this.#capacity = capacity;
    this.#send = send;
  }

  /** Sends or queues a batch. Returns false, and keeps none of it, if the client's queue is full. */
  offer(client: Client, requests: Requests): boolean {
    const { type, rows } = requests;
    if (rows.length === 0) return true;
    let account = this.#accounts.get(client);
    if (account === undefined) {
      account = { sent: { count: 0, bytes: 0 }, waiting: { count: 0, bytes: 0 }, batches: [], at: 0 };
      this.#accounts.set(client, account);
    }
    const { waiting } = account;
    // A client limits itself, unless its calls time out.
    if (waiting.count >= maxWaitingCalls.reads || waiting.bytes >= maxLaneBytes) return false;
    account.batches.push(requests);
    for (let at = 0; at < rows.length; at += requestWidths[type]) add(waiting, 1, bytesAt(requests, at));
    this.#sendShare(client, account);
    return true;
  }

  /** Records the reply to a request of this size. Call `sendWaiting` after a batch of replies. */
  finish(client: Client, bytes: number): void {
    const account = this.#accounts.get(client);
    if (account === undefined) return;
    add(this.#sent, -1, -bytes);
    add(account.sent, -1, -bytes);
    if (account.sent.count + account.waiting.count === 0) this.#accounts.delete(client);
  }

  /** Sends the waiting requests for which there is room. */
  sendWaiting(): void {
    for (const [client, account] of this.#accounts) this.#sendShare(client, account);
  }

  /** Discards the waiting requests of a client. Those that the node has take up room until `finish`. */
  forget(client: Client): void {
    const account = this.#accounts.get(client);
    if (account?.sent.count === 0) this.#accounts.delete(client);
    else if (account !== undefined)
      this.#accounts.set(client, { sent: account.sent, waiting: { count: 0, bytes: 0 }, batches: [], at: 0 });
  }

  #sendShare(client: Client, account: Account): void {
    const { sent, waiting, batches } = account;
    // One share stays free for a client that has nothing pending, and for the followers' replies.
    const shares = this.#accounts.size + 1;
    const fits = ({ count, bytes }: Load, times: number): boolean =>
      count * times < this.#capacity && bytes * times < maxLaneBytes;
    const hasRoom = (): boolean => fits(this.#sent, 1) && fits(sent, shares);
    for (let batch = batches[0]; batch !== undefined && hasRoom(); batch = batches[0]) {
      const { type, rows } = batch;
      const from = account.at;
      for (; account.at < rows.length && hasRoom(); account.at += requestWidths[type]) {
        const bytes = bytesAt(batch, account.at);
        add(waiting, -1, -bytes);
        add(sent, 1, bytes);
        add(this.#sent, 1, bytes);
      }
      this.#send(client, { ...batch, rows: rows.slice(from, account.at) });
      if (account.at < rows.length) return;
      batches.shift();
      account.at = 0;
    }
  }
}

/** Returns the size of the value or query in the row that begins at `at`. */
export function bytesAt({ rows }: Requests, at: number): number {
  const json = rows[at + 1];
  return typeof json === 'string' ? json.length : 0;
}

function add(load: Load, count: number, bytes: number): void {
  load.count += count;
  load.bytes += bytes;
}
