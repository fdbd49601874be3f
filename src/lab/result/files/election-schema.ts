/** The schema of a stored election. A field is optional if any release did not record it. */
import type { NodeId, Term } from '../../../raft/brands.js';
import type { RoundLossReason } from '../../../raft/events.js';
import type { RefusalReason } from '../../../raft/messages.js';
import { blameCauses, phaseNames, toMicrosecond, type Election, type Timeline } from '../format/election.js';
import { optionalFields } from '../figures/election-figures.js';
import { faultNames } from '../../model/faults.js';
import type { Cell } from '../../model/cell.js';
import {
  boolean,
  count,
  numberOrNull,
  sameFor,
  listOf,
  maybe,
  number,
  object,
  oneOf,
  orNull,
  string,
  withDefault,
  type Shape,
} from './shape.js';
import { unfitClauses } from '../../../base/text/unfitness.js';

const node = string as Shape<NodeId>;
const term = number as Shape<Term>;
export const fault: Shape<Cell['fault']> = orNull(oneOf(faultNames));

const refusals: Readonly<Record<RefusalReason, Shape<number | undefined>>> = sameFor(
  ['notInConfiguration', 'staleTerm', 'leaderActive', 'leaseLive', 'staleLog', 'votedForAnother'],
  maybe(number),
);

const roundOutcomes: { readonly [O in 'won' | RoundLossReason]: 0 } = {
  won: 0,
  quorumImpossible: 0,
  timedOut: 0,
  onlySilentLeft: 0,
  higherTerm: 0,
  leaderHeard: 0,
  votedForAnother: 0,
  notVoter: 0,
  storeFailed: 0,
};

const round: Shape<Timeline['rounds'][number]> = object({
  node,
  phase: oneOf({ preVote: 0, vote: 0 }),
  term,
  openedMs: number,
  timer: orNull(
    object({
      name: oneOf({ election: 0, preVote: 0, vote: 0, heartbeat: 0, quorumCheck: 0 }),
      lateMs: number,
      lostMs: number,
    }),
  ),
  outcome: orNull(oneOf(roundOutcomes)),
  endedMs: numberOrNull,
  requests: listOf(
    object({
      to: node,
      ...sameFor(['sentMs', 'arrivedMs', 'handledMs', 'decidedMs', 'leaseMs'], numberOrNull),
      ...sameFor(['answerArrivedMs', 'answerHandledMs'], numberOrNull),
      answer: orNull(oneOf({ granted: 0, ...refusals })),
    }),
  ),
  otherVoters: maybe(listOf(node)),
});

const seen: Shape<Timeline['heard']> = listOf(object({ node, atMs: number }));

const timeline: Shape<Timeline> = object({
  heard: seen,
  notices: seen,
  takeovers: listOf(object({ node, atMs: number, sentAfterMs: maybe(number) })),
  suspicions: listOf(
    object({
      node,
      atMs: number,
      silentMs: number,
      sharedSilentMs: maybe(number),
      backdatedMs: maybe(number),
      timeoutMs: number,
    }),
  ),
  rounds: listOf(round),
  writes: listOf(object({ node, atMs: number, tookMs: number, hardState: boolean, entries: number })),
  leaders: listOf(
    object({
      node,
      term,
      votes: listOf(node),
      electedMs: number,
      establishedMs: numberOrNull,
      readyMs: numberOrNull,
    }),
  ),
  known: listOf(object({ node, leader: node, term, atMs: number })),
  stalls: maybe(listOf(object({ node, count: number, totalMs: number }))),
  pauses: maybe(listOf(object({ node, fromMs: number, untilMs: number }))),
});

const phasesInAnyOrder: Shape<NonNullable<Election['phases']>> = object(sameFor(phaseNames, number));

/** Reports list the phases in the order of their fields, which a tool that formats JSON may have sorted. */
const phasesInOrder: typeof phasesInAnyOrder = (value) => {
  const read = phasesInAnyOrder(value);
  if (Object.keys(read).every((name, at) => name === phaseNames[at])) return read;
  return Object.fromEntries(phaseNames.map((name) => [name, read[name]])) as typeof read;
};

/** If omitted, these fields are derived from the phases or taken from the cell. */
const derived = ['fault', 'electedMs', 'readyMs', 'firstElectedMs'] as const;
type Derived = (typeof derived)[number];
export type ReadElection = Omit<Election, Derived> & { readonly [D in Derived]?: Election[D] | undefined };

export const election: Shape<ReadElection> = object<ReadElection>({
  run: withDefault(1, number),
  atMs: withDefault(0, number),
  fault: maybe(fault),
  leader: withDefault(null, orNull(node)),
  outcome: withDefault('elected', oneOf({ elected: 0, returned: 0, saved: 0, nobody: 0 })),
  keptLeader: maybe(boolean),
  winner: withDefault(null, orNull(node)),
  phases: orNull(phasesInOrder),
  electedMs: maybe(numberOrNull),
  readyMs: maybe(numberOrNull),
  knownMs: withDefault(null, numberOrNull),
  firstElectedMs: maybe(numberOrNull),
  outageMs: withDefault(null, numberOrNull),
  rounds: withDefault(1, count),
  splitVotes: withDefault(0, count),
  termSteps: withDefault(1, count),
  refusals: withDefault({}, object<Election['refusals']>(refusals)),
  messages: withDefault(null, numberOrNull),
  lateMs: withDefault(
    {},
    object<Election['lateMs']>(
      sameFor(['timer', 'survivor', 'router', 'observer', 'host', 'disk', 'clocks'], maybe(number)),
    ),
  ),
  marks: withDefault([], listOf(oneOf({ suspectedBefore: 0, leaderLost: 0, winnerReplaced: 0 }))),
  blame: withDefault(
    null,
    orNull(
      object({
        cause: oneOf(blameCauses),
        thread: orNull(string),
        forMs: number,
        sinceMs: number,
        evidence: string,
        byHost: boolean,
      }),
    ),
  ),
  timeline: withDefault(null, orNull(timeline)),
  // These fields come last because most elections lack them, and fields in the order of the file are read
  // faster.
  ...sameFor(optionalFields, maybe(number)),
  unfitDelays: maybe(
    listOf(
      object({
        node,
        cause: oneOf(unfitClauses),
        waitsFor: oneOf({ rivals: 0, quorum: 0, commit: 0, disk: 0 }),
        atMs: number,
        forMs: number,
      }),
    ),
  ),
});

/** Adds the fields that a stored election may omit. */
export function filledIn(read: ReadElection, faultOfCell: Cell['fault']): Election {
  if (derived.every((name) => name in read)) return read as Election;
  const { phases, fault: own = faultOfCell, electedMs, readyMs, firstElectedMs } = read;
  const untilElected =
    phases && toMicrosecond(phases.detect + phases.lostRounds + phases.preVote + phases.vote);
  const untilReady = phases && toMicrosecond((untilElected ?? 0) + phases.establish + phases.ready);
  return {
    ...read,
    fault: own,
    electedMs: electedMs ?? untilElected,
    readyMs: readyMs ?? untilReady,
    firstElectedMs: firstElectedMs ?? untilElected,
  };
}
