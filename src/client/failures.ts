/**
 * Tracks the nodes that have failed by themselves, and decides when so many have that calls must not wait for a
 * leader. Injected faults never count, because the script that caused them can also end them.
 */
import type { NodeEvent } from '../actor/node-ports.js';
import { ElectorateError } from '../base/errors.js';
import { quorumValue } from '../raft/ballot.js';
import type { NodeId } from '../raft/brands.js';
import type { Configuration } from '../raft/configuration.js';
import { listed } from '../text/format.js';
import type { SupervisorEvent } from '../supervision/events.js';
import type { NodeFailure } from '../supervision/node-health.js';

/** The error for calls that find no leader. If it `isFinal`, only an operator can bring a quorum back. */
export interface Outage {
  readonly error: ElectorateError;
  readonly isFinal: boolean;
}

export class Failures {
  readonly #failures = new Map<NodeId, NodeFailure>();
  readonly #localId: NodeId | null;

  /** @param localId The node of a replica. Without it, the replica may never hear of a leader. */
  constructor(localId: NodeId | null) {
    this.#localId = localId;
  }

  of(id: NodeId): NodeFailure | undefined {
    return this.#failures.get(id);
  }

  /** Returns the failure that this event gives its node, null if it ends one, and undefined if it changes nothing. */
  changeBy(event: NodeEvent | SupervisorEvent): NodeFailure | null | undefined {
    const failure = event.node === null ? undefined : this.of(event.node);
    switch (event.type) {
      case 'failed':
        return {
          source: event.source,
          code: event.code,
          reason: event.reason,
          stack: event.stack,
          state: 'failed',
        };
      case 'crashLooping':
        return {
          source: event.source,
          code: event.code,
          reason: event.reason,
          stack: event.stack,
          state: 'looping',
        };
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

  set(id: NodeId, failure: NodeFailure | null): void {
    // The map keeps the order of the changes, so that an error can give the latest cause.
    this.#failures.delete(id);
    if (failure !== null) this.#failures.set(id, failure);
  }

  /** Returns null as long as the nodes without a failure can elect a leader. */
  outageOf(members: Configuration): Outage | null {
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
    const local = final.find(([id]) => id === this.#localId);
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
export function failureError(what: string, failed: Failed): ElectorateError {
  const { source, code = 'nodeDown', reason = '', stack }: Partial<NodeFailure> = failed[0]?.[1] ?? {};
  const cause =
    stack === undefined ? undefined : Object.assign(new Error(reason), { stack: `${reason}\n${stack}` });
  return new ElectorateError(source === 'stateMachine' ? 'stateMachineFailed' : code, `${what}. ${reason}`, {
    details: { nodes: failed.map(([id]) => id).toSorted() },
    cause,
  });
}
