/** Says what a result has exercised of the user's state machines. No side effects. */
import { counted } from '../../base/text/format.js';
import { plainText } from '../../base/text/plain-text.js';
import { isFaultInduced } from '../result/format/election.js';
import type { CellResult, Result } from '../result/format/result.js';
import { describeCommands } from '../result/cases/client-commands.js';
import { hasFinding } from './findings.js';

/** Returns one line for each state machine and list of `clientCommands`, with the totals of their cases. */
export function describeCoverage({ cells }: Result): string[] {
  const tested = cells.filter(({ cell }) => cell.clientCommands !== undefined);
  const varying = [
    ({ cell }: CellResult): string => plainText(String(cell.cluster.stateMachine)),
    ({ cell }: CellResult): string => `with ${describeCommands(cell.clientCommands ?? [])}`,
  ].filter((describe) => new Set(tested.map(describe)).size > 1);
  const subjectOf = (measured: CellResult): string =>
    ['The state machine', ...varying.map((describe) => describe(measured))].join(' ');
  return [...new Set(tested.map(subjectOf))].map((subject) => {
    const cases = tested.filter((each) => subjectOf(each) === subject);
    return `${subject} ${describeCases(cases)}${describeUnsent(cases)}`;
  });
}

function describeCases(cases: readonly CellResult[]): string {
  if (cases.some(({ snapshots }) => snapshots === undefined))
    return 'was measured by a release that counted no snapshots, so `snapshot` and `restore` may be untested. Measure again.';
  const total = (count: (measured: CellResult) => number | undefined): number =>
    cases.reduce((sum, measured) => sum + (count(measured) ?? 0), 0);
  const faults = total(({ elections }) => elections.filter(isFaultInduced).length);
  const taken = total(({ snapshots }) => snapshots?.taken);
  const restored = total(({ snapshots }) => snapshots?.restored);
  // A run that fails loses its elections.
  const isPartial = cases.some((each) => hasFinding(each, 'runFailed'));
  const ran = `had ${isPartial ? 'at least ' : ''}${counted(total(writesOf), 'write')}, ${counted(faults, 'fault')}, ${counted(taken, 'snapshot')} and ${counted(restored, 'restore')}`;
  // A call that throws is not counted, but it was tested, and has a finding of its own.
  const mayHaveThrown = cases.some(
    (each) => hasFinding(each, 'snapshotFailed') || (taken > 0 && hasFinding(each, 'nodeFailed')),
  );
  if (restored > 0 || mayHaveThrown) return `${ran}.`;
  const untested = taken === 0 ? '`snapshot` and `restore` are' : '`restore` is';
  const isUnreached = taken === 0 && cases.every(({ cell }) => cell.cluster.isSnapshotAfterGiven === true);
  const remedy = isUnreached
    ? 'Lower `snapshotAfter`, or leave it out.'
    : 'That test needs a sound follower at the end of a run.';
  return `${ran}, so ${untested} untested. ${remedy}`;
}

/** Counts the commands that none of these cases has sent, or returns nothing. The cases have the same list. */
function describeUnsent(cases: readonly CellResult[]): string {
  const unsent = Math.min(...cases.map(({ unsentCommands = Infinity }) => unsentCommands));
  if (unsent === 0 || unsent === Infinity) return '';
  const all = counted(cases[0]?.cell.clientCommands?.length ?? 0, 'command');
  return ` The last ${unsent.toLocaleString('en')} of ${all} ${unsent === 1 ? 'was' : 'were'} never sent. Run for longer, or lower \`clientIntervalMs\`.`;
}

/** A stress test counts the writes that its table shows. The clients of a benchmark have no count of their own. */
function writesOf({ runs, appliedWrites }: CellResult): number | undefined {
  const clients = runs.flatMap((run) => run.clients ?? []);
  return clients.length === 0
    ? appliedWrites
    : clients.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
}
