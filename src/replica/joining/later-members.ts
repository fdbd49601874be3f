/**
 * Asks the other members whether the group has grown since the end of a sole voter's log. Only a silent member counts
 * as absent. One that refuses the connection is alive, and may be part of the group that has grown.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { refusedRedialMs } from '../../base/limits.js';
import { onAbort } from '../../base/pending-calls.js';
import { runningTimeout } from '../../base/time/ticker.js';
import type { NodeId } from '../../raft/brands.js';
import { isSoleVoter, type Configuration } from '../../raft/configuration.js';
import { isOlder } from '../../raft/log.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import { isOtherGroup } from '../../runtime/network/admission.js';
import { refusalIn } from '../../runtime/network/failure.js';
import type { Hello } from '../../runtime/network/hello.js';
import type { Refusal } from '../../runtime/network/refusal.js';
import type { ResolvedReplicaOptions } from '../options.js';
import { exchangeHello, introductionOf, othersIn, retryMs } from './discovery.js';
import type { Introduction } from './founding.js';

/** Receives each refusal of a member, and null once that member has accepted a connection. */
type RefusalListener = (by: NodeId, refusal: Refusal | null) => void;

/** The request that a sole voter puts to each member. */
interface Inquiry {
  readonly self: Hello;
  readonly configuration: Configuration;
  readonly options: ResolvedReplicaOptions;
}

interface Member {
  readonly id: NodeId;
  readonly address: string;
  /** Whether the member has sent its introduction, which it does only after it has read its log. */
  hasReadLog: boolean;
}

type Response =
  /** The member's configuration proves that the sole voter's folder is an old copy, or it does not. */
  | 'later'
  | 'notLater'
  /** The member has accepted the connection, but reports no configuration so far. */
  | 'undecided'
  /** The member is reading its log, or has just read it, so its configuration will be known soon. */
  | 'starting'
  | 'silent'
  | Refusal;

/** A peer refuses for these reasons only if its configuration is at least as new, or it has seen a later incarnation. */
const membershipReasons: ReadonlySet<Refusal['reason']> = new Set([
  'notAMember',
  'otherStore',
  'oldCopy',
  'oldGeneration',
]);

/** Resolves with the id of a member that knows a later membership, or with null. It also ends when `signal` aborts. */
export async function findLaterMembers(
  { id, incarnation, lastLogTerm, lastLogIndex, configuration }: NodeStatus,
  store: string,
  options: ResolvedReplicaOptions,
  signal: AbortSignal,
  onRefusal: RefusalListener,
): Promise<NodeId | null> {
  const { group, members } = options;
  const { generation } = configuration;
  const configured = { term: lastLogTerm, index: lastLogIndex };
  // Include the generation. Otherwise members that a recovery excluded would take a recovered backup for an
  // old copy.
  const self = { group, id, address: members[id] ?? '', store, incarnation, configured, generation };
  const inquiry = { self, configuration, options };
  const found = new AbortController();
  const over = AbortSignal.any([signal, found.signal]);
  const knowing = await Promise.all(
    othersIn(options).map(async ([other, address]) => {
      if (!(await knowsLater({ id: other, address, hasReadLog: false }, inquiry, over, onRefusal)))
        return null;
      found.abort();
      return other;
    }),
  );
  return knowing.find((other) => other !== null) ?? null;
}

/**
 * Whether the member knows a later membership. After a refusal, silence proves nothing: the operator may be restarting
 * the member to repair the connection.
 */
async function knowsLater(
  member: Member,
  inquiry: Inquiry,
  signal: AbortSignal,
  onRefusal: RefusalListener,
): Promise<boolean> {
  let isRefusing = false;
  while (!signal.aborted) {
    const response = await poll(member, inquiry, signal);
    if (response === 'silent' && isRefusing) continue;
    if (typeof response === 'object') {
      isRefusing = true;
      onRefusal(member.id, response);
      await pause(refusedRedialMs, signal);
      continue;
    }
    isRefusing = false;
    onRefusal(member.id, null);
    if (response !== 'starting') return response === 'later';
    await pause(retryMs, signal);
  }
  return false;
}

/** Repeats the request while the member is silent or undecided, for at most one election timeout of running time. */
async function poll(member: Member, inquiry: Inquiry, signal: AbortSignal): Promise<Response> {
  const over = new AbortController();
  using cleanup = new DisposableStack();
  cleanup.defer(runningTimeout(inquiry.options.node.electionTimeoutMs, () => over.abort()));
  cleanup.defer(onAbort(signal, () => over.abort()));
  let result: Response = 'silent';
  while (!over.signal.aborted) {
    const response = await ask(member, inquiry, over.signal);
    if (response === 'undecided') result = response;
    else if (response !== 'silent') return response;
    await pause(retryMs, over.signal);
  }
  return result;
}

async function ask(member: Member, inquiry: Inquiry, signal: AbortSignal): Promise<Response> {
  const { self, options } = inquiry;
  const reply = await exchangeHello(member, self, options, signal);
  if (reply === null) return 'silent';
  if (!('reason' in reply)) {
    // A node that has just started has not yet reported its log's configuration to its supervisor.
    if (reply.configured.index === 0) return 'undecided';
    if (!isOlder(self.configured, reply.configured)) return 'notLater';
    return await askForProof(member, inquiry);
  }
  if (membershipReasons.has(reply.reason)) return await askForProof(member, inquiry);
  // A store records the name of its group, so the process at that address is certainly no member.
  if (reply.reason === 'otherGroup') return 'notLater';
  if (reply.reason !== 'notUp') return reply;
  // The node of a member that has read its log may stay down for good, for example because its folder is refused.
  if (member.hasReadLog) return 'undecided';
  const proof = await askForProof(member, inquiry);
  // Without a hello, nothing shows which of the two configurations is newer.
  return typeof proof === 'object' ? proof : 'starting';
}

/** Fetches the configuration of a member that has responded to a hello. */
async function askForProof(member: Member, { self, configuration, options }: Inquiry): Promise<Response> {
  try {
    const theirs = await introductionOf(member.id, member.address, options);
    member.hasReadLog = true;
    return provesOldCopy(theirs, self, configuration) ? 'later' : 'notLater';
  } catch (error) {
    return refusalIn(error) ?? 'starting';
  }
}

/** Whether a peer's newer configuration proves that the data folder of this sole voter is an old copy. */
function provesOldCopy({ configuration: theirs }: Introduction, self: Hello, own: Configuration): boolean {
  if (theirs === undefined) return true;
  if (isOtherGroup(theirs, own)) return false;
  // A leader sends an entry while writing it, and may have been killed before the write finished. If that
  // entry still needs this store as the sole voter, no other leader can exist.
  const outgoing = { ...theirs, voters: theirs.oldVoters ?? theirs.voters, oldVoters: null };
  return !isSoleVoter(outgoing, self.id, self.store);
}

/** Waits for `ms`, or until the signal aborts. */
async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(ms, undefined, { signal }).catch(() => {});
}
