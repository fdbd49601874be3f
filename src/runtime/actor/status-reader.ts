/** Collects a node's status from the parts of its actor. */
import type { NodeClock } from '../../base/time/clock.js';
import type { RaftState } from '../../raft/state.js';
import type { Applier } from './apply/applier.js';
import type { OutcomeComparison } from './apply/outcome-comparison.js';
import type { Drops } from './drops.js';
import type { LoadInjector } from './load-injector.js';
import type { MailboxLoop } from './mailbox-loop.js';
import type { Mailbox } from './mailbox.js';
import type { NodeStatus } from './node-status.js';
import type { Opened } from './open-node.js';
import type { HeartbeatGaps } from './stalls/heartbeat-gaps.js';
import { lastTurnOf, statusAt, type LastTurn } from './status.js';

interface Parts extends Pick<Opened, 'machine'> {
  readonly state: RaftState;
  readonly clock: NodeClock;
  readonly applier: Applier;
  readonly comparison: OutcomeComparison | null;
  readonly mailbox: Mailbox;
  readonly mailboxLoop: MailboxLoop;
  readonly drops: Drops;
  readonly injector: LoadInjector;
  readonly gaps: HeartbeatGaps;
}

export class StatusReader {
  lastTurn: LastTurn;
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.lastTurn = lastTurnOf(parts.state);
  }

  recordTurn(): void {
    this.lastTurn = lastTurnOf(this.#parts.state);
  }

  /** Returns the status, and begins a new period for the maxima in its `strain`. */
  read(): NodeStatus {
    const { state, clock, machine, applier, comparison, mailbox, mailboxLoop, drops, injector, gaps } =
      this.#parts;
    const { lostMs, ...time } = clock.peek();
    const { progress } = machine;
    const differences = comparison?.differences ?? [];
    const waitsFor = applier.waitsFor ?? applier.stuck;
    return statusAt(state, time, this.lastTurn, {
      appliedIndex: applier.appliedIndex,
      applyLagMs: applier.lagMs(time),
      isBehind: state.unapplied > 0,
      ...(progress === undefined ? {} : { machineProgress: progress }),
      ...(waitsFor === null ? {} : { waitsFor }),
      ...(differences.length === 0 ? {} : { differences }),
      mailbox: { ...mailbox.counts, rejected: drops.rejected },
      lostMs,
      strain: {
        maxWaiting: mailbox.takeMaxWaiting(),
        maxAgeMs: mailboxLoop.takeMaxAgeMs(time.nowMs),
        ...injector.takeStrain(),
        ...gaps.take(),
      },
    });
  }
}
