/** The setup line of a report: the settings that all of its cases share. */
import { isDeepStrictEqual } from 'node:util';
import { resolveClusterOptions } from '../../base/options/cluster-options.js';
import { fixedDelay } from '../../base/options/delay.js';
import { designOf } from '../../base/options/designs.js';
import { designDefaults } from '../../lab/result/cases/case-design.js';
import { isLoadedBench, isStressCase, type Cell } from '../../lab/model/cell.js';
import type { Machine } from '../../lab/result/format/machine.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { describeCommands } from '../../lab/result/cases/client-commands.js';
import { wrap } from '../render/wrap.js';
import { counted } from '../words.js';
import { describeDelay } from './delay.js';
import { describeLoss, describeTopology } from './network.js';
import { describeDesign, describeModels, describeRules, describeTuning } from './protocol-options.js';
import { describeLogs } from './storage.js';
import { describeRanges, sharedRange } from './timeout-range.js';
import { caseDefaults } from '../../lab/model/case-defaults.js';
import { exceedsHour } from '../../lab/run/options/run-length.js';

/** Settings leave a setup line that is too long in this order. The first three are defaults, and the last stays. */
const importances = ['detail', 'minor', 'major', 'chosen', 'defining', 'essential'] as const;

interface Setting {
  readonly text: string;
  readonly importance: (typeof importances)[number];
}

const plainThreads = resolveClusterOptions({ placement: 'threads' });
const plainProcesses = resolveClusterOptions({ placement: 'processes' });

/** Lists all shared settings. */
export function settingOf(cells: readonly CellResult[], machine: Machine): string {
  return withUnshared(setupLine(sharedSettings(cells, machine)), cells);
}

/** Returns a setup whose shared settings fit two lines of a terminal, and the settings that it leaves out. */
export function shortSetup(cells: readonly CellResult[], machine: Machine): { line: string; rest: string[] } {
  const all = sharedSettings(cells, machine);
  const omitted = new Set<Setting>();
  const line = (): string =>
    setupLine(
      all.filter((setting) => !omitted.has(setting)),
      [...omitted].some((setting) => rank(setting) >= importances.indexOf('chosen')),
    );
  for (const setting of all.toSorted((a, b) => rank(a) - rank(b) || b.text.length - a.text.length))
    if (setting.importance !== 'essential' && wrap(line(), 80).length > 2) omitted.add(setting);
  return {
    line: withUnshared(line(), cells),
    rest: all.filter((setting) => omitted.has(setting)).map(({ text }) => text),
  };
}

/** Appends what a reader must know even if it holds for only some of the cases. */
function withUnshared(line: string, cells: readonly CellResult[]): string {
  return [line, ...describeModels(cells), ...describeRanges(cells)].join(' ');
}

function rank({ importance }: Setting): number {
  return importances.indexOf(importance);
}

/** @param lacksChoice Whether the line leaves out a setting that is not a default. */
function setupLine(settings: readonly Setting[], lacksChoice = false): string {
  return `Setup${lacksChoice ? ' (more in the HTML report)' : ''}: ${settings.map(({ text }) => text).join(', ')}.`;
}

function sharedSettings(cells: readonly CellResult[], machine: Machine): Setting[] {
  const range = sharedRange(cells);
  const plain = cells.some(({ cell }) => cell.cluster.placement === 'processes')
    ? plainProcesses
    : plainThreads;
  const all = cells.map((each) => settingsOf(each, machine, range, plain));
  const shared = (all[0] ?? []).flatMap(({ text }) => {
    const alike = all.flatMap((settings) => settings.find((each) => each.text === text) ?? []);
    // The default of one case is a choice if another case has another default.
    return alike.length < all.length ? [] : alike.toSorted((a, b) => rank(b) - rank(a)).slice(0, 1);
  });
  // A long run has no clients by default, although writes would act as heartbeats.
  const isIdle = cells.every(({ cell }) => cell.clients === null);
  const isLong = cells.some(({ cell }) => exceedsHour(cell));
  return shared.toSpliced(-1, 0, ...rated('essential', isIdle && isLong && 'no clients'));
}

/** Gives each text this importance, and skips the absent ones. */
function rated(importance: Setting['importance'], ...texts: readonly (string | false)[]): Setting[] {
  return texts.filter((text) => text !== false).map((text) => ({ text, importance }));
}

/** Rates a value as chosen unless it equals its default. */
function ifDefault(
  importance: Setting['importance'],
  value: unknown,
  byDefault: unknown,
): Setting['importance'] {
  return isDeepStrictEqual(value, byDefault) ? importance : 'chosen';
}

/**
 * @param range The range of the random timeout, if all cases share it.
 * @param plain The default options of a cluster.
 */
function settingsOf(
  { cell, hasPreparedData }: CellResult,
  { fileSystem }: Machine,
  range: string | null,
  plain: Cell['cluster'],
): Setting[] {
  const { cluster, engine, system } = cell;
  const { voters, learners, rules, adaptiveTimeout, electionTimeoutMs, heartbeatMs } = cluster;
  const defaults = designDefaults(cluster);
  const ofSize = voters.length === plain.voters.length ? 'major' : 'defining';
  const ofTimeout = electionTimeoutMs === plain.electionTimeoutMs && !adaptiveTimeout ? 'major' : 'defining';
  const ofHeartbeat = ifDefault('minor', heartbeatMs, defaults.heartbeatMs);
  const ofFolder = fileSystem?.inMemory === true ? 'major' : 'minor';
  const logs = rated(cluster.store === 'memory' ? 'chosen' : ofFolder, describeLogs(cell, fileSystem));
  const seed = rated('essential', `seed ${cluster.seed}`);
  if (system !== undefined)
    return [
      ...rated('defining', `system ${system.name}`),
      ...rated(ofSize, counted(voters.length, 'member')),
      ...rated('detail', 'one process each'),
      // An adapter decides what these mean for its system.
      ...rated(ofTimeout, `requested election timeout ${electionTimeoutMs} ms`),
      ...rated(ofHeartbeat, `requested heartbeat ${heartbeatMs} ms`),
      ...workloadOf(cell),
      ...logs,
      ...seed,
    ];
  const timeout =
    adaptiveTimeout === null
      ? `election timeout ${range ?? `${electionTimeoutMs} ms`}`
      : `adaptive election timeout between ${adaptiveTimeout.minMs} and ${adaptiveTimeout.maxMs} ms`;
  return [
    ...rated(ofSize, counted(voters.length, 'node')),
    ...rated('chosen', learners.length > 0 && counted(learners.length, 'learner')),
    ...rated(range === null ? ofTimeout : 'essential', timeout),
    ...rated(
      ifDefault('detail', cluster.successorSlotMs, defaults.successorSlotMs),
      rules.rankedSuccessors && `ranked successors ${cluster.successorSlotMs} ms apart`,
    ),
    ...rated(ofHeartbeat, `heartbeat every ${heartbeatMs} ms`),
    ...rated(designOf(cluster) === 'standard' ? 'major' : 'essential', describeDesign(cluster)),
    ...rated('defining', ...describeRules(cluster)),
    ...rated('chosen', ...describeTuning(cluster), cell.logs === 'different' && 'logs that differ'),
    ...workloadOf(cell),
    ...delayOf(cell, 'linkDelay', cell.regions === undefined ? 'messages' : 'messages within a region'),
    ...rated('defining', ...describeLoss(cell)),
    ...rated('chosen', ...describeTopology(cell)),
    ...delayOf(cell, 'storeDelay', 'writes'),
    ...(engine === 'simulation' ? rated('essential', 'virtual time') : logs),
    ...rated(
      'chosen',
      hasPreparedData === true && 'prepared data',
      cluster.placement === 'processes' && 'one process per node',
    ),
    ...rated('defining', cluster.routing === 'supervisor' && 'messages routed by the supervisor'),
    ...seed,
  ];
}

function workloadOf(cell: Cell): Setting[] {
  const { writes, clients, clientCommands } = cell;
  return [
    ...(writes === null
      ? []
      : [
          ...rated(
            ifDefault('major', writes.clients, caseDefaults.writes.clients),
            counted(writes.clients, 'client'),
          ),
          ...rated(
            'chosen',
            writes.perSecond !== undefined && `${counted(writes.perSecond, 'request')} per second`,
          ),
          ...rated(
            ifDefault('major', writes.valueBytes, caseDefaults.writes.valueBytes),
            `values of ${counted(writes.valueBytes, 'byte')}`,
          ),
        ]),
    ...rated(
      ifDefault('major', clients, isStressCase(cell) ? caseDefaults.stressClients : null),
      clients !== null && `${counted(clients.count, 'client')} writing every ${clients.intervalMs} ms`,
    ),
    ...rated(
      'chosen',
      clientCommands !== undefined && `client commands ${describeCommands(clientCommands)}`,
      isLoadedBench(cell) && `contention ${cell.contention}`,
    ),
  ];
}

/** A simulation always has both delays, whereas threads have one only on request. */
function delayOf(cell: Cell, option: 'linkDelay' | 'storeDelay', subject: string): Setting[] {
  const delay = cell[option];
  if (delay === null) return [];
  return cell.engine === 'simulation'
    ? rated(
        ifDefault(
          option === 'linkDelay' ? 'minor' : 'detail',
          delay,
          fixedDelay(caseDefaults.simulatedMs[option]),
        ),
        `${subject} taking ${describeDelay(delay)}`,
      )
    : rated('chosen', `${subject} delayed by ${describeDelay(delay)}`);
}
