/** The headline of the `stress` report. It judges a setting by its false elections and by what its clients got. */
import { minOutageMs } from '../lab/analysis/outages.js';
import { listed } from '../text/format.js';
import { inTwoLines } from '../text/two-lines.js';
import { say, type Block } from './blocks.js';
import { closestCall, isTested, type Contended } from './stress-cases.js';
import {
  describeService,
  formatShare,
  formatWait,
  servesBetter,
  serviceOf,
  type Service,
} from './stress-clients.js';
import { describeValue, timeoutOption, type Grid } from './stress-grid.js';
import { sharedPauses } from './stress-loads.js';
import { counted } from './words.js';

interface Verdict {
  /** Wordings of the headline, from the most detailed to the shortest. */
  readonly wordings: readonly string[];
  /** The cases that the headline presents as free of false elections. */
  readonly held?: readonly Contended[];
}

/** One combination of the swept cluster options, with its cases under all loads. */
interface Setting {
  readonly name: string;
  /** The swept options other than that of the grid's columns. */
  readonly variant: string;
  /** The election timeout, if it is swept and fixed. */
  readonly timeoutMs: number | null;
  readonly cases: readonly Contended[];
  readonly isComplete: boolean;
  readonly service: Service | null;
}

/** A smaller share of acknowledged writes is an outage, however short each wait was. */
const minShare = 0.9;

/**
 * Returns the headline, and a note if a case that it names came close to a false election.
 * @param isComplete Whether a case that is absent was never planned. Otherwise it counts as not measured.
 */
export function verdictBlocks(cases: readonly Contended[], grid: Grid | null, isComplete: boolean): Block[] {
  const { wordings, held = [] } = (grid && sweepVerdict(cases, grid, isComplete)) ?? countVerdict(cases);
  const call = closestCall(held);
  return [
    say(inTwoLines(...wordings), 'answer'),
    ...(call === null ? [] : [say(`The margin was small: ${call.text} (${call.of.name}).`)]),
  ];
}

/** Returns null if the sweep has no fixed timeouts, and no setting served clients better than another. */
function sweepVerdict(all: readonly Contended[], grid: Grid, isComplete: boolean): Verdict | null {
  if (!grid.isSetting) return null;
  const cases = withoutControls(all);
  const loads = loadsOf(cases);
  const shared = grid.option === timeoutOption ? sharedPauses(cases) : [];
  const judged = loadsOf(cases.filter(isTested)).filter((load) => !shared.includes(load));
  if (judged.length === 0 && shared.length > 0) {
    const figures = figuresOf(cases.filter(({ contention }) => shared.includes(contention)));
    const subjects = [listed(shared), 'the load'];
    return {
      wordings: subjects.map(
        (load) => `No timeout is confirmed, because ${load} paused all nodes together (${figures}).`,
      ),
    };
  }
  if (judged.length === 0) return null;
  const settings = settingsOf(grid, judged, isComplete);
  const count =
    judged.length < loads.length ? `${judged.length} of ${loads.length} loads` : `${loads.length} loads`;
  const places = [
    judged[0] === 'none' ? ' without contention' : ` under ${listed(judged)}`,
    ...(loads.length > 1 ? [` under ${count}`] : []),
    '',
  ];
  const fixed = settings.filter(({ timeoutMs }) => timeoutMs !== null);
  const upFrom = (from: Setting): Setting[] =>
    fixed.slice(fixed.indexOf(from)).filter(({ variant }) => variant === from.variant);
  // A timeout with false elections in its control is not stable, even if its loaded runs had none.
  const controls = settingsOf(grid, ['none'], isComplete);
  const failsIdle = ({ name }: Setting): boolean =>
    controls.some((control) => control.name === name && falseElectionsOf(control.cases) > 0);
  const shortest = fixed.find((each) => upFrom(each).every((one) => hasHeld(one) && !failsIdle(one)));
  // The setting that false elections alone would select is the one that another has to beat.
  const choice = shortest ?? fixed.at(-1);
  const tradeOff = clientVerdict(settings, choice === undefined ? settings : [choice], places);
  if (tradeOff !== null || choice === undefined) return tradeOff;
  const names = [choice.name, `${choice.timeoutMs} ms${choice.variant === '' ? '' : ' in one variant'}`];
  const word = (sentence: (name: string, place: string) => string): string[] =>
    names.flatMap((name) => places.map((place) => sentence(name, place)));
  const clients = clientsOf(choice.cases);
  if (shortest === undefined)
    return {
      wordings: word(
        (name, place) => `No timeout is confirmed${place}: ${name} ${flawOf(choice)}${clients}.`,
      ),
    };
  return {
    wordings: word((name, place) =>
      hadOutage(choice)
        ? `A timeout of ${name} avoided false elections${place}, but not an outage${clients}.`
        : `The shortest stable timeout${place} is ${name} (${figuresOf(choice.cases)}).`,
    ),
    held: upFrom(shortest).flatMap((each) => each.cases),
  };
}

/** Returns the settings in the order of the grid's columns. */
function settingsOf(
  { option, values, rows }: Grid,
  loads: readonly string[],
  isComplete: boolean,
): Setting[] {
  const judged = rows.filter(({ contention }) => loads.includes(contention));
  const variants = [...new Set(judged.map(({ variant }) => variant))];
  return values.flatMap((value, at) =>
    variants.flatMap((variant) => {
      const planned = judged.filter((row) => row.variant === variant).map((row) => row.cases[at]);
      const cases = planned.filter((each) => each !== undefined);
      if (cases.length === 0 && isComplete) return [];
      const timeoutMs = option === timeoutOption && typeof value === 'number' ? value : null;
      const name = timeoutMs === null ? describeValue(option, value) : `${timeoutMs} ms`;
      return {
        name: variant === '' ? name : `${name} with ${variant}`,
        variant,
        timeoutMs,
        cases,
        isComplete: cases.every(isTested) && (isComplete || cases.length === planned.length),
        service: serviceOf(cases),
      };
    }),
  );
}

function hasHeld({ isComplete, cases }: Setting): boolean {
  return isComplete && cases.every(({ verdict }) => verdict === 'held');
}

/** An injected fault always makes clients wait, so its cases do not count. */
function hadOutage({ cases }: Setting): boolean {
  const service = serviceOf(cases.filter(({ of }) => of.cell.fault === null));
  return service !== null && (service.share < minShare || (!service.isBound && service.waitMs > minOutageMs));
}

/** Says what rules a setting out whatever its clients got, or returns null. */
function failureOf({ cases, isComplete }: Setting): string | null {
  if (cases.some(({ runs }) => runs.some(({ violations }) => violations > 0)))
    return 'had two leaders in one term';
  if (cases.some(({ of }) => of.summary.unelected > 0)) return 'elected no leader after a fault';
  return isComplete ? null : 'was not fully tested';
}

function flawOf(setting: Setting): string {
  if (hasHeld(setting)) return 'had false elections without contention';
  return failureOf(setting) ?? `still had ${counted(falseElectionsOf(setting.cases), 'false election')}`;
}

/** Sets the setting that served clients best against a rival, if it clearly beat one. */
function clientVerdict(
  settings: readonly Setting[],
  rivals: readonly Setting[],
  places: readonly string[],
): Verdict | null {
  const beatenBy = ({ service }: Setting): Setting | undefined =>
    rivals.findLast((rival) => rival.isComplete && servesBetter(service, rival.service));
  const better = settings
    .filter((each) => failureOf(each) === null && beatenBy(each) !== undefined)
    .toSorted((a, b) => falseElectionsOf(a.cases) - falseElectionsOf(b.cases));
  const best =
    better.find((each) => !better.some(({ service }) => servesBetter(service, each.service))) ?? better[0];
  const rival = best && beatenBy(best);
  if (best === undefined || rival === undefined || rival.service === null) return null;
  const figures = figuresOf(best.cases);
  const others = `${falseElectionsOf(rival.cases)}, ${formatWait(rival.service)}, ${formatShare(rival.service)} %`;
  return {
    wordings: [
      ...places.map(
        (place) =>
          `Clients did better${place} with ${best.name} (${figures}) than with ${rival.name} (${others}).`,
      ),
      ...places.map((place) => `Clients did best${place} with ${best.name} (${figures}).`),
      `Clients did best with one of ${settings.length} settings (${figures}).`,
    ],
    held: hasHeld(best) ? best.cases : [],
  };
}

/** Sums up cases between which there is nothing to choose. */
function countVerdict(cases: readonly Contended[]): Verdict {
  if (cases.every(({ runs }) => runs.length === 0)) return { wordings: ['Nothing was measured.'] };
  const untested = cases.filter((each) => !isTested(each));
  const number = counted(untested.length, 'case');
  const caveats = [namesOf(untested, number), number].map((names) =>
    untested.length === 0 ? '' : `; not fully tested: ${names}`,
  );
  const word = (...claims: string[]): string[] =>
    claims.flatMap((claim) => caveats.map((caveat) => `${claim}${caveat}.`));
  const [worst] = cases.toSorted((a, b) => falseElectionsOf([b]) - falseElectionsOf([a]));
  const all = falseElectionsOf(cases);
  if (all > 0 && worst !== undefined) {
    const most = falseElectionsOf([worst]);
    const place =
      worst.contention === 'none'
        ? `without contention${worst.name === 'none' ? '' : ` (${worst.name})`}`
        : `under ${worst.name}`;
    const total = counted(all, 'false election');
    const clients = clientsOf(cases, withoutControls(cases).length > 1 ? 'all cases: ' : '');
    return {
      wordings: word(
        `${total}, ${most === all ? '' : `${most} of them `}${place}${clients}`,
        `${total}${clients}`,
      ),
    };
  }
  const quiet = cases.filter((each) => each.contention !== 'none' && isTested(each));
  if (quiet.length === 0)
    return untested.length > 0
      ? { wordings: word('Inconclusive') }
      : { wordings: word(`No false elections without contention${clientsOf(cases)}`), held: cases };
  const loads = loadsOf(quiet);
  const summary =
    loads.length === quiet.length
      ? `under ${counted(loads.length, 'load')}`
      : `in ${quiet.length} cases with contention`;
  const names = namesOf(quiet, '');
  const rest = `${sharedPauses(quiet).length === loads.length ? ', but all nodes paused together' : ''}${clientsOf(quiet)}`;
  const places = [...(names === '' ? [] : [` under ${names}`]), ` ${summary}`, ''];
  return { wordings: word(...places.map((place) => `No false elections${place}${rest}`)), held: quiet };
}

/** Returns the cases with a load, or all cases if none has one. */
export function withoutControls(cases: readonly Contended[]): readonly Contended[] {
  const loaded = cases.filter(({ contention }) => contention !== 'none');
  return loaded.length > 0 ? loaded : cases;
}

function loadsOf(cases: readonly Contended[]): string[] {
  return [...new Set(cases.map(({ contention }) => contention))];
}

function falseElectionsOf(cases: readonly Contended[]): number {
  return cases.reduce((sum, { of }) => sum + of.summary.falseElections, 0);
}

function figuresOf(cases: readonly Contended[]): string {
  const service = serviceOf(cases);
  return `${counted(falseElectionsOf(cases), 'false election')}${service === null ? '' : `, ${describeService(service)}`}`;
}

function clientsOf(cases: readonly Contended[], scope = ''): string {
  const service = serviceOf(cases);
  return service === null ? '' : ` (${scope}${describeService(service)})`;
}

/** Lists the names of a few cases, and returns `summary` for more. */
function namesOf(cases: readonly Contended[], summary: string): string {
  const hasCommas = cases.some(({ name }) => name.includes(','));
  return cases.length > (hasCommas ? 1 : 3) ? summary : listed(cases.map(({ name }) => name));
}
