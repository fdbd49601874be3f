/**
 * Tracks the nodes that have failed by themselves, and decides when so many have that calls must not wait for a
 * leader. Injected faults never count, because the script that caused them can also end them.
 */
import { ElectorateError } from '../../base/errors.js';
import { quorumValue } from '../../raft/ballot.js';
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { listed } from '../../base/text/format.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { NodeStatus } from '../actor/node-status.js';
import type { SupervisorEvent } from '../supervision/events.js';
import type { NodeFailure } from '../supervision/node-health.js';

/** The error for calls that find no leader. If it `isFinal`, only an operator can bring a quorum back. */
interface Outage {
  readonly error: ElectorateError;
  readonly isFinal: boolean;
}

interface FailuresDeps {
  /** The node of a replica. Without it, the replica may never hear of a leader. */
  readonly localId: NodeId | null;
  readonly learners: readonly NodeId[];
  /** Returns the nodes that count as the members until a node has reported the membership. */
  started(): readonly NodeId[];
  peek(): Promise<ReadonlyMap<NodeId, NodeStatus>>;
  /** Receives the result of each check for a failed quorum. */
  onWeighed(outage: Outage | null): void;
}

/** The failures that one client knows of. */
export class Failures {
  /** Why calls do not wait for a leader, or null if they do. */
  outage: Outage | null = null;
  readonly #deps: FailuresDeps;
  readonly #failures = new Map<NodeId, NodeFailure>();
  /** The latest membership that a node has reported. */
  #members: Configuration | null = null;

  constructor(deps: FailuresDeps) {
    this.#deps = deps;
  }

  /** Returns the failure that this event gives its node, null if it ends one, and undefined if it changes nothing. */
  changeBy(event: NodeEvent | SupervisorEvent): NodeFailure | null | undefined {
    const failure = event.node === null ? undefined : this.#failures.get(event.node);
    switch (event.type) {
      case 'failed':
      case 'crashLooping': {
        const { source, code, reason, stack } = event;
        return { source, code, reason, stack, state: event.type === 'failed' ? 'failed' : 'looping' };
      }
      case 'storeFailed':
        return { source: 'store', code: 'storeFailed', reason: event.error, state: 'stopped' };
      case 'exited': {
        if (event.planned || failure?.state !== 'looping') return undefined;
        // The reason of a failure that may pass also says what the node is waiting for.
        if (failure.code !== 'nodeDown') return { ...failure, isRunning: false };
        const reason = `Node ${event.node} exited unexpectedly: ${event.reason}`;
        return { source: event.source, code: failure.code, reason, stack: event.stack, state: 'looping' };
      }
      case 'nodeStarted':
      case 'restarted':
      case 'stabilized':
        if (failure === undefined) return undefined;
        // Each round of a crash loop begins with a successful start.
        return failure.state === 'looping' && event.type !== 'stabilized'
          ? { ...failure, isRunning: true }
          : null;
      default:
        return undefined;
    }
  }

  /** Records the failure of a node, or with null its end. A replica learns those of its peers without an event. */
  set(id: NodeId, failure: NodeFailure | null): void {
    const wasLooping = this.#failures.get(id)?.state === 'looping';
    // The map keeps the order of the changes, so that an error can give the latest cause.
    this.#failures.delete(id);
    if (failure !== null) this.#failures.set(id, failure);
    // A node in a crash loop may be running again before the others have told the membership.
    if (failure === null || wasLooping) this.#weighFailures();
    if (failure !== null) void this.#weighNewFailure();
  }

  /** The latest membership that a node has reported, or else the one with which the nodes have started. */
  get members(): Configuration {
    const { started, learners } = this.#deps;
    return (
      this.#members ?? { voters: started().filter((id) => !learners.includes(id)), oldVoters: null, learners }
    );
  }

  /** Records a new membership. It can end an outage, because a change that was under way may remove failed voters. */
  setMembers(members: Configuration): void {
    this.#members = members;
    if (this.outage !== null) this.#weighFailures();
  }

  /** Throws if a majority has failed for good, so that even a known leader can commit nothing. */
  checkQuorum(): void {
    if (this.outage?.isFinal === true) throw this.outage.error;
  }

  /** Returns an error if the node of this replica, or a majority, has failed for good. */
  whyHopeless(): ElectorateError | null {
    const id = this.#deps.localId;
    const own = id === null ? undefined : this.#failures.get(id);
    // An old copy and its peers keep running: their status shows the remedy, which is to bring the newest copy back.
    if (own?.code === 'storeLost' || this.outage?.error.code === 'storeLost') return null;
    if (this.outage?.isFinal === true) return this.outage.error;
    if (id === null || own?.state !== 'failed') return null;
    return failureError('This replica has failed, and cannot lead', [[id, own]]);
  }

  /** Asks the nodes for the membership first, because a failure counts only against the current voters. */
  async #weighNewFailure(): Promise<void> {
    const known = this.#members;
    const statuses = [...(await this.#deps.peek()).values()];
    // A node that is still joining may not know any members yet.
    const informed = statuses.filter(({ configuration }) => configuration.voters.length > 0);
    const [newest] = informed.toSorted((a, b) => b.commitIndex - a.commitIndex);
    // A membership that was reported during the wait may be newer than the replies.
    if (this.#members === known) this.#members = newest?.configuration ?? known;
    this.#weighFailures();
  }

  #weighFailures(): void {
    this.outage = this.#outageOf(this.members);
    this.#deps.onWeighed(this.outage);
  }

  /** Returns null as long as the nodes without a failure can elect a leader. */
  #outageOf(members: Configuration): Outage | null {
    const latestFirst = [...this.#failures].toReversed();
    const down = latestFirst.filter(([, { isRunning }]) => isRunning !== true);
    const running = latestFirst.filter(([, { isRunning }]) => isRunning === true);
    // The nodes of one crash loop are seldom down together, so the running ones count while another is down.
    const all = down.some(([, { state }]) => state === 'looping') ? [...down, ...running] : down;
    const final = all.filter(([, { state }]) => state === 'failed');
    const blocksQuorum = (failed: typeof all): boolean =>
      failed.length > 0 &&
      quorumValue(members, (voter) => Number(failed.every(([id]) => id !== voter))) === 0;
    if (blocksQuorum(final)) return { error: quorumError(final), isFinal: true };
    if (blocksQuorum(all)) return { error: quorumError(all), isFinal: false };
    const local = final.find(([id]) => id === this.#deps.localId);
    if (local === undefined) return null;
    return { error: failureError('This replica has failed, and knows no leader', [local]), isFinal: false };
  }
}

type Failed = readonly (readonly [NodeId, NodeFailure])[];

function quorumError(failed: Failed): ElectorateError {
  const ids = listed(failed.map(([id]) => id).toSorted());
  const why = failed.every(([, { code }]) => code === 'storeFailed')
    ? 'too few nodes can write to their stores'
    : `${ids} ${failed.length === 1 ? 'has' : 'have'} failed`;
  return failureError(`No leader can be elected because ${why}`, failed);
}

/** Creates the error of a call that cannot succeed because of these failures. The first one gives the cause. */
function failureError(what: string, failed: Failed): ElectorateError {
  const { source, code = 'nodeDown', reason = '', stack }: Partial<NodeFailure> = failed[0]?.[1] ?? {};
  const cause =
    stack === undefined ? undefined : Object.assign(new Error(reason), { stack: `${reason}\n${stack}` });
  return new ElectorateError(source === 'stateMachine' ? 'stateMachineFailed' : code, `${what}. ${reason}`, {
    details: { nodes: failed.map(([id]) => id).toSorted() },
    cause,
  });
}
