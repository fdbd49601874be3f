/**
 * The class of every type of event: routine, or a kind of trouble. The process warnings of a `Cluster` or `Replica`, the
 * failures that make `cluster.stop()` reject, and the findings of all measurements derive from this table. A new event
 * does not compile until it has a row.
 */
import { briefText } from '../../base/text/plain-text.js';
import type { NodeId } from '../../raft/brands.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { SupervisorEvent } from './events.js';

/** An event of a node or of the supervisor. */
export type AnyEvent = NodeEvent | SupervisorEvent;

/**
 * What an event that is not routine means.
 *
 * - `unsafe`: a safety rule of the protocol was violated.
 * - `failure`: a node exited, failed or lost its store.
 * - `divergence`: two state machines had different results.
 * - `halt`: a state machine met a command that it does not know.
 * - `trouble`: anything less, such as a stuck call or a failed snapshot.
 */
export type TroubleClass = 'unsafe' | 'failure' | 'divergence' | 'halt' | 'trouble';

/** What a rule may know about the cluster, besides the event. */
export interface EventContext {
  readonly isAudited: boolean;
  /** The nodes that have run. An earlier failure rejects the call that starts the node. */
  readonly started: Set<NodeId | null>;
  /** The incarnation of each node that a script has crashed last. */
  readonly crashed: Map<NodeId | null, number>;
}

/** The row of an event that is not routine. */
export interface TroubleRule<Event = AnyEvent> {
  readonly class: TroubleClass;
  /** Returns the message for people, without a final period. */
  readonly describe: (event: Event, context: EventContext) => string;
  /** Whether a call or an injected fault explains this event, so that it is no trouble. */
  readonly isExpected?: (event: Event, context: EventContext) => boolean;
  /** Events with the same key cause one process warning per minute. Without a key, each event causes one. */
  readonly repeatKey?: (event: Event) => readonly [subject: string | null, reason: string];
  /** Set if the event causes no process warning, because a rejected call or the status reports it. */
  readonly isSilent?: true;
  /** Set if the event makes `cluster.stop()` reject although its class is `trouble`. Every other class does. */
  readonly failsScript?: true;
}

/** The class of each type of event. */
export const eventClasses: {
  readonly [Type in AnyEvent['type']]: 'routine' | TroubleRule<Extract<AnyEvent, { type: Type }>>;
} = {
  invariantViolated: {
    class: 'unsafe',
    describe: ({ node, rule, detail }) =>
      `Node ${node} has found a violated invariant, ${rule}: ${detail}. ` +
      'Look for two processes with copies of one folder. Otherwise report this message as a bug',
    repeatKey: ({ type, rule }) => [type, rule],
  },
  exited: {
    class: 'failure',
    describe: ({ node, reason, stack }) =>
      `Node ${node} exited unexpectedly: ${brief(reason)}${stack === undefined ? '' : `\n${stack}`}`,
    isExpected: ({ node, planned }, { started }) => planned || !started.has(node),
    repeatKey: byNodeAndReason,
  },
  crashLooping: {
    class: 'failure',
    describe: ({ node, reason }) => `Node ${node} is in a crash loop: ${brief(reason)}`,
    repeatKey: byNodeAndReason,
  },
  failed: {
    class: 'failure',
    describe: ({ node, reason }) => `Node ${node} has failed and will not be restarted. ${brief(reason)}`,
    isExpected: ({ node }, { started }) => !started.has(node),
  },
  storeFailed: {
    class: 'failure',
    describe: ({ node, error }) => `Node ${node} has stopped participating: ${brief(error)}`,
    repeatKey: ({ node, error }) => [node, error],
  },
  storeLost: {
    class: 'failure',
    describe: ({ node }) => `Node ${node} has stopped participating: its store has lost acknowledged entries`,
  },
  clusterFailed: { class: 'failure', describe: ({ reason }) => brief(reason), isSilent: true },
  outcomesDiffer: {
    class: 'divergence',
    describe: ({ node, peer, firstIndex, lastIndex }, { isAudited }) =>
      `The state machines of ${node} and ${peer} have diverged: ` +
      (firstIndex === lastIndex
        ? `the command at index ${firstIndex}`
        : `a command between index ${firstIndex} and ${lastIndex}`) +
      ' had different results. Unless they run different versions of the class, make `apply` deterministic, ' +
      'keep all state in the instance, ' +
      'and check that `snapshot` and `restore` lose nothing. ' +
      (isAudited
        ? 'See "Limits of the audit"'
        : 'The option `audit` of a simulated cluster names the cause. See "Diverging results"') +
      ' in docs/state-machines.md',
    // Both nodes of each pair report a difference, and do so again after every restart and election.
    repeatKey: ({ type }) => [type, ''],
  },
  machineHalted: {
    class: 'halt',
    describe: ({ node, waitsFor }) =>
      `The state machine of node ${node} has halted, and waits for ${briefText(waitsFor, 1_000)}`,
    repeatKey: ({ type, waitsFor }) => [type, waitsFor],
  },
  machineStuck: { class: 'trouble', describe: ({ node, waitsFor }) => `Node ${node} waits for ${waitsFor}` },
  snapshotFailed: {
    class: 'trouble',
    describe: ({ node, reason }) =>
      `Node ${node} cannot take a snapshot, so its log keeps growing: ${briefText(reason)}`,
    failsScript: true,
  },
  snapshotDamaged: {
    class: 'trouble',
    describe: ({ node, reason }) =>
      `Node ${node} has found a damaged snapshot, and will replace it: ${brief(reason)}`,
    repeatKey: byNodeAndReason,
  },
  tailDropped: {
    class: 'trouble',
    describe: ({ node, bytes, offset, file }) =>
      `Node ${node} has dropped ${bytes} ${bytes === 1 ? 'byte' : 'bytes'} at offset ${offset} of ${file}. ` +
      'After a crash or power loss, that is an unacknowledged write. Otherwise check the disk',
    // A script that crashes a node expects a torn write.
    isExpected: ({ node, incarnation }, { crashed }) => crashed.get(node) === incarnation - 1,
  },
  messageRejected: {
    class: 'trouble',
    describe: ({ node, detail }) => `A message to or from node ${node} was rejected: ${brief(detail)}`,
    // Messages are still in flight when a node is added or removed.
    isExpected: ({ reason }) => reason === 'unknownSender' || reason === 'unknownAddressee',
    isSilent: true,
  },
  messageRefused: {
    class: 'trouble',
    describe: ({ node, from, reason }) =>
      `Node ${node} has dropped an invalid message from ${from} (${reason})`,
    isExpected: ({ reason }) => reason === 'lateTransfer',
    isSilent: true,
  },
  certificateEnding: {
    class: 'trouble',
    describe: ({ node, endsAt, daysLeft }) =>
      `The certificate of replica ${node} ${daysLeft > 0 ? 'expires' : 'has expired'} at ${endsAt}. ` +
      'See "Renew certificates" in docs/replicas/deploying.md',
    repeatKey: ({ node, type, daysLeft }) => [node, `${type} ${daysLeft > 0}`],
  },
  renewalFailed: { class: 'trouble', describe: ({ reason }) => brief(reason), isSilent: true },
  refused: {
    class: 'trouble',
    describe: ({ by, detail }) => `This replica cannot connect to ${by}: ${brief(detail)}`,
    // Strangers call, and membership changes cause refusals that pass. The others need an operator.
    isExpected: ({ by, reason, blocksStart }) =>
      by === null || !(blocksStart === true || reason === 'untrusted' || reason === 'otherVersion'),
    repeatKey: ({ by, reason }) => [by, reason],
  },
  workErrorIgnored: {
    class: 'trouble',
    describe: ({ node, term, reason }) =>
      `The job of replica ${node} threw after the signal of term ${term} had aborted. ` +
      `\`lead\` took the error for a cancellation, but it may be a failure: ${brief(reason)}`,
    repeatKey: byNodeAndReason,
  },

  answered: 'routine',
  becameFit: 'routine',
  becameUnfit: 'routine',
  burdened: 'routine',
  campaignRequested: 'routine',
  certificateRenewed: 'routine',
  committed: 'routine',
  configurationInForce: 'routine',
  connected: 'routine',
  crashed: 'routine',
  disconnected: 'routine',
  diskSlowed: 'routine',
  diskStalled: 'routine',
  elected: 'routine',
  established: 'routine',
  exitNoticed: 'routine',
  faultHealed: 'routine',
  handedOver: 'routine',
  healed: 'routine',
  heartbeatNearMiss: 'routine',
  hung: 'routine',
  isolated: 'routine',
  leaderKnown: 'routine',
  linkCut: 'routine',
  linkSet: 'routine',
  machineResumed: 'routine',
  mailboxFull: 'routine',
  nodeHealed: 'routine',
  nodeStarted: 'routine',
  partitioned: 'routine',
  ready: 'routine',
  restarted: 'routine',
  restarting: 'routine',
  resumed: 'routine',
  roundLost: 'routine',
  roundOpened: 'routine',
  roundWon: 'routine',
  shutDown: 'routine',
  snapshotInstalled: 'routine',
  snapshotReplaced: 'routine',
  snapshotTaken: 'routine',
  stabilized: 'routine',
  stalled: 'routine',
  started: 'routine',
  steppedDown: 'routine',
  suspected: 'routine',
  takingOver: 'routine',
  termAdopted: 'routine',
  timeoutChanged: 'routine',
  timerFired: 'routine',
  transferBegun: 'routine',
  transferFailed: 'routine',
  claimCommitted: 'routine',
  transferPlanned: 'routine',
  turn: 'routine',
  unfitWait: 'routine',
  voteGranted: 'routine',
  voteRefused: 'routine',
  workChanged: 'routine',
  written: 'routine',
};

/** The `type` of every event, for validating input. */
export const eventTypes: readonly string[] = Object.keys(eventClasses).toSorted();

/** Returns the context of a cluster that has had no event yet. */
export function newEventContext(isAudited = false): EventContext {
  return { isAudited, started: new Set(), crashed: new Map() };
}

/** Returns the rule of an event that means trouble, or null. It updates the context, so pass it every event in order. */
export function classify(event: AnyEvent, context: EventContext): TroubleRule | null {
  if (event.type === 'crashed') context.crashed.set(event.node, event.incarnation);
  else if (event.type === 'nodeStarted' || event.type === 'restarted') context.started.add(event.node);
  const rule = eventClasses[event.type] as 'routine' | TroubleRule | undefined;
  // A peer of a later release may send a type that has no row.
  if (typeof rule !== 'object' || rule.class === undefined) return null;
  if (event.type === 'machineHalted' && event.isDiverged === true) return { ...rule, class: 'divergence' };
  return rule.isExpected?.(event, context) === true ? null : rule;
}

/**
 * Returns the kind of failure that an event reports, or null if it does not fail a script. The events of one kind
 * follow from each other, such as an exit, the crash loop and the end of the restarts, so a script expects them together.
 */
export function failureKindOf(event: AnyEvent, rule: TroubleRule): string | null {
  if (rule.class === 'trouble' && rule.failsScript !== true) return null;
  if (event.type === 'storeFailed' || event.type === 'storeLost') return 'store';
  if ('source' in event && event.source === 'store') return 'store';
  if (rule.class === 'trouble' || event.type === 'clusterFailed') return event.type;
  return rule.class;
}

function byNodeAndReason({
  node,
  reason,
}: {
  readonly node: NodeId | null;
  readonly reason: string;
}): [NodeId | null, string] {
  return [node, reason];
}

function brief(reason: string): string {
  return briefText(reason, 800);
}
