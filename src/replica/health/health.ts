/**
 * The health report that a replica gives to `electorate status` and to its monitoring endpoints. Later
 * versions may add fields.
 */
import { runningTimeout } from '../../base/time/ticker.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import type { WorkStatus } from '../../runtime/supervision/events.js';
import type { NodeFailure } from '../../runtime/supervision/node-health.js';
import { isAddress } from '../../base/options/address.js';
import { maxNodes } from '../../base/limits.js';
import { isNodeId } from '../../base/options/members.js';
import type { Configuration } from '../../raft/configuration.js';
import { isCount, isRecord } from '../../base/guards.js';
import type { ResolvedReplicaOptions } from '../options.js';
import type { ProcessStatus } from '../supervisor-messages.js';
import { linksDown } from './reachability.js';
import type { CertificateStatus } from '../renewal.js';

/** How long to wait for the node's status, in ms. A node that is starting or stopping may not reply. */
const nodeTimeoutMs = 1_000;

/**
 * A replica's response to `GET /status`. That request has no hello, so a reader requires few fields: `electorate
 * status` must also show the version of a replica that its peers refuse as too old.
 */
export interface ReplicaHealth {
  readonly id: string;
  readonly group: string;
  /** The random id of the replica's store. */
  readonly store?: string | undefined;
  /** The version of electorate. */
  readonly version: string;
  /** Whether the service holds the leader lease. */
  readonly isLeading: boolean;
  /** Whether the replica's newest configuration has a claim, so that it cannot be rolled back to 3.0.0. */
  readonly hasClaim?: boolean;
  /** The status of the job. {@link isReplicaHealth} does not validate it. */
  readonly work?: WorkStatus;
  /** Why the replica is not participating in the group, or null if it is. */
  readonly problem: string | null;
  /** Present while the replica knows of a second group with its name. */
  readonly otherGroup?: string | undefined;
  /** Whether `problem` is a failure of the node. */
  readonly isFailing?: boolean;
  /** Whether the state machine has halted. */
  readonly isHalted?: boolean;
  /** Present if the peers should not wait for this replica's node. */
  readonly failure?: NodeFailure;
  readonly certificate: CertificateStatus | null;
  /** Null if the Raft node is not running or does not reply. */
  readonly node: {
    readonly role: string;
    readonly term: number;
    readonly leaderId: string | null;
    readonly lastLogIndex: number;
    readonly commitIndex: number;
    readonly appliedIndex: number;
    /** How far the state machine lags behind the log, in ms. */
    readonly applyLagMs?: number | undefined;
    /** Whether that lag ranks the node last for leadership. */
    readonly isBehind?: boolean | undefined;
    /** Present while the node is unfit to lead. {@link isReplicaHealth} does not validate it. */
    readonly unfit?: NodeStatus['unfit'];
    /** Present while the leader waits for an earlier claim. {@link isReplicaHealth} does not validate it. */
    readonly claimWait?: NodeStatus['claimWait'];
  } | null;
  /** All members, including this replica. Before the group has formed, those in the `members` option. */
  readonly members: readonly {
    readonly id: string;
    readonly address: string | null;
    /** The store that the configuration records for this member. */
    readonly store?: string | undefined;
    readonly votes: boolean;
    readonly connected: boolean;
    /**
     * The highest log index known to be replicated on this member. Null unless this replica is the leader.
     */
    readonly matchIndex: number | null;
    /** The cause and the remedy while the link to this member is down. */
    readonly problem?: string | undefined;
  }[];
}

interface Sources {
  readonly options: ResolvedReplicaOptions;
  readonly store: string;
  readonly configuration: Configuration;
  failure(): NodeFailure | null;
  status(): ProcessStatus;
  nodeStatus(): Promise<NodeStatus | null>;
  isLeading(): boolean;
  isHalted(): boolean;
  work(): WorkStatus;
}

/** Builds the health report. Runs in the supervisor thread. */
export async function gatherHealth(sources: Sources): Promise<ReplicaHealth> {
  const node = await new Promise<NodeStatus | null>((resolve, reject) => {
    const cancelTimeout = runningTimeout(nodeTimeoutMs, () => resolve(null));
    sources.nodeStatus().finally(cancelTimeout).then(resolve, reject);
  });
  const { options, configuration } = sources;
  const { version, certificate, waitsFor, otherGroup, links, node: supervised } = sources.status();
  const { oldVoters, learners, places } = configuration;
  const voters =
    configuration.voters.length === 0 ? options.node.voters : [...configuration.voters, ...(oldVoters ?? [])];
  const isFailing = supervised.failure !== null;
  // Each restart of a failing node makes its connections again, which is no sign of a network problem.
  const down = linksDown(isFailing ? links.filter(({ problem }) => problem !== null) : links);
  const nonVoter = learners.includes(options.id) ? 'learner' : 'outsider';
  const unresponsive = node === null ? 'its Raft node does not reply' : null;
  const failure = sources.failure();
  return {
    ...(failure === null ? {} : { failure }),
    id: options.id,
    group: options.group,
    store: sources.store,
    version,
    isLeading: sources.isLeading(),
    hasClaim: configuration.claim !== undefined,
    work: sources.work(),
    problem: supervised.failure?.message ?? (waitsFor === null ? unresponsive : `it waits for ${waitsFor}`),
    otherGroup,
    isFailing,
    isHalted: sources.isHalted(),
    certificate,
    node: node && {
      role: node.learner ? nonVoter : node.role,
      term: node.term,
      leaderId: node.leaderId,
      lastLogIndex: node.lastLogIndex,
      commitIndex: node.commitIndex,
      appliedIndex: node.appliedIndex,
      applyLagMs: node.applyLagMs,
      isBehind: node.isBehind,
      unfit: node.unfit,
      claimWait: node.claimWait,
    },
    members: [...new Set([...voters, ...learners])].map((id) => {
      const link = links.find((other) => other.id === id);
      return {
        id,
        address: link?.address ?? options.members[id] ?? places?.[id]?.address ?? null,
        store: places?.[id]?.store,
        votes: voters.includes(id),
        connected: id === options.id || link?.connected === true,
        matchIndex: node?.peers.find((peer) => peer.id === id)?.matchIndex ?? null,
        problem: down.find((other) => other.id === id)?.problem,
      };
    }),
  };
}

/**
 * Validates a health report from another process. Its `group` and `problem` strings still need sanitizing
 * before display.
 */
export function isReplicaHealth(value: unknown): value is ReplicaHealth {
  if (!isRecord(value)) return false;
  const { id, group, version, isLeading, problem, certificate, node, members } = value;
  return (
    isNodeId(id) &&
    typeof group === 'string' &&
    isOptionalString(value['store']) &&
    isOptionalString(value['otherGroup']) &&
    isWord(version) &&
    typeof isLeading === 'boolean' &&
    (problem === null || typeof problem === 'string') &&
    (certificate === null ||
      (isRecord(certificate) && isWord(certificate['endsAt']) && Number.isFinite(certificate['daysLeft']))) &&
    (node === null || isNode(node)) &&
    Array.isArray(members) &&
    members.length <= 2 * maxNodes &&
    members.every(isMember)
  );
}

function isNode(node: unknown): boolean {
  return (
    isRecord(node) &&
    isWord(node['role']) &&
    (node['leaderId'] === null || isNodeId(node['leaderId'])) &&
    ['term', 'lastLogIndex', 'commitIndex', 'appliedIndex'].every((name) => isCount(node[name]))
  );
}

function isMember(member: unknown): boolean {
  return (
    isRecord(member) &&
    isNodeId(member['id']) &&
    (member['address'] === null || isAddress(member['address'])) &&
    typeof member['votes'] === 'boolean' &&
    typeof member['connected'] === 'boolean' &&
    (member['matchIndex'] === null || isCount(member['matchIndex'])) &&
    isOptionalString(member['store']) &&
    isOptionalString(member['problem'])
  );
}

function isOptionalString(value: unknown): boolean {
  return value === undefined || typeof value === 'string';
}

function isWord(value: unknown): boolean {
  return typeof value === 'string' && /^[\w.:+-]{1,64}$/u.test(value);
}
