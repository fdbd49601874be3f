/** Validates a contention that a user has given. It opens no file. */
import { maxBurdenMs, maxBurners, maxDurationMs, maxFill, maxMegabytesPerSecond } from '../../base/limits.js';
import { isNodeId } from '../../base/options/members.js';
import { refuseOption } from '../../base/options/option-table.js';
import type { NodeId } from '../../raft/brands.js';
import { kinds, unknownKind } from './kinds.js';
import { countOf, needsProcess, type Load } from './load.js';
import { parseLoads } from './parse.js';

/** `burners:4x` is a default of `stress`, so it must be valid however many CPUs there are. */
const alwaysAllowedPerCore = 4;

/**
 * Returns the loads of a contention, and validates everything that does not depend on the cluster or the engine.
 * @param cores The CPU count that `2x` and quota limits refer to.
 * @throws {ElectorateError} `invalidOption`
 */
export function checkLoads(contention: string, cores: number): readonly Load[] {
  const refuse = (rule: string): never => refuseOption('contention', contention.trim(), rule);
  if (contention.includes(',')) refuse('to describe one case, without commas (`+` combines loads)');
  const loads = parseLoads(contention);
  for (const load of loads) {
    const rule = brokenAmountRule(load, cores) ?? brokenSelectorRule(load);
    if (rule !== null) refuseOption('contention', load.text, rule);
  }
  for (const [at, load] of loads.entries()) {
    const conflict = loads.slice(0, at).find((earlier) => whyConflicting(earlier, load) !== null);
    if (conflict !== undefined) refuse(whyConflicting(conflict, load) as string);
  }
  return loads;
}

/**
 * @throws {ElectorateError} `invalidOption` if the contention targets an unknown node, or a follower in a
 * single-node cluster.
 */
export function checkNodes(contention: string, ids: readonly NodeId[]): void {
  for (const { nodes } of parseLoads(contention)) {
    if (nodes === 'follower' && ids.length < 2)
      refuseOption('contention', contention, 'not to target @follower in a single-node cluster');
    if (nodes === null || typeof nodes === 'string') continue;
    const unknown = nodes.find((id) => !ids.includes(id));
    if (unknown !== undefined)
      refuseOption(
        'contention',
        contention,
        `to name only nodes of the cluster (${ids.join(', ')}) or one of @current-leader, @all, @leader and @follower, not \`${unknown}\``,
      );
  }
}

/** Returns the rule that two loads break if they run together, or null. */
export function whyConflicting(a: Load, b: Load): string | null {
  const isSameKind = a.kind === b.kind && a.nice === b.nice && isSteady(a) === isSteady(b);
  if (isSameKind && mayShareNode(a, b)) return `to have \`${a.kind}\` at most once per target`;
  const shared = [a, b].find(({ kind, nodes }) => nodes === null && (kind === 'quota' || kind === 'freeze'));
  const own = [a, b].find((load) => needsProcess(load) && load.kind !== 'stop');
  if (shared === undefined || own === undefined) return null;
  const remedy = shared.kind === 'quota' ? 'give the quota a target too' : 'use stop instead of freeze';
  return `not to combine ${own.text} with one cgroup around all nodes (${remedy})`;
}

function isSteady({ cycle, fileName }: Load): boolean {
  return cycle === null && fileName === null;
}

function mayShareNode({ nodes: a }: Load, { nodes: b }: Load): boolean {
  if (Array.isArray(a) && Array.isArray(b)) return a.some((id) => b.includes(id));
  return !(a === 'leader' && b === 'follower') && !(a === 'follower' && b === 'leader');
}

function brokenAmountRule(load: Load, cores: number): string | null {
  const { kind, traits, amount, size, suffix, cycle } = load;
  if (traits === unknownKind) {
    const forms = Object.values(kinds).flatMap((each) => each.forms);
    return `to be \`none\` or like ${forms.join(', ')}, hog:pauses.csv@all`;
  }
  if (kind === 'realtime' && cycle?.random) return 'to have a fixed period, without ~';
  if (!isSteady(load)) return null;
  if (traits.amount === 'cycle' || (traits.amount === 'delay' && amount.includes('/')))
    return `to give a duration and a longer period (up to ${maxBurdenMs} ms, or a day in a simulation), like 100/500 in ms, 6s/1m, or 100/~500 for random intervals`;
  if (traits.amount === 'quota') return brokenQuotaRule(load, cores);
  if (traits.amount === 'count') {
    const count = countOf(load, cores);
    const max = Math.max(maxBurners, alwaysAllowedPerCore * cores);
    if (Number.isSafeInteger(count) && count >= 1 && count <= max) return null;
    return `to have a count from 1 to ${max}, or a multiple of the CPU count like 2x`;
  }
  if (traits.amount === 'fill') {
    if (suffix === 'x' && size > 0 && size <= maxFill) return null;
    return `to be a multiple of the mailbox capacity, above 0 and up to ${maxFill}x, like 1x`;
  }
  const max = traits.amount === 'rate' ? maxMegabytesPerSecond : maxDurationMs;
  return size > 0 && size <= max ? null : `to be above 0 and up to ${max} ${traits.unit}`;
}

/** The kernel accepts a period of 1 ms to 1 s, and a quota of at least 1 ms (see sched-bwc). */
function brokenQuotaRule({ size: percent, quotaPeriodMs }: Load, cores: number): string | null {
  const max = 100 * cores;
  if (!(percent >= 1 && percent <= max))
    return `to be from 1 to ${max} percent of one CPU, or from 10m to ${10 * max}m`;
  if (!(quotaPeriodMs >= 1 && quotaPeriodMs <= 1000)) return 'to have a period of 1 to 1000 ms';
  if ((percent / 100) * quotaPeriodMs < 1)
    return 'to allow the process to run for at least 1 ms of each period';
  return null;
}

function brokenSelectorRule({ kind, traits, selector, nodes, nice, fileName }: Load): string | null {
  const isRefused = selector !== null && traits.selector === undefined;
  if (!(nice >= -20 && nice <= 19) || (isRefused && traits.modifier === 'nice'))
    return 'to have a priority from @nice-20 (highest) to @nice19 (lowest), or none';
  if (isRefused)
    return `to have no @target, because it applies to the whole process${kind === 'freeze' ? ' (stop takes a target)' : ''}`;
  // A file records one process. If all nodes replayed it at the same instants, no follower would miss a heartbeat.
  if (selector === null && fileName !== null)
    return 'to say which nodes replay this file of pauses: add @current-leader to test the election timeout, or @all to let each node replay it';
  if (selector === null && traits.selector === 'required')
    return 'to name a target: @current-leader, @all, @leader, @follower or nodes like @n1:n2';
  if (kind === 'starve' && nodes === 'current-leader')
    return 'to have a fixed target such as @all, because only root can give a former leader its priority back';
  if (Array.isArray(nodes) && !(nodes.every(isNodeId) && new Set(nodes).size === nodes.length))
    return 'to name @leader, @current-leader, @follower, @all or distinct nodes like @n1:n2';
  return null;
}
