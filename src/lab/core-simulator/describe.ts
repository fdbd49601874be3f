/** Formats events, messages and nodes as single lines of text, for transcripts and replays. */
import type { Configuration } from '../../raft/configuration.js';
import type { Outcome } from '../../raft/effects.js';
import type { CoreEvent, RoundLossReason, StepDownReason } from '../../raft/events.js';
import { configurationInForce, lastPositionOf, type Entry, type LogPosition } from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import { inMs, listed, refusalClause, describeSilence } from '../../base/text/format.js';
import type { SimulatedNode } from './node.js';

/** Describes an event as a phrase that follows the name of the node that emitted it. */
export function describeEvent(event: CoreEvent): string {
  switch (event.type) {
    case 'started':
      return `starts in term ${event.term}, log ${position(event.lastLog)}${
        event.restartWaitMs > 0 ? `, refuses votes for ${inMs(event.restartWaitMs)}` : ''
      }`;
    case 'suspected':
      return `times out on ${event.leaderId ?? 'the leader'} after ${describeSilence(event)}`;
    case 'exitNoticed':
      return `is notified that ${event.leaderId} exited`;
    case 'claimCommitted':
      return `has committed its claim to a lease of ${inMs(event.leaseMs)}`;
    case 'transferPlanned':
      return `waits for its job before a leadership transfer to ${event.to}`;
    case 'transferBegun':
      return `starts a leadership transfer to ${event.to}${event.reason === 'priority' ? ', which has a higher priority' : event.reason === 'slow' ? ', which is much faster' : ''}`;
    case 'handedOver':
      return `transfers leadership to ${event.to}`;
    case 'transferFailed':
      return `aborts the leadership transfer: ${event.to} did not catch up in time`;
    case 'campaignRequested':
      return 'is told to campaign';
    case 'takingOver':
      return `takes over from ${event.leaderId}`;
    case 'roundOpened':
      return event.phase === 'vote'
        ? `campaigns in term ${event.term}`
        : `starts a pre-vote for term ${event.term}`;
    case 'answered':
      return event.reason === null
        ? `is granted a ${round(event)} by ${event.from}`
        : `is refused by ${event.from}: ${refusalClause(event.reason)}`;
    case 'roundWon':
      return `wins its ${round(event)} with ${listed(event.grants)}`;
    case 'roundLost':
      return `loses its ${round(event)}: ${reasonWords[event.reason]}`;
    case 'voteGranted':
      return `grants ${event.candidateId} a ${round(event)}`;
    case 'voteRefused':
      return `refuses ${event.candidateId}: ${refusalClause(event.reason, event.followerLeaseLeftMs)}`;
    case 'elected':
      return `is elected in term ${event.term}, by ${listed(event.votes)}`;
    case 'established':
      return `is acknowledged by a quorum in term ${event.term}`;
    case 'ready':
      return `commits entry ${event.index}, its first of term ${event.term}, and is ready`;
    case 'leaderKnown':
      return `follows ${event.leaderId} in term ${event.term}`;
    case 'committed':
      return `commits up to ${event.index}`;
    case 'steppedDown':
      return `steps down as ${event.from}: ${reasonWords[event.reason]}`;
    case 'becameUnfit':
      return `is unfit to lead for ${Math.round(event.forMs)} ms`;
    case 'becameFit':
      return 'is fit to lead again';
    case 'unfitWait':
      return `is unfit, so its wait for its ${event.waitsFor} is ${Math.round(event.forMs)} ms longer`;
    case 'termAdopted':
      return `adopts term ${event.term} from ${event.from}`;
    case 'heartbeatNearMiss':
      return `nearly timed out: ${inMs(event.gapMs)} between heartbeats from ${event.leaderId}`;
    case 'timeoutChanged':
      return `sets the election timeout to ${inMs(event.toMs)}`;
    case 'snapshotTaken':
      return `takes a snapshot of entries 1 to ${event.index} (${event.bytes} bytes)`;
    case 'snapshotReplaced':
      return `restarts the snapshot transfer to ${event.peer} with a newer snapshot`;
    case 'snapshotInstalled':
      return `installs the leader's snapshot of entries 1 to ${event.index}`;
    case 'configurationInForce':
      return `uses the configuration in entry ${event.index}: ${describeConfiguration(event.configuration)}`;
    case 'messageRefused':
      return `rejects a message from ${event.from}: ${event.reason}`;
    case 'storeFailed':
      return `stops participating because its store failed: ${event.error}`;
    case 'storeLost':
      return `leaves the cluster permanently: its store lost the acknowledged entry ${event.index}. Create a new cluster, or continue without this node`;
    case 'invariantViolated':
      return `detected a protocol violation, ${event.rule}: ${event.detail}`;
  }
}

const reasonWords: Readonly<Record<RoundLossReason | StepDownReason, string>> = {
  quorumImpossible: 'too many voters refused',
  timedOut: 'too few voters replied in time',
  onlySilentLeft: 'the remaining voters are unresponsive',
  higherTerm: 'it saw a higher term',
  leaderHeard: 'it heard from a leader',
  votedForAnother: 'it voted for another candidate',
  notVoter: 'it is not a voter',
  storeFailed: 'its store failed',
  quorumLost: 'no quorum replied in time',
  mandateEnded: 'its service lost the leader lease for this term',
  noProgress: 'no quorum accepts its entries',
  snapshotRewritten: 'it replaced a damaged snapshot',
  handedOver: 'it transferred leadership',
  roundLost: 'it lost the election',
  voteTimedOut: 'the election timed out',
  electionSafetyBroken: 'another node leads its term',
};

export function describeMessage(message: Message): string {
  return `${message.from} → ${message.to} ${describeContent(message)}`;
}

function describeContent(message: Message): string {
  switch (message.type) {
    case 'preVoteRequest':
      return `${message.type} term ${message.term}, log ${position(message.lastLog)}`;
    case 'voteRequest':
      return `${message.type} term ${message.term}, log ${position(message.lastLog)}${
        message.token === null ? '' : `, token of ${message.token.leaderId} in term ${message.token.term}`
      }`;
    case 'probe':
    case 'probeReply':
      return message.type;
    case 'timeoutNow':
      return `${message.type} term ${message.term}`;
    case 'preVoteReply':
    case 'voteReply':
      if (message.type === 'preVoteReply' && message.missing !== undefined)
        return `missing entries, term ${message.term}: ${message.missing.entries.map(describeEntry).join(' ')}`;
      return `${message.type} ${message.reason ?? 'granted'}, term ${message.term}`;
    case 'appendEntries':
      return `appendEntries term ${message.term}, after ${position(message.prevLog)}: ${
        message.entries.length === 0 ? 'heartbeat' : message.entries.map(describeEntry).join(' ')
      }, commit ${message.leaderCommit}${
        message.electionTimeoutMs === null ? '' : `, T ${message.electionTimeoutMs}`
      }`;
    case 'appendEntriesReply':
      return `appendEntriesReply term ${message.term}, ${
        message.success
          ? `holds ${message.prevLogIndex + message.entryCount}`
          : message.hint === null
            ? 'stale term'
            : `mismatch at ${message.prevLogIndex}, hint ${message.hint.term ?? '-'}@${message.hint.index}`
      }`;
    case 'snapshotPart':
      return `snapshotPart term ${message.term}, up to ${position(message.snapshot.position)}: bytes ${
        message.offset
      } to ${message.offset + message.data.length} of ${message.snapshot.bytes}`;
    case 'snapshotPartReply':
      return `snapshotPartReply term ${message.term}, ${
        message.installed ? `holds ${message.position.index}` : `has ${message.receivedBytes} bytes`
      }`;
  }
}

/** Formats an entry as `term@index`, followed by its value if it is a command. */
export function describeEntry(entry: Entry): string {
  const { payload } = entry;
  return `${position(entry)}${payload.type === 'command' ? `=${payload.json}` : ''}`;
}

export function describeOutcome(outcome: Outcome): string {
  switch (outcome.type) {
    case 'committed':
      return `committed as ${position(outcome)}`;
    case 'readable':
      return `may be read up to ${outcome.index}`;
    case 'notLeader':
      return `not leader, leader is ${outcome.leaderId ?? 'unknown'}`;
    case 'handedOver':
      return `leadership transferred to ${outcome.to}`;
    case 'transferFailed':
      return `transfer failed: ${outcome.reason}`;
    case 'catchUpFailed':
      return `catchUpFailed: ${outcome.nodes.join(' ')}`;
    case 'campaigning':
    case 'alreadyLeader':
    case 'notVoter':
    case 'membersChanged':
    case 'changeInProgress':
    case 'configurationChanged':
    case 'newQuorumMissing':
    case 'leaderUnconfirmed':
    case 'outcomeUnknown':
    case 'storeFailed':
      return outcome.type;
  }
}

export function describeConfiguration({ voters, oldVoters, learners }: Configuration): string {
  if (oldVoters !== null) return `the voters change from ${listed(oldVoters)} to ${listed(voters)}`;
  return `voters: ${listed(voters)}${learners.length === 0 ? '' : `; learners: ${listed(learners)}`}`;
}

/** Describes a node's role, term, vote, leader, last log position and commit index. */
export function describeNode({ id, state, up }: SimulatedNode): string {
  if (!up) return `${id} down`;
  const { configuration } = configurationInForce(state.log);
  const role = configuration.learners.includes(state.id) ? 'learner' : state.role;
  return [
    `${id} ${role}`,
    `term ${state.currentTerm}`,
    `vote ${state.votedFor ?? '-'}`,
    `leader ${state.leaderId ?? '-'}`,
    `log ${position(lastPositionOf(state.log))}`,
    `commit ${state.commitIndex}${state.participating ? '' : ', store failed'}`,
  ].join(', ');
}

function round({ phase, term }: { readonly phase: 'preVote' | 'vote'; readonly term: number }): string {
  return `${phase === 'preVote' ? 'pre-vote' : 'vote'} of term ${term}`;
}

function position({ term, index }: LogPosition): string {
  return `${term}@${index}`;
}
