/** The parser for `--contention`. The syntax is `KIND:LEVEL`, with `+` between loads that run together, or `none`. */
import { availableParallelism } from 'node:os';
import { refuseOption } from '../../base/options/option-table.js';
import type { DutyCycle } from '../../cluster/pause-schedule.js';
import type { NodeId } from '../../raft/brands.js';
import { declareLoad, type DeclaredLoad, type Traits } from './declared-load.js';
import type { LoadGenerator } from './load-generator.js';
import { parseDutyCycle, type Level } from './level.js';
import { contentions } from './kinds.js';

export interface Contention {
  /** The contention as the user wrote it. */
  readonly text: string;
  /** The loads that run together. Empty for `none`. */
  readonly generators: readonly LoadGenerator[];
}

/**
 * Parses a contention, and validates everything that does not depend on the cluster.
 *
 * @param cores The CPU count that `2x` and quota limits refer to.
 * @throws {ElectorateError} `invalidOption`
 */
export function readContention(text: string, cores: number = availableParallelism()): Contention {
  const written = text.trim();
  if (written === 'none') return { text: written, generators: [] };
  if (written.includes(','))
    refuseOption('contention', written, 'to describe one case, without commas (`+` combines loads)');
  const generators = partsOf(written).map(({ entry, word, amount, target }) => {
    if (entry === undefined) {
      const forms = Object.values(contentions).flatMap((each) => each.forms);
      return refuseOption('contention', word, `to be \`none\` or like ${forms.join(', ')}`);
    }
    return entry.read({ word, amount, target, cores });
  });
  for (const [at, generator] of generators.entries()) {
    if (generators.slice(0, at).some((earlier) => clashes(earlier, generator))) {
      refuseOption('contention', written, `to have \`${generator.kind}\` at most once per target`);
    }
  }
  const [shared, own] = ['hold', 'beginIn'].map((way) =>
    generators.find((each) => way in each && each.kind !== 'stop'),
  );
  if (shared !== undefined && own !== undefined) {
    const remedy = shared.kind === 'quota' ? 'give the quota a target too' : 'use stop instead of freeze';
    refuseOption(
      'contention',
      written,
      `not to combine ${own.text} with one cgroup around all nodes (${remedy})`,
    );
  }
  return { text: written, generators };
}

/**
 * Returns what each load of a contention declares, in the order of its generators. It validates nothing, because the
 * text may come from a result of another machine or release.
 *
 * @param ids The cluster's nodes. Without them, pauses of single nodes are taken not to overlap.
 */
export function declaredLoads(text: string, ids: readonly string[] = []): DeclaredLoad[] {
  if (text.trim() === 'none') return [];
  const unknown: Traits = { pauses: false, isLimit: false, perNode: null };
  return partsOf(text).map(({ kind, entry, target, ...level }) =>
    declareLoad(kind, entry ?? unknown, level, entry?.modifier?.test(target ?? '') ? null : target, ids),
  );
}

/** Returns for how long each periodic load of a contention is active in one period. It validates nothing either. */
export function pauseLengthsMs(text: string): number[] {
  return partsOf(text).flatMap(({ entry, amount }) =>
    entry?.isLimit === true ? [] : (parseDutyCycle(amount)?.forMs ?? []),
  );
}

/** A load that pauses nodes or stalls their disks. */
export interface DeclaredPause extends Pick<DeclaredLoad, 'text' | 'kind' | 'selector'> {
  readonly cycle: DutyCycle;
}

/** Returns the loads of a contention that a simulation can apply too. It validates nothing either. */
export function declaredPauses(text: string): DeclaredPause[] {
  return partsOf(text).flatMap(({ kind, word, amount, target }) => {
    const cycle = ['hog', 'stop', 'freeze', 'disk'].includes(kind) ? parseDutyCycle(amount) : null;
    return cycle === null ? [] : { text: word, kind, selector: target, cycle };
  });
}

function partsOf(
  text: string,
): (Omit<Level, 'cores'> & { kind: string; entry: (typeof contentions)[string] | undefined })[] {
  return text.split('+').map((part) => {
    const word = part.trim();
    const [, name = '', amount = '', target = null] = /^([^:]*):?([^@]*)(?:@(.*))?$/su.exec(word) ?? [];
    const kind = name.toLowerCase();
    const entry = Object.hasOwn(contentions, kind) ? contentions[kind] : undefined;
    return { kind, entry, word, amount, target };
  });
}

/** Whether a load acts on the processes of single nodes, so that each node needs its own. */
export function needsProcesses({ generators }: Contention): boolean {
  return generators.some((generator) => 'beginIn' in generator);
}

/**
 * @throws {ElectorateError} `invalidOption` if the contention targets an unknown node, or a follower in a
 * single-node cluster.
 */
export function checkNodes({ text, generators }: Contention, ids: readonly NodeId[]): void {
  for (const { nodes } of generators) {
    if (nodes === 'follower' && ids.length < 2) {
      refuseOption('contention', text, 'not to target @follower in a single-node cluster');
    }
    if (nodes === null || typeof nodes === 'string') continue;
    const unknown = nodes.find((id) => !ids.includes(id));
    if (unknown !== undefined) {
      refuseOption(
        'contention',
        text,
        `to name only nodes of the cluster (${ids.join(', ')}) or one of @current-leader, @all, @leader and @follower, not \`${unknown}\``,
      );
    }
  }
}

function clashes(a: LoadGenerator, b: LoadGenerator): boolean {
  if (a.kind !== b.kind) return false;
  if (a.nodes === null || b.nodes === null) return true;
  if (typeof a.nodes !== 'string' && typeof b.nodes !== 'string') {
    const others: readonly NodeId[] = b.nodes;
    return a.nodes.some((id) => others.includes(id));
  }
  return (
    !(a.nodes === 'leader' && b.nodes === 'follower') && !(a.nodes === 'follower' && b.nodes === 'leader')
  );
}

/** A simulation leaves out no pause, so shorter periods would keep it in one trial almost for ever. */
const minSimulatedPeriodMs = 1;

/** @throws {ElectorateError} `invalidOption` if the engine cannot apply one of the loads. */
export function checkEngine(
  { text, generators }: Contention,
  isSimulated: boolean,
  hasClients: boolean,
): void {
  if (!isSimulated) {
    const fixed = text.replaceAll(':~', ':');
    if (fixed === text) return;
    refuseOption(
      'contention',
      text,
      `to have pauses of a fixed length, as in ${fixed} (only a simulation draws random lengths: see \`engine\`)`,
    );
  }
  for (const load of generators) {
    if (load.simulated?.pauses === 'disk' && !hasClients)
      refuseOption(
        'contention',
        load.text,
        'to come with `clients` of at least 1 in a simulation, because a disk stall delays only writes',
      );
    if (load.simulated !== undefined && load.simulated.cycle.everyMs < minSimulatedPeriodMs)
      refuseOption(
        'contention',
        load.text,
        `in a simulation to have a period of at least ${minSimulatedPeriodMs} ms`,
      );
    if (load.simulated !== undefined) continue;
    const instead =
      load.takes === 'disk'
        ? 'disk:200/~1000@all (or set `storeDelay`)'
        : 'hog:~80/~1000@all, because virtual time has no CPU to compete for';
    refuseOption('contention', text, `in a simulation to be a pause such as ${instead}`);
  }
}
