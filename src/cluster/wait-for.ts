/** The wait of a script for an event. */
import { types } from 'node:util';
import { siteOf, traced } from '../base/call-site.js';
import { ElectorateError } from '../base/errors.js';
import { isNodeId } from '../base/options/members.js';
import { nearestName, refuseOption } from '../base/options/option-table.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import { checkListener } from '../runtime/client/nodes.js';
import { eventTypes } from '../runtime/supervision/event-classes.js';
import type { ClusterEvent } from '../runtime/supervision/events.js';
import type { ClusterClient } from './cluster-client.js';
import { withDefaultTimeout } from './waits.js';

/** The event of the given `type`. */
export type EventOf<Type extends ClusterEvent['type']> = Extract<ClusterEvent, { readonly type: Type }>;

/** Options of {@link Cluster.waitFor}. */
export interface WaitForOptions<Event = ClusterEvent> extends CallOptions {
  /** Matches only the events of this node, which need not be a member yet. */
  readonly node?: string | undefined;
  /** Matches only the events for which this function returns true. */
  readonly where?: ((event: Event) => boolean) | undefined;
}

type Predicate = (event: ClusterEvent) => boolean;

/**
 * Resolves with the next matching event. A test starts this wait before it injects a fault, and may fail before it
 * awaits the result. Such a wait must neither keep the process alive nor add an unhandled rejection at the teardown.
 */
export function waitFor(
  client: ClusterClient,
  match: string | Predicate,
  options: WaitForOptions,
): Promise<ClusterEvent> {
  const next = traced(nextEvent(client, match, options), {
    site: siteOf(waitFor),
    signal: options.signal,
    owner: client,
  });
  const wait: ObservedPromise<ClusterEvent> = new ObservedPromise((resolve, reject) => {
    next.then(resolve, (error: unknown) => {
      if (error instanceof ElectorateError && ['clusterStopped', 'auditFailed'].includes(error.code))
        wait.catch(() => {});
      reject(error);
    });
  });
  wait.onAwaited = () => void client.engine.during(client.nodes.race(() => next)).catch(() => {});
  return wait;
}

async function nextEvent(
  client: ClusterClient,
  match: string | Predicate,
  options: WaitForOptions,
): Promise<ClusterEvent> {
  const matches = predicateOf(match, options);
  if (match === 'turn' && client.options.trace !== true)
    refuseOption(
      'trace',
      false,
      'to be true among the options of `start`, or no node emits the event `turn`',
    );
  const { node, where } = options;
  // On threads, earlier events may still be on their way.
  const sinceMs = client.engine.platform.nowMs();
  const kind =
    typeof match === 'string' ? `${where === undefined ? '' : 'matching '}\`${match}\`` : 'matching';
  const stranger = (): string =>
    node === undefined || client.members.nodeIds.some((id) => id === node) ? '' : ` ${node} is not a member.`;
  const what = (): string =>
    `No ${kind} event${node === undefined ? '' : ` of ${node}`} had arrived since the call.${stranger()}`;
  return await client.diagnosedInBackground(what, withDefaultTimeout(options), async (limit) => {
    let unsubscribe: (() => void) | undefined;
    const found = new Promise<ClusterEvent>((resolve, reject) => {
      unsubscribe = client.nodes.observe((event) => {
        try {
          if (event.atMs < sinceMs || !matches(event)) return;
          client.verdict.expect(event);
          resolve(event);
        } catch (error) {
          reject(error);
        }
        unsubscribe?.();
      });
    });
    try {
      // The event goes first, because `clusterFailed` arrives together with the cluster's end.
      return await Promise.race([found, client.whileRunning(found, limit)]);
    } finally {
      unsubscribe?.();
    }
  });
}

function predicateOf(match: string | Predicate, { node, where }: WaitForOptions): Predicate {
  if (typeof match !== 'function' && !eventTypes.includes(match)) {
    const likely =
      typeof match === 'string'
        ? (eventTypes.find((type) => match.toLowerCase().endsWith(type)) ?? nearestName(match, eventTypes))
        : undefined;
    const hint = likely === undefined ? "such as 'elected'" : `did you mean '${likely}'?`;
    refuseOption('match', match, `to be a function or an event type (${hint})`);
  }
  if (node !== undefined && !isNodeId(node)) refuseOption('node', node, 'to be a node id');
  if (where !== undefined) checkListener('where', where);
  return (event) =>
    (node === undefined || event.node === node) &&
    (typeof match === 'string' ? event.type === match : holds('match', match, event)) &&
    (where === undefined || holds('where', where, event));
}

function holds(option: string, predicate: Predicate, event: ClusterEvent): boolean {
  const result: unknown = predicate(event);
  // A promise is truthy, so an asynchronous predicate would match every event.
  if (types.isPromise(result)) refuseOption(option, predicate, 'to return a boolean, not a promise');
  return Boolean(result);
}

/** A promise that notices when it is awaited. For a subclass, `await` calls `then`. */
class ObservedPromise<T> extends Promise<T> {
  onAwaited: (() => void) | null = null;

  // oxlint-disable-next-line unicorn/no-thenable -- It is a promise.
  override then<A = T, B = never>(
    onFulfilled?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.onAwaited?.();
    return super.then(onFulfilled, onRejected);
  }
}
