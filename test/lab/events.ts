/** Hand-written node events: n1 led term 4 and was lost at 1000. */
import type { KeptEvent } from '../../src/lab/watch/recorder.js';
import type { LeaderLoss } from '../../src/lab/analysis/analyse.js';
import { asNodeId, asTerm, type NodeId } from '../../src/raft/brands.js';

export const n1: NodeId = asNodeId('n1');
export const n2: NodeId = asNodeId('n2');
export const n3: NodeId = asNodeId('n3');

export const loss: LeaderLoss = {
  fault: 'crash',
  leader: n1,
  term: asTerm(4),
  atMs: 1000,
  survivors: [n2, n3],
};

type Loose = { readonly type: KeptEvent['type'] } & Record<string, unknown>;

/** Builds an event as it is sent over a port. Events with the same time share a cause and belong to one turn. */
export function at(atMs: number, node: NodeId, event: Loose, cause: Record<string, unknown> = {}): KeptEvent {
  const stamp = { kind: 'timer', deadlineMs: null, timer: null, from: null, sentMs: null, arrivedMs: null };
  const from = { id: Math.round(atMs * 10), ...stamp, handledMs: atMs, ...cause };
  return { id: 1, cause: from, node, incarnation: 1, atMs, ...event } as unknown as KeptEvent;
}

export function suspected(
  atMs: number,
  node: NodeId,
  silentMs = 170,
  term = 4,
  leaderId: NodeId = n1,
): KeptEvent {
  const silence = { silentMs, sharedSilentMs: silentMs, timeoutMs: silentMs };
  return at(atMs, node, { type: 'suspected', term, leaderId, ...silence });
}

const round = (counter: number): Record<string, unknown> => ({ incarnation: 1, counter });

export function opened(atMs: number, node: NodeId, phase: 'preVote' | 'vote', term: number): KeptEvent {
  return at(atMs, node, { type: 'roundOpened', phase, term, round: round(phase === 'vote' ? 2 : 1) });
}

export function elected(atMs: number, node: NodeId, term: number): KeptEvent {
  const reply = { kind: 'voteReply', from: n3, sentMs: atMs - 0.25, arrivedMs: atMs - 0.1 };
  return at(atMs, node, { type: 'elected', term, round: round(2), votes: [n2, n3] }, reply);
}

/** n2 suspects at 1160, wins its pre-vote at 1161 and its vote at 1163; known to n3 at 1163.5, ready at 1164.5. */
export const straight: readonly KeptEvent[] = [
  at(1160, n2, { type: 'timerFired', timer: 'election', deadlineMs: 1159.9, lateMs: 0.1, lostMs: 0 }),
  suspected(1160, n2),
  opened(1160, n2, 'preVote', 5),
  at(1161, n2, { type: 'roundWon', phase: 'preVote', term: 5, round: round(1), grants: [n2, n3] }),
  opened(1161, n2, 'vote', 5),
  at(1161.5, n2, { type: 'written', durationMs: 0.5, hardState: true, entries: 0 }),
  at(1162, n3, { type: 'written', durationMs: 0.4, hardState: true, entries: 0 }),
  elected(1163, n2, 5),
  at(1163.5, n3, { type: 'leaderKnown', term: 5, leaderId: n2 }),
  at(1163.7, n2, { type: 'written', durationMs: 0.6, hardState: false, entries: 1 }),
  at(1164, n2, { type: 'established', term: 5 }),
  at(1164.5, n2, { type: 'ready', term: 5, index: 9 }),
];
