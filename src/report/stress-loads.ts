/**
 * Recognizes the two effects of a load that a count of false elections hides: a pause of all nodes together, and a
 * slow leader that keeps its role. Loads are read as text, because a result may come from another machine or release.
 */
import type { Run } from '../lab/result/run.js';
import { listed } from '../text/format.js';
import { say, type Block } from './blocks.js';
import { hiddenGapMs, type Contended } from './stress-cases.js';

/** One part of a contention, such as `hog:100/500@leader`. */
interface Part {
  readonly kind: string;
  readonly amount: string;
  /** The node selector. It is empty if the part has none. */
  readonly target: string;
}

/** A leader is slow if clients wait this long on average, and this many times as long as without contention. */
const slow = { ms: 15, factor: 2 };
/** The number of election timeouts after which `slowLeaderHandover` acts. */
const handoverTimeouts = 10;

function partsOf(contention: string): Part[] {
  return contention.split('+').map((text) => {
    const [load = '', ...suffixes] = text.split('@').map((each) => each.trim());
    const [kind = '', amount = ''] = load.replaceAll(' ', '').split(':');
    const target = suffixes.find((each) => !/^(?:pod|nice-?\d+)$/u.test(each)) ?? '';
    return { kind: kind.toLowerCase(), amount, target };
  });
}

/** Returns the contentions that paused all nodes at the same moments, in any of these cases. */
export function sharedPauses(cases: readonly Contended[]): string[] {
  const paused = cases.filter((each) => partsOf(each.contention).some((part) => pausedAll(part, each)));
  return [...new Set(paused.map(({ contention }) => contention))];
}

function pausedAll({ kind, target }: Part, each: Contended): boolean {
  if (!['quota', 'stop', 'freeze', 'realtime'].includes(kind)) return false;
  const tookEffect = ({ exerted, series }: Run): boolean =>
    exerted ||
    (kind === 'quota' ? series?.load.throttled.some((share) => share > 0) === true : hiddenGapMs(each) > 0);
  return target === '' && each.runs.some(tookEffect);
}

/** Rewrites a contention so that its pauses hit only the leader. */
export function perNodeForm(contention: string): string {
  const texts = contention.split('+');
  const parts = partsOf(contention).map(({ kind, amount, target }, at) => {
    if (target !== '') return texts[at];
    if (kind === 'freeze' || kind === 'realtime') return `stop:${amount}@leader`;
    return ['quota', 'burners', 'stop'].includes(kind) ? `${kind}:${amount}@leader` : texts[at];
  });
  return parts.join('+');
}

/** Says that a shared pause proves nothing about the timeout, and names the load that does. */
export function sharedPauseNote(cases: readonly Contended[]): Block[] {
  const loads = sharedPauses(cases);
  if (loads.length === 0) return [];
  const forms = [...new Set(loads.map(perNodeForm))].join(',');
  const text =
    `Pausing all nodes together (${listed(loads)}) does not test the election timeout, because a paused follower does not count that time. ` +
    `To pause one node, as in separate containers, use \`--contention ${forms}\`. \`advise\` assumes that case, and recommends a timeout longer than the pause.`;
  return [say(text, 'warning')];
}

/** Suggests `slowLeaderHandover` if a loaded leader kept its role while writes were slow, and no case has the rule. */
export function slowLeaderNote(cases: readonly Contended[]): Block[] {
  if (cases.some(({ of }) => of.cell.cluster.rules.slowLeaderHandover === true)) return [];
  const controls = cases.filter(({ contention }) => contention === 'none').flatMap(({ runs }) => runs);
  // The fastest control is the one that the machine disturbed least.
  const [idleMs = 0] = controls.map(({ series }) => meanOf(series?.clientMs ?? [])).toSorted((a, b) => a - b);
  const slowMs = Math.max(slow.ms, slow.factor * idleMs);
  const shared = sharedPauses(cases);
  const found = cases.filter(
    (each) => !shared.includes(each.contention) && each.runs.some((run) => hadSlowLeader(each, run, slowMs)),
  );
  if (found.length === 0) return [];
  const where =
    found.length === 1 ? found[0]?.name : listed([...new Set(found.map((each) => each.contention))]);
  return [
    say(
      `A slow leader kept its role and delayed writes (${where}). To see whether a leadership transfer helps, run \`stress\` with \`--rule slowLeaderHandover=off,on\`.`,
    ),
  ];
}

function hadSlowLeader({ contention, of }: Contended, { series, durationMs }: Run, slowMs: number): boolean {
  if (series === undefined) return false;
  const { voters, electionTimeoutMs } = of.cell.cluster;
  const first = series.leader.find((id) => id !== null);
  // `@all` and `@current-leader` match no node here, because the next leader would be just as slow.
  const loaded = new Set(
    partsOf(contention).flatMap(({ target }) => (target === 'leader' ? (first ?? []) : target.split(':'))),
  );
  const led = series.leader.flatMap((id, at) =>
    id !== null && loaded.has(id) ? [series.clientMs[at] ?? null] : [],
  );
  return (
    2 * voters.filter((id) => loaded.has(id)).length < voters.length &&
    led.length * series.stepMs >= Math.min(handoverTimeouts * electionTimeoutMs, durationMs / 2) &&
    meanOf(led) >= slowMs
  );
}

function meanOf(values: readonly (number | null)[]): number {
  const known = values.filter((value) => value !== null);
  return known.reduce((sum, value) => sum + value, 0) / Math.max(1, known.length);
}
