/** The setup line of a report: the settings that all of its cases share. */
import { isLoadedBench } from '../../lab/model/cell.js';
import type { Machine } from '../../lab/result/machine.js';
import type { CellResult } from '../../lab/result/result.js';
import { describeCommands } from '../../lab/result/client-commands.js';
import { wrap } from '../render/wrap.js';
import { counted, jitterShareOf, percent } from '../words.js';
import { describeDelay } from './delay.js';
import { describeLoss, describeTopology } from './network.js';
import { describeRules, describeTuning } from './protocol-options.js';
import { describeLogs } from './storage.js';

/** Settings leave a setup line that is too long in this order. */
const importances = ['detail', 'minor', 'major', 'defining'] as const;

interface Setting {
  readonly text: string;
  readonly importance: (typeof importances)[number];
}

/** Lists all shared settings. */
export function settingOf(cells: readonly CellResult[], machine: Machine): string {
  return `${setupLine(sharedSettings(cells, machine))}${describeJitter(cells)}`;
}

/** Returns a setup that fits two lines of a terminal, and the settings that it leaves out. */
export function shortSetup(cells: readonly CellResult[], machine: Machine): { line: string; rest: string[] } {
  const all = sharedSettings(cells, machine);
  const rank = ({ importance }: Setting): number => importances.indexOf(importance);
  const omitted = new Set<Setting>();
  const line = (): string =>
    setupLine(
      all.filter((setting) => !omitted.has(setting)),
      omitted.size > 0,
    );
  for (const setting of all.toSorted((a, b) => rank(a) - rank(b) || b.text.length - a.text.length))
    if (wrap(line(), 80).length > 2) omitted.add(setting);
  return { line: line(), rest: all.filter((setting) => omitted.has(setting)).map(({ text }) => text) };
}

/** States the range from which the cases without ranked successors draw their timeouts, if they have one range. */
export function describeJitter(cells: readonly CellResult[]): string {
  const drawing = cells
    .filter(({ cell }) => cell.system === undefined && !cell.cluster.rules.rankedSuccessors)
    .map(({ cell }) => cell.cluster);
  const [first] = drawing;
  if (first === undefined) return '';
  const hasOneJitter = drawing.every(({ electionJitterMs }) => electionJitterMs === first.electionJitterMs);
  // The setup line already gives a jitter that all cases share.
  if (hasOneJitter && drawing.length === cells.length) return '';
  const subject = drawing.every(({ profile }) => profile === 'vanilla')
    ? 'Plain Raft'
    : 'A node without ranked successors';
  const range = (end: string): string =>
    ` ${subject} draws its timeout from T to ${end}, where T is the election timeout`;
  const share = jitterShareOf(first);
  if (drawing.every((cluster) => jitterShareOf(cluster) === share))
    return `${range(`${Number((1 + share).toPrecision(3))}T`)} (${percent(share)} jitter).`;
  return hasOneJitter
    ? `${range(`T + ${first.electionJitterMs} ms`)}. To draw from T to 2T, as etcd does, use \`--election-jitter 100%\`.`
    : '';
}

function setupLine(settings: readonly Setting[], isPartial = false): string {
  return `Setup${isPartial ? ' (in part)' : ''}: ${settings.map(({ text }) => text).join(', ')}.`;
}

function sharedSettings(cells: readonly CellResult[], machine: Machine): Setting[] {
  const [first = [], ...others] = cells.map((each) => settingsOf(each, machine));
  return first.filter(({ text }) => others.every((settings) => settings.some((each) => each.text === text)));
}

/** Gives each text this importance, and skips the absent ones. */
function rated(importance: Setting['importance'], ...texts: readonly (string | false)[]): Setting[] {
  return texts.filter((text) => text !== false).map((text) => ({ text, importance }));
}

function settingsOf({ cell, hasPreparedData }: CellResult, { fileSystem }: Machine): Setting[] {
  const { cluster, engine, writes, clients, clientCommands, linkDelay, storeDelay, system } = cell;
  const isOnDisk = cluster.store !== 'memory' && fileSystem?.inMemory !== true;
  const logs = rated(isOnDisk ? 'minor' : 'major', describeLogs(cell, fileSystem));
  const writers =
    clients !== null && `${counted(clients.count, 'client')} writing every ${clients.intervalMs} ms`;
  const load = isLoadedBench(cell) && `contention ${cell.contention}`;
  const seed = rated('defining', `seed ${cluster.seed}`);
  if (system !== undefined)
    return [
      ...rated('defining', `system ${system.name}`, counted(cluster.voters.length, 'member')),
      ...rated('detail', 'one process each'),
      // An adapter decides what these mean for its system.
      ...rated('defining', `requested election timeout ${cluster.electionTimeoutMs} ms`),
      ...rated('minor', `requested heartbeat ${cluster.heartbeatMs} ms`),
      ...rated('major', writers, load),
      ...logs,
      ...seed,
    ];
  const { voters, learners, rules, adaptiveTimeout } = cluster;
  const delayed = engine === 'simulation' ? 'taking' : 'delayed by';
  const timeout =
    adaptiveTimeout === null
      ? `election timeout ${cluster.electionTimeoutMs} ms`
      : `adaptive election timeout between ${adaptiveTimeout.minMs} and ${adaptiveTimeout.maxMs} ms`;
  return [
    ...rated('defining', counted(voters.length, 'node')),
    ...rated('major', learners.length > 0 && counted(learners.length, 'learner')),
    ...rated('defining', timeout),
    ...(rules.rankedSuccessors
      ? rated('detail', `ranked successors ${cluster.successorSlotMs} ms apart`)
      : rated('minor', `jitter up to ${cluster.electionJitterMs} ms`)),
    ...rated('minor', `heartbeat every ${cluster.heartbeatMs} ms`),
    ...rated('defining', ...describeRules(cluster)),
    ...rated(
      'major',
      ...describeTuning(cluster),
      cell.logs === 'different' && 'logs that differ',
      writes !== null && counted(writes.clients, 'client'),
      writes?.perSecond !== undefined && `${counted(writes.perSecond, 'request')} per second`,
      writes !== null && `values of ${counted(writes.valueBytes, 'byte')}`,
      writers,
      clientCommands !== undefined && `client commands ${describeCommands(clientCommands)}`,
      load,
      linkDelay !== null &&
        `messages ${cell.regions === undefined ? '' : 'within a region '}${delayed} ${describeDelay(linkDelay)}`,
    ),
    ...rated('defining', ...describeLoss(cell)),
    ...rated('major', ...describeTopology(cell)),
    // A simulation always has a write delay, whereas threads have one only on request.
    ...rated(
      engine === 'simulation' ? 'minor' : 'major',
      storeDelay !== null && `writes ${delayed} ${describeDelay(storeDelay)}`,
    ),
    ...(engine === 'simulation' ? rated('defining', 'virtual time') : logs),
    ...rated(
      'major',
      hasPreparedData === true && 'prepared data',
      cluster.placement === 'processes' && 'one process per node',
      cluster.routing === 'supervisor' && 'messages routed by the supervisor',
    ),
    ...seed,
  ];
}
