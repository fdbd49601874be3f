/** Shrinks a history that violates a rule, and prints it as a readable trace. */
import { asNodeId } from '../../raft/brands.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';
import {
  describeEvent,
  describeMessage,
  describeNode,
  describeOutcome,
} from '../../lab/core-simulator/describe.js';
import type { HistoryPlan } from './history-plan.js';
import { runHistory, type HistoryResult } from './history.js';
import type { SituationObserver } from './members/situations.js';
import type { WorldObserver } from '../../lab/core-simulator/observer.js';

/**
 * Removes as many faults as possible, in halves and then smaller groups, while the same rule is still
 * violated.
 * @returns the unchanged plan if it violates no rule
 */
export function shrinkHistory(plan: HistoryPlan): HistoryPlan {
  const { violation, virtualMs } = runHistory(plan);
  if (violation === null) return plan;
  const breaks = (faults: HistoryPlan['faults']): boolean =>
    runHistory({ ...plan, faults }).violation?.rule === violation.rule;
  let faults = plan.faults.filter(({ atMs }) => atMs <= virtualMs);
  for (let size = Math.ceil(faults.length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < faults.length;) {
      const fewer = [...faults.slice(0, from), ...faults.slice(from + size)];
      if (breaks(fewer)) faults = fewer;
      else from += size;
    }
  }
  return breaks(faults) ? { ...plan, faults } : plan;
}

/**
 * Reruns a plan and returns one line per event, with its virtual time in ms. Keeps the last `limit` lines and
 * adds the final state of each node.
 */
export function traceHistory(
  plan: HistoryPlan,
  limit: number,
  withMessages: boolean,
): { readonly result: HistoryResult; readonly lines: readonly string[] } {
  const lines: string[] = [];
  const nodes: SimulatedNode[] = [];
  let nowMs = 0;
  const print = (line: string): void => {
    lines.push(`${nowMs.toFixed(3).padStart(12)}  ${line}`);
    if (lines.length > limit) lines.shift();
  };
  const observer: WorldObserver & SituationObserver = {
    stepped: (node, input, time) => {
      nodes[node.index] = node;
      nowMs = time.nowMs / node.clockRate;
      if (!withMessages || input.type !== 'message') return;
      const { from, fromStore = from } = input.message;
      print(describeMessage({ ...input.message, from: asNodeId(fromStore), to: node.id }));
    },
    met: (situation, { id }) => print(`${id}: ${situation}`),
    observed: ({ id }, { event }) => print(`${id} ${describeEvent(event)}`),
    replied: ({ id }, requestId, outcome) =>
      print(`${id} replies to request ${requestId}: ${describeOutcome(outcome)}`),
  };
  const result = runHistory(plan, observer);
  return { result, lines: [...lines, ...nodes.map(describeNode)] };
}

/** Formats each fault as one line, in order. */
export function describeFaults(faults: HistoryPlan['faults']): string[] {
  return faults.map(({ atMs, fault }) => `${atMs.toFixed(3).padStart(12)}  ${describeFault(fault)}`);
}

function describeFault({ type, ...details }: HistoryPlan['faults'][number]['fault']): string {
  const words = Object.entries(details).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return [type, ...words].join(' ').replaceAll('"', '');
}
