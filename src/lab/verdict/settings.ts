/** Groups the cases of a stress test by the settings that a user chooses between, and finds the stable ones. No side effects. */
import { canonicalContention } from '../load/loads.js';
import type { Cell } from '../model/cell.js';
import type { SweptValues } from '../result/format/stress-verdict.js';
import type { JudgedCase } from './case-verdict.js';

/** The cases that differ only in their load and in the other conditions of the test. */
export interface Setting {
  /** The swept options other than the election timeout. */
  readonly variant: SweptValues;
  /** Null for an adaptive timeout. */
  readonly timeoutMs: number | null;
  readonly cases: readonly JudgedCase[];
}

/** These options describe the test and not the cluster, so a setting must hold under each of their values. */
const conditions = new Set([
  'contention',
  'engine',
  'seed',
  'runs',
  'elections',
  'durationMs',
  'fault',
  'recovery',
  'clients',
  'clientIntervalMs',
  'clientCommands',
  'linkDelay',
  'linkLoss',
  'regions',
  'regionDelay',
  'storeDelay',
]);

/** Cases that differ in one of these options are never variants of one timeout sweep. */
const subjects = new Set(['system', 'design', 'nodes']);

/** Returns the settings from the shortest timeout to the longest, and then the adaptive ones. */
export function settingsOf(cases: readonly JudgedCase[]): Setting[] {
  const cells = cases.map(({ measured }) => measured.cell);
  const swept = new Set(cells.flatMap(({ varied = {} }) => Object.keys(varied)));
  // The design determines the profile.
  if (swept.has('design')) swept.delete('profile');
  const names = [...swept].filter((name) => !conditions.has(name) && !followsTimeout(name, cells));
  const variantOf = ({ varied }: Cell): SweptValues =>
    Object.fromEntries(names.map((name) => [name, varied?.[name] ?? null]));
  const groups = groupBy(cases, ({ measured: { cell } }) => [variantOf(cell), fixedTimeoutOf(cell)]);
  const settings = groups.map((group): Setting => {
    const { cell } = group[0].measured;
    return { variant: variantOf(cell), timeoutMs: fixedTimeoutOf(cell), cases: group };
  });
  return settings.toSorted((a, b) => (a.timeoutMs ?? Number.MAX_VALUE) - (b.timeoutMs ?? Number.MAX_VALUE));
}

/**
 * Returns the settings that held with a margin under a load that tests the timeout, as did each longer timeout.
 * @param settings The settings of one variant.
 */
export function stableAmong(settings: readonly Setting[]): Setting[] {
  // An injected fault hides false elections.
  const cases = settings.flatMap((each) => each.cases).filter(({ measured }) => measured.cell.fault === null);
  const hasLoad = cases.some(({ load }) => load !== 'none');
  const tested = new Set(cases.filter(({ outcome }) => outcome !== 'notTested').map(conditionsOf));
  const isSound = (setting: Setting): boolean => {
    const own = setting.cases.filter((each) => cases.includes(each) && tested.has(conditionsOf(each)));
    const isConfirmed = own.some(
      ({ load, limitation }) => limitation === null && (load !== 'none' || !hasLoad),
    );
    const hasAll = new Set(own.map(conditionsOf)).size === tested.size;
    return isConfirmed && hasAll && own.every(({ outcome }) => outcome === 'held');
  };
  return settings.filter((setting) => {
    const longer = settings.filter(({ timeoutMs }) => (timeoutMs ?? 0) > (setting.timeoutMs ?? Infinity));
    return isSound(setting) && longer.every(isSound);
  });
}

/** Returns a text that two cases share if they have the same load, network and store delay. */
export function conditionsOf({ measured: { cell } }: JudgedCase): string {
  const { linkDelay, linkLoss = 0, regions, regionDelay, storeDelay } = cell;
  return JSON.stringify([canonicalContention(cell), linkDelay, linkLoss, regions, regionDelay, storeDelay]);
}

/** Groups items by a key of plain data, in the order in which the keys first occur. */
export function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): [Item, ...Item[]][] {
  const groups = Map.groupBy(items, (item) => JSON.stringify(keyOf(item)));
  return [...groups.values()] as [Item, ...Item[]][];
}

/** Whether an option is the timeout, or has one value for each timeout, as a heartbeat of a tenth of it does. */
function followsTimeout(name: string, cells: readonly Cell[]): boolean {
  if (subjects.has(name)) return false;
  const timeouts = groupBy(cells, fixedTimeoutOf);
  const pairs = groupBy(cells, (cell) => [fixedTimeoutOf(cell), cell.varied?.[name] ?? null]);
  return name === 'electionTimeoutMs' || pairs.length === timeouts.length;
}

function fixedTimeoutOf({ cluster }: Cell): number | null {
  return cluster.adaptiveTimeout ? null : cluster.electionTimeoutMs;
}
