/**
 * Describes how a result was measured: the options, the machine, and how far it got.
 */
import { isSimulatedControl } from '../../lab/model/cell.js';
import { isFaultInduced } from '../../lab/result/format/election.js';
import { faults, type FaultName } from '../../lab/model/faults.js';
import { listed } from '../../base/text/format.js';
import type { Machine } from '../../lab/result/format/machine.js';
import { countLeaderless } from '../../lab/result/figures/kept-leader.js';
import { completedRuns, stressRunsOf } from '../../lab/result/figures/completed-runs.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { describeCommands } from '../../lab/result/cases/client-commands.js';
import { caseAlert, resultAlerts } from '../findings/alerts.js';
import { onPage, say, type Block } from '../blocks.js';
import { areExternal, describeExternalMethod } from './external.js';
import { describeMachine } from './machine.js';
import { describeFailedLeaders } from './network.js';
import { shortSetup } from './settings.js';
import { preparedDataNotes } from './storage.js';
import { counted } from '../words.js';
import { rangeHint } from './timeout-range.js';

/** Returns a warning that says how far an interrupted experiment got, or nothing for a complete one. */
export function endedEarly(result: Result): Block[] {
  const { complete, cells } = result;
  if (complete) return [];
  const held = cells
    .filter(({ cell }) => cell.runs === null)
    .flatMap(({ elections }) => elections.filter(isFaultInduced));
  const ran = cells.flatMap((each) => [...stressRunsOf(each), ...each.throughput]);
  const found = [
    ...(held.length === 0 ? [] : [counted(held.length, 'election')]),
    ...(ran.length === 0 ? [] : [counted(ran.length, 'run')]),
  ];
  const missing = cells
    .filter((each) => !isMeasured(each) && each.failure === undefined)
    .map(({ cell }) => cell.name);
  // The name of a case in a sweep has commas of its own.
  const names = listed(missing.map((name) => (name.includes(',') ? `"${name}"` : name)));
  const rest = missing.length === 0 ? '' : ` Not measured: ${names}.`;
  return resultAlerts(
    result,
    ['endedEarly'],
    `Ended early, after ${listed(found) || 'no election'}.${cells.map(shortenedRun).join('')}${rest}`,
  );
}

/** Returns a sentence about the case's run that the interruption cut short, or nothing. */
function shortenedRun({ cell, runs, throughput, stability }: CellResult): string {
  // The control of a simulation is brief on purpose.
  if (isSimulatedControl(cell)) return '';
  const run = [...completedRuns(runs), ...(stability ? [stability] : [])].find(
    ({ durationMs }) => durationMs < (cell.durationMs ?? 0),
  );
  const subject = ` The last run${cell.name === '' ? '' : ` (${cell.name})`}`;
  const [ranS, plannedS] = [run?.durationMs, cell.durationMs].map((ms) =>
    Number(((ms ?? 0) / 1000).toFixed(1)),
  );
  if (run !== undefined) return `${subject} lasted ${ranS} s of ${plannedS} s.`;
  return throughput.some(({ interrupted }) => interrupted === true) ? `${subject} was cut short.` : '';
}

/** Names each case that failed, with the reason and how far it got. */
export function failedCases({ cells }: Result): Block[] {
  return cells.flatMap(({ cell, failure, elections, runs, throughput }) => {
    if (failure === undefined) return [];
    const done =
      cell.runs === null ? elections.filter(isFaultInduced).length : Math.max(runs.length, throughput.length);
    const after = done === 0 ? '' : ` after ${counted(done, cell.runs === null ? 'election' : 'run')}`;
    const subject = cells.length === 1 ? 'The benchmark' : `The case "${cell.name}"`;
    return caseAlert(cells, ['failed'], `${subject} failed${after}. ${failure.message}`);
  });
}

/** Whether a benchmark case has any data. The record of a failed run counts as data. */
export function isMeasured({ elections, runs, throughput }: CellResult): boolean {
  return elections.length + runs.length + throughput.length > 0;
}

/** Counts the faults that no leader followed. The headline covers them only in part. */
export function unelectedAlert({ cells }: Result): Block[] {
  const unelected = cells.reduce((sum, each) => sum + countLeaderless(each), 0);
  const text = `After ${unelected} of ${counted(countFaults(cells), 'injected fault')}, no leader was elected before the measurement ended.`;
  return caseAlert(cells, ['unelected'], text);
}

/** Cases are alternatives, so their faults are not added up. */
function describeTimes(cells: readonly CellResult[]): string {
  const counts = cells.map((each) => countFaults([each])).filter((count) => count > 0);
  const most = Math.max(...counts);
  const times = most === 1 ? 'once' : counted(most, 'time');
  if (counts.length === 1) return times;
  return `${Math.min(...counts) < most ? 'up to ' : ''}${times} per case`;
}

/** Counts the elections that followed an injected fault. */
function countFaults(cells: readonly CellResult[]): number {
  return cells.reduce((sum, { elections }) => sum + elections.filter(isFaultInduced).length, 0);
}

/** Returns the report title for a benchmark with this fault. */
export function titleOf(fault: FaultName | null): string {
  if (fault !== null && faults[fault].leader === 'none') return 'Election latency at cold start';
  return `Election latency${fault === null ? '' : ` when the leader ${faults[fault].verb}`}`;
}

/** Counts the injected faults and says how followers learn of them, which determines the failure detection time. */
export function describeFault(cells: readonly CellResult[]): string {
  const kinds = [...new Set(cells.flatMap(({ cell }) => cell.fault ?? []))];
  const [fault] = kinds;
  if (fault === undefined) return 'No fault was injected.';
  const count = countFaults(cells);
  if (count === 0) return 'No fault was measured.';
  const { leader, verb } = faults[fault];
  if (kinds.length === 1 && leader === 'none') return `Cold start of ${counted(count, 'new cluster')}.`;
  const done =
    kinds.length > 1
      ? `Faults: ${kinds.map((kind) => `${countFaults(cells.filter(({ cell }) => cell.fault === kind))} × ${kind}`).join(', ')}.`
      : `The leader ${verb} ${describeTimes(cells)}.`;
  const variesByDesign =
    fault === 'disk-stall' &&
    cells.some(
      ({ cell: { cluster } }) => cluster.rules?.pauseWhileWriting || cluster.rules?.heartbeatsIgnoreDisk,
    );
  const how = kinds.length > 1 || variesByDesign || areExternal(cells) ? undefined : detectionWords[leader];
  return [done, how ?? describeExitNotice(cells), ...describeFailedLeaders(cells)].filter(Boolean).join(' ');
}

const detectionWords: Partial<Record<(typeof faults)[FaultName]['leader'], string>> = {
  givesWay: 'Its successor campaigns at once.',
  heard: 'Its heartbeats go on for a while.',
  silent: 'Followers detect that by timeout.',
};

/**
 * Says whether followers get an exit notice when the leader thread ends, which saves a whole election
 * timeout. Returns an empty string if no fault ends a thread.
 */
export function describeExitNotice(cells: readonly CellResult[]): string {
  const ended = cells.filter(({ cell }) => cell.fault !== null && faults[cell.fault].leader === 'ended');
  if (ended.length === 0 || areExternal(cells)) return '';
  const { length } = ended.filter(({ cell }) => cell.cluster.rules.exitNotice);
  if (length === ended.length) return 'Followers get an exit notice, which a failed machine would not send.';
  return `Followers detect ${ended.length === cells.length ? 'that' : 'a crash'} by timeout${length === 0 ? '' : ', unless they get an exit notice'}.`;
}

/**
 * Explains that, over slow links, a crash is detected sooner on threads. Returns nothing for a simulation.
 */
export function lostHeartbeats({ cells }: Result): Block[] {
  const text =
    'On threads, a crash also drops the heartbeats in flight, so it is detected one link delay sooner than in ' +
    'virtual time or over a real network.';
  return cells.some(({ cell }) => cell.engine === 'threads') ? [say(text)] : [];
}

/**
 * Returns the footer of every report: the main settings and, on the page, all that is needed to repeat the run.
 */
export function conditions(result: Result): Block[] {
  const { machine, cells, version } = result;
  const { line, rest } = shortSetup(cells, machine);
  // Simulation results do not depend on the machine, so it is not named.
  const where = cells.some(({ cell }) => cell.engine === 'threads') ? [describeMachine(machine)] : [];
  const omitted = rest.length === 0 ? [] : [`Further settings: ${rest.join(', ')}.`];
  const further = [...omitted, ...rangeHint(cells), ...where].join(' ');
  const [first = [], ...others] = cells.map(({ cell }) =>
    flatten(
      cell.system === undefined
        ? {
            ...cell,
            varied: {},
            ...(cell.clientCommands && { clientCommands: describeCommands(cell.clientCommands) }),
          }
        : { system: cell.system.name, fault: cell.fault, ...cell.cluster },
    ),
  );
  const otherFacts = others.map((facts) => new Set(facts.map(String)));
  // Skip empty values: the only case of an experiment has an empty name.
  const shared = first.filter(
    (fact) => fact[1] !== '' && otherFacts.every((facts) => facts.has(String(fact))),
  );
  return [
    ...onPage({ type: 'heading', text: 'Setup', opensSetup: true }),
    say(line, 'quiet'),
    ...onPage(
      ...(further === '' ? [] : [say(further, 'quiet')]),
      ...preparedDataNotes(result),
      ...describeExternalMethod(cells),
      ...coarseTimers(machine),
    ),
    {
      type: 'fold',
      label: 'Options and machine',
      blocks: [{ type: 'facts', facts: [...shared, ...flatten({ electorate: version, ...machine })] }],
    },
  ];
}

/** Says what coarse timers mean for the figures. Returns nothing if timers are fine. */
function coarseTimers({ timerResolutionMs: ms = 1 }: Machine): Block[] {
  const text = `Timers on this machine tick every ${ms} ms. Heartbeats can be that much late, and shorter stalls are not detected.`;
  return ms > 1 ? [say(text, 'quiet')] : [];
}

/** Flattens nested options into name-value pairs, e.g. `['rules.preVote', 'true']`. */
function flatten(options: object, prefix = ''): [name: string, value: string][] {
  return Object.entries(options).flatMap(([key, value]: [string, unknown]): [string, string][] => {
    const name = `${prefix}${key}`;
    if (Array.isArray(value)) return [[name, listed(value.map(String)) || 'none']];
    if (typeof value !== 'object' || value === null) return [[name, value === null ? 'none' : String(value)]];
    return flatten(value, key === 'cluster' ? '' : `${name}.`);
  });
}
