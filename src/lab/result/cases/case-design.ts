/** Reads the design of a case, which an earlier or a later release may have written. No side effects. */
import type { ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import { coreOptions } from '../../../base/options/core-options.js';
import {
  clusterRulesOf,
  designNames,
  designOf,
  designs,
  type Design,
} from '../../../base/options/designs.js';
import { withoutModelRules, type CoreOptions } from '../../../raft/options.js';

/** Fills in the options of a design that a case lacks, because they were unset or its release did not have them. */
export function withDesign(recorded: ResolvedClusterOptions): ResolvedClusterOptions {
  // A result file may lack any part of a case.
  if (recorded?.rules === undefined) return recorded;
  const { quorumCheckMs = 0, rules } = recorded;
  return {
    ...recorded,
    design: designOf(recorded),
    quorumCheckMs,
    rules: { ...withoutModelRules, ...rules },
  };
}

/** Returns the rules and times that a case would have if only its design and its election timeout had been set. */
export function designDefaults(cluster: ResolvedClusterOptions): CoreOptions {
  const { electionTimeoutMs, adaptiveTimeout, rules } = cluster;
  const design = knownDesignOf(cluster);
  return {
    quorumCheckMs: 0,
    ...coreOptions({ design, electionTimeoutMs, adaptiveTimeout, rules }),
    rules: clusterRulesOf(design),
  };
}

/** Returns the options with another fixed timeout. The times that were their design's defaults follow that timeout. */
export function withTimeout(
  cluster: ResolvedClusterOptions,
  electionTimeoutMs: number,
): ResolvedClusterOptions {
  return withDerived(cluster, { ...cluster, electionTimeoutMs, adaptiveTimeout: null });
}

/** Returns `retimed`, in which each time that had its default in `cluster` has its new default. */
export function withDerived(
  cluster: ResolvedClusterOptions,
  retimed: ResolvedClusterOptions,
): ResolvedClusterOptions {
  const formerDefaults = designDefaults(cluster);
  const derived = Object.entries(designDefaults(retimed)).filter(
    ([name, value]) =>
      typeof value === 'number' && Reflect.get(cluster, name) === Reflect.get(formerDefaults, name),
  );
  return { ...retimed, ...Object.fromEntries(derived) };
}

/** Returns what the design of a case models, if anything. */
export function modelledBy(cluster: ResolvedClusterOptions): string | undefined {
  return designs[knownDesignOf(cluster)].models;
}

/** The profile stands in for the design of a later release. */
function knownDesignOf({ design, profile }: ResolvedClusterOptions): Design {
  return [design, profile].find((name) => name !== undefined && designNames.includes(name)) ?? 'standard';
}
