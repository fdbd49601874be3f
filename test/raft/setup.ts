/** Builds the options, log entries and initial state of a Raft core under test. */
import { coreOptions } from '../../src/base/options/core-options.js';
import { asLogIndex, asNodeId, asTerm } from '../../src/raft/brands.js';
import type { Configuration } from '../../src/raft/configuration.js';
import type { JsonValue } from '../../src/base/json-value.js';
import type { Entry, LogBase, LogPosition, Snapshot } from '../../src/raft/log.js';
import { standardRules, type CoreOptions, type Rules } from '../../src/raft/options.js';
import type { Service } from '../../src/raft/inputs.js';
import { createState, type RaftState } from '../../src/raft/state.js';

export const T = 100;
export const R = 50;
export const h = 20;
export const r = 10;
export const slot = 4;

/** Defaults to n1 in a group of three, in its first incarnation. */
export interface Setup {
  readonly id?: string;
  /** `null` means that the node has no configuration. */
  readonly voters?: readonly string[] | null;
  readonly oldVoters?: readonly string[];
  readonly learners?: readonly string[];
  readonly term?: number;
  readonly votedFor?: string;
  /** The stored entries' terms, from index 1. */
  readonly log?: readonly number[];
  readonly base?: LogBase;
  readonly entries?: readonly Entry[];
  readonly snapshot?: Snapshot;
  readonly incarnation?: number;
  readonly seed?: number;
  readonly isReplica?: boolean;
  readonly options?: Partial<Omit<CoreOptions, 'rules'>>;
  readonly rules?: Partial<Rules>;
}

export function at(term: number, index: number): LogPosition {
  return { term: asTerm(term), index: asLogIndex(index) };
}

export function command(term: number, index: number, value: JsonValue = `${term}.${index}`): Entry {
  return { ...at(term, index), payload: { type: 'command', json: JSON.stringify(value) } };
}

export function configurationEntry(term: number, index: number, configuration: Configuration): Entry {
  return { ...at(term, index), payload: { type: 'configuration', configuration } };
}

/** Command entries starting at index `from`, one for each given term. */
export function commands(terms: readonly number[], from = 1): Entry[] {
  return terms.map((term, offset) => command(term, from + offset));
}

export function members(
  voters: readonly string[],
  oldVoters: readonly string[] | null = null,
  learners: readonly string[] = [],
): Configuration {
  return {
    voters: voters.map(asNodeId),
    oldVoters: oldVoters?.map(asNodeId) ?? null,
    learners: learners.map(asNodeId),
  };
}

export function optionsOf(setup: Setup): CoreOptions {
  return coreOptions({
    electionTimeoutMs: T,
    electionJitterMs: R,
    heartbeatMs: h,
    retryJitterMs: r,
    successorSlotMs: slot,
    quorumPatience: 1,
    stallGraceMs: 75,
    maxAppendEntries: 3,
    ...setup.options,
    rules: { ...standardRules, ...setup.rules },
  });
}

export function stateOf(setup: Setup = {}): RaftState {
  const { voters = ['n1', 'n2', 'n3'] } = setup;
  return createState(
    deepFreeze({
      id: asNodeId(setup.id ?? 'n1'),
      group: 'group',
      incarnation: setup.incarnation ?? 1,
      options: optionsOf(setup),
      configuration: members(voters ?? [], setup.oldVoters ?? null, setup.learners ?? []),
      seed: setup.seed ?? 7,
      isReplica: setup.isReplica ?? false,
      hardState: {
        currentTerm: asTerm(setup.term ?? 0),
        votedFor: setup.votedFor === undefined ? null : asNodeId(setup.votedFor),
      },
      base: setup.base ?? null,
      entries: setup.entries ?? commands(setup.log ?? []),
      snapshot: setup.snapshot ?? null,
    }),
  );
}

export function deepFreeze<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  // Bytes can't be frozen.
  if (ArrayBuffer.isView(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}

/** A willing service that claims no lease, and has noticed the end of every ended one. */
export function serviceOf(changes: Partial<Service> = {}): Service {
  const { endedTerm = 0 } = changes;
  return { will: 'willing', endedTerm, stoppedTerm: endedTerm, leaseMs: null, ...changes };
}
