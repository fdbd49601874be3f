/** Writes to a cluster as a script does, with `cluster.propose`, which follows the leader. */
import { ElectorateError } from '../../base/errors.js';
import type { NodeHandle } from '../../cluster/node-handle.js';
import type { Acknowledged } from './clients.js';
import { within } from '../watch/waiting.js';
import { Commands } from './commands.js';
import { writeDeadlineMs, type Write } from './scheduled-client.js';

type Proposer = Pick<NodeHandle, 'propose'>;

/** Supplies the `write` of a `ScheduledClient`, and keeps the few writes that can end the outage of an election. */
export class ClusterWriter {
  readonly #cluster: Proposer;
  readonly #commands: Commands;
  readonly #nowMs: () => number;
  readonly #firstWrites: Acknowledged[] = [];
  /** The latest term, the time of its first acknowledgement, and when the latest of its kept writes was sent. */
  #latest = { term: 0, firstAckedMs: 0, lastSentMs: 0 };

  constructor(cluster: Proposer, nowMs: () => number, commands: Commands) {
    this.#cluster = cluster;
    this.#commands = commands;
    this.#nowMs = nowMs;
  }

  /**
   * The first acknowledged writes of each term, up to one that was sent after the term's first acknowledgement. The
   * previous leader was lost before that, so they include the first write that was sent after the loss.
   */
  get firstWrites(): readonly Acknowledged[] {
    return this.#firstWrites;
  }

  /**
   * Writes once before the measurement. The first proposal opens a session, and so takes two commits instead of one.
   * @throws The signal's reason.
   */
  async openSession(signal: AbortSignal): Promise<void> {
    try {
      await within(writeDeadlineMs, signal, this.write);
    } catch (error) {
      signal.throwIfAborted();
      // A cluster that takes no writes is a result, which the measurement will show.
      if (!(error instanceof ElectorateError)) throw error;
    }
  }

  readonly write: Write = async (signal) => {
    const sentMs = this.#nowMs();
    const term = await this.#commands.commit((command) => this.#cluster.propose(command, { signal }));
    const ackedMs = this.#nowMs();
    if (term > this.#latest.term) this.#latest = { term, firstAckedMs: ackedMs, lastSentMs: -Infinity };
    const latest = this.#latest;
    if (term === latest.term) {
      if (sentMs <= latest.lastSentMs || latest.lastSentMs > latest.firstAckedMs) return;
      latest.lastSentMs = sentMs;
    }
    this.#firstWrites.push({ sentMs, ackedMs, term });
  };
}
