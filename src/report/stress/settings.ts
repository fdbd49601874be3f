/** Groups the cases of a `stress` sweep by the setting of the nodes, and finds what speaks against each setting. */
import {
  describeLosses,
  eventOf,
  totalFalseElections,
  isTested,
  loadPhrase,
  type Contended,
} from './cases.js';
import { serviceOf, type Service } from './clients.js';
import { describeValue, timeoutOption, type Grid } from './grid.js';
import { closestCall } from './margin.js';
import { listed } from '../../base/text/format.js';

/** One combination of the swept cluster options. */
export interface Setting {
  readonly name: string;
  /** The swept options other than that of the grid's columns. */
  readonly variant: string;
  /** The election timeout, if it is swept and fixed. */
  readonly timeoutMs: number | null;
  /** The cases under the loads that the verdict names. */
  readonly cases: readonly Contended[];
  /** The control and the cases under other loads. They cannot confirm the setting, but they can rule it out. */
  readonly others: readonly Contended[];
  readonly isComplete: boolean;
  readonly service: Service | null;
}

/**
 * Returns the settings in the order of the grid's columns.
 * @param isComplete Whether a case that is absent was never planned.
 */
export function settingsOf(
  { option, values, rows }: Grid,
  loads: readonly string[],
  isComplete: boolean,
): Setting[] {
  const variants = new Set(rows.map(({ variant }) => variant));
  const settings: Setting[] = [];
  for (const [at, value] of values.entries()) {
    const timeoutMs = option === timeoutOption && typeof value === 'number' ? value : null;
    const name = timeoutMs === null ? describeValue(option, value) : `${timeoutMs} ms`;
    for (const variant of variants) {
      const variantRows = rows.filter((row) => row.variant === variant);
      const loadRows = variantRows.filter((row) => loads.includes(row.contention));
      const cases = casesInColumn(loadRows, at);
      const plannedCount = isComplete ? cases.length : loadRows.length;
      if (plannedCount === 0) continue;
      settings.push({
        name: variant === '' ? name : `${name} with ${variant}`,
        variant,
        timeoutMs,
        cases,
        others: casesInColumn(variantRows, at).filter((each) => !cases.includes(each)),
        isComplete: cases.every(isTested) && cases.length === plannedCount,
        service: serviceOf(cases),
      });
    }
  }
  return settings;
}

function casesInColumn(rows: Grid['rows'], at: number): Contended[] {
  return rows.map((row) => row.cases[at]).filter((each) => each !== undefined);
}

/** Treats the cases of one external system as a setting, so that it can be ranked against other systems. */
export function systemSetting(name: string, cases: readonly Contended[]): Setting {
  const isComplete = cases.length > 0 && cases.every(isTested);
  return { name, variant: '', timeoutMs: null, cases, others: [], isComplete, service: serviceOf(cases) };
}

/** Joins a setting with those of its timeout that are as stable, so that a headline singles out none of them. */
export function withEquals(choice: Setting, all: readonly Setting[], stable: readonly Setting[]): Setting {
  const peers = all.filter(({ timeoutMs }) => timeoutMs === choice.timeoutMs);
  const equals = peers.filter(
    (each) => stable.includes(each) === stable.includes(choice) && outcomeOf(each) === outcomeOf(choice),
  );
  if (equals.length === 1) return choice;
  const variant = equals.length === peers.length ? '' : listed(equals.map((each) => each.variant));
  const cases = equals.flatMap((each) => each.cases);
  return {
    ...choice,
    name: variant === '' ? `${choice.timeoutMs} ms` : `${choice.timeoutMs} ms with ${variant}`,
    variant,
    cases,
    others: equals.flatMap((each) => each.others),
    service: serviceOf(cases),
  };
}

/** Returns a value that is the same for settings that did equally well. */
function outcomeOf(setting: Setting): string | number | null {
  const failure = failureOf(setting);
  if (failure !== null) return failure;
  return totalFalseElections(setting.cases) || missingMarginOf(setting);
}

/** Returns the stable settings: nothing speaks against them, or against a longer timeout of the same variant. */
export function stableAmong<Each extends Setting>(settings: readonly Each[]): Each[] {
  return settings.filter((setting) => {
    const deciding = settings.filter((other) => other === setting || hasLongerTimeout(other, setting));
    return deciding.every((each) => instabilityOf(each) === null);
  });
}

/** Only fixed timeouts of the same variant are compared. */
function hasLongerTimeout(setting: Setting, than: Setting): boolean {
  return setting.variant === than.variant && (setting.timeoutMs ?? 0) > (than.timeoutMs ?? Infinity);
}

/** Says why a setting is not stable, as a predicate, or returns null. */
export function instabilityOf(setting: Setting): string | null {
  const failure = failureOf(setting);
  if (failure !== null) return failure;
  if (totalFalseElections(setting.cases) > 0) return `still had ${describeLosses(setting.cases)}`;
  return missingMarginOf(setting);
}

/** Whether a longer timeout could cure what speaks against a setting. */
export function isTooShort(setting: Setting): boolean {
  return totalFalseElections(setting.cases) > 0 || missingMarginOf(setting) !== null;
}

/** Says what rules a setting out whatever its clients got, or returns null. */
export function failureOf({ cases, others, isComplete }: Setting): string | null {
  const failed = [...cases, ...others].find(({ failures }) => failures.length > 0);
  if (failed !== undefined)
    return `cannot be judged, as ${failed.system ?? 'the cluster'} ${failed.failures[0]?.what}`;
  return isComplete ? null : 'was not fully tested';
}

/** Says why a longer run would have false elections that the count under the loads does not show, or returns null. */
export function missingMarginOf({ cases, others }: Setting): string | null {
  const broken = others.find((each) => totalFalseElections([each]) > 0);
  if (broken !== undefined) return `had ${eventOf(others)}s ${placeOf(broken)}`;
  const all = [...cases, ...others];
  if (all.some(({ inRecovery }) => inRecovery > 0)) return 'had false elections in the recovery';
  const where = (judged: Contended): string => (cases.includes(judged) ? '' : ` ${placeOf(judged)}`);
  const quiet = all.filter(({ verdict }) => verdict !== 'broke');
  const call = closestCall(quiet);
  if (call !== null) return `had no margin${where(call.judged)}, as ${call.text}`;
  const averted = quiet.find(({ of }) => of.summary.saved > 0);
  return averted === undefined ? null : `had no margin${where(averted)}, as a follower timed out`;
}

/** Names a case that is not under the loads of the verdict. */
function placeOf({ contention }: Contended): string {
  return loadPhrase(contention === 'none' ? contention : 'another load');
}
