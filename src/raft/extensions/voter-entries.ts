/**
 * The rule `voterSendsEntries`. If the only node that reaches a quorum lacks an entry, no leader can be elected to
 * send it. A voter that keeps refusing that node's pre-vote therefore sends the entries itself. Nothing is truncated,
 * acknowledged or committed, so each log stays a prefix of some leader's log.
 */
import { matchesStore } from '../configuration.js';
import { appendToLog, configurationInForce, entriesFrom, firstBatchOf, lastIndexOf, termAt } from '../log.js';
import type { LogPart } from '../log.js';
import type { PreVoteReply, PreVoteRequest } from '../messages.js';
import { applyConfiguration } from '../replication/follower.js';
import { adoptTerm, closeRound, reportLoss } from '../roles.js';
import { armTimer, persistLog, type Turn } from '../turn.js';

/** Records a refusal for `staleLog`, and returns the batch that continues the candidate's log if one is due. */
export function takeMissingEntries({ state, time }: Turn, request: PreVoteRequest): LogPart | null {
  const { log, options, staleCandidates } = state;
  const { from: id, lastLog: base, isStaged } = request;
  if (!options.rules.voterSendsEntries || isStaged || termAt(log, base.index) !== base.term) return null;
  const now = { id, index: base.index, sinceMs: time.runningMs, copies: 0 };
  const last = staleCandidates.find((each) => each.id === id) ?? now;
  if (last === now) staleCandidates.push(now);
  // The first wait covers a round and a backoff, in which this voter may win itself. Later ones grow, so that copies
  // of one batch do not fill a slow link.
  const waitMs = (2 * state.timeoutMs + options.electionJitterMs) * Math.min(last.copies + 1, 16);
  const hasAdvanced = last.copies > 0 && base.index > last.index;
  if (!hasAdvanced && time.runningMs - last.sinceMs < waitMs) return null;
  Object.assign(last, now, { copies: hasAdvanced ? 1 : last.copies + 1 });
  return { base, entries: firstBatchOf(entriesFrom(log, base.index + 1, options.maxAppendEntries)) };
}

/** Appends a voter's entries if they continue this node's log, and campaigns again, which requests the next batch. */
export function handleMissingEntries(turn: Turn, message: PreVoteReply, { base, entries }: LogPart): void {
  const { state } = turn;
  // A node whose log is ahead of its term could win a term that already has a leader.
  if (message.term > state.currentTerm) adoptTerm(turn, message.term, message.from);
  if (state.role !== 'follower' || state.leaderId !== null || state.round?.isStaged) return;
  const { configuration } = configurationInForce(state.log);
  if (!matchesStore(configuration, message.from, message.fromStore)) return;
  if (base.index !== lastIndexOf(state.log) || base.term !== termAt(state.log, base.index)) return;
  appendToLog(state.log, entries);
  persistLog(turn, null, entries);
  // An open pre-vote names the old log and configuration.
  if (state.round !== null) reportLoss(turn, closeRound(turn), 'onlySilentLeft', 0);
  // If the requested term has begun meanwhile, an early campaign could depose its winner.
  if (message.requestTerm > state.currentTerm) armTimer(turn, 'election', 0);
  applyConfiguration(turn, configuration);
}
