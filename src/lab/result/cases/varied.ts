/** Finds the options in which the cases of an experiment differ. They label the axes of charts and the columns of a CSV. */
import { isRecord } from '../../../base/guards.js';
import { clusterOptionTable } from '../../../base/options/cluster-options.js';
import { givenEntries } from '../../../base/options/option-table.js';
import type { Cell } from '../../model/cell.js';
import { describeCommands } from './client-commands.js';
import { withDesign } from './case-design.js';
import { canonicalContention } from '../../load/loads.js';

type Varied = NonNullable<Cell['varied']>;

/**
 * Returns the varied options of each case. Only an option that some case sets counts, so a default that follows
 * from it, such as the heartbeat from the election timeout, does not.
 * @param options The cases as the caller wrote them.
 * @param cells The resolved cases, which supply the value where a case leaves an option out.
 */
export function variedOptions(options: readonly object[], cells: readonly Cell[]): Varied[] {
  const given = options.map((each) => flatten({ ...each, name: undefined }));
  const names = new Set(given.flatMap((values) => [...values.keys()]));
  const columns = cells.map((cell, at) => new Map([...effectiveOptions(cell), ...(given[at] ?? [])]));
  const varied = [...names].filter(
    (name) => new Set(columns.map((values) => values.get(name) ?? null)).size > 1,
  );
  return columns.map((values) => Object.fromEntries(varied.map((name) => [name, values.get(name) ?? null])));
}

/** Returns the resolved options of a case under the names by which a caller sets them. */
export function effectiveOptions({
  writes,
  clients,
  cluster,
  system,
  ...cell
}: Cell): Map<string, Varied[string]> {
  // A result file may lack any part of a case.
  const { voters, adaptiveTimeout, electionTimeoutMs, ...others } = { ...withDesign(cluster) };
  return flatten({
    ...cell,
    name: undefined,
    varied: undefined,
    contention: cell.contention && canonicalContention(cell),
    pauseFiles: undefined,
    isDefaultLoad: undefined,
    hasDefaultClients: undefined,
    system: system?.name,
    rate: writes?.perSecond,
    clients: writes?.clients ?? clients?.count ?? 0,
    clientIntervalMs: clients?.intervalMs,
    valueBytes: writes?.valueBytes,
    cluster: {
      ...others,
      isSnapshotAfterGiven: undefined,
      adaptiveTimeout,
      nodes: voters?.length,
      electionTimeoutMs: adaptiveTimeout ? 'adaptive' : electionTimeoutMs,
    },
  });
}

/** The members of these groups have names that are unique without the group's. */
const transparentGroups = new Set(['cluster', 'rules']);

function flatten(options: object, prefix = ''): Map<string, Varied[string]> {
  return new Map(
    Object.entries(options).flatMap(([name, value]: [string, unknown]) => {
      if (name === 'clientCommands' && Array.isArray(value))
        return [[name, describeCommands(value)] as const];
      if (isRecord(value) && transparentGroups.has(name)) return [...flatten(value)];
      if (isRecord(value) && clusterOptionTable[name]?.type === 'group')
        return [...flatten(value, `${name}.`)];
      return value === undefined ? [] : [[`${prefix}${name}`, scalarOf(value)] as const];
    }),
  );
}

/** The order of a delay's parts on the command line. */
const delayParts = ['minMs', 'maxMs', 'medianMs', 'sigma'];

/** Writes a value as on the command line: a fixed delay as a number, and another one as in `uniform:30:40`. */
export function scalarOf(value: unknown): Varied[string] {
  if (value === null || typeof value === 'number' || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return value.map(scalarOf).join('+');
  if (!isRecord(value) || value instanceof URL) return String(value);
  const { type, ...parts } = Object.fromEntries(givenEntries(value));
  if (type === 'fixed') return scalarOf(parts['ms']);
  if (typeof type === 'string') {
    const names = Object.keys(parts).toSorted((a, b) => delayParts.indexOf(a) - delayParts.indexOf(b));
    return [type, ...names.map((name) => scalarOf(parts[name]))].join(':');
  }
  const assignments = Object.entries(value).map(([name, part]) => `${name}=${scalarOf(part)}`);
  return assignments.length === 0 ? null : assignments.join(',');
}
