/**
 * Words the effects of a load that a count of false elections hides: a pause of all nodes together, a load that
 * is not on the leader, and a slow leader that keeps its role.
 */
import { shellWord } from '../../base/text/shell-word.js';
import { perNodeContention } from '../../lab/load/declared-load.js';
import {
  filesThatMissedLeader,
  hasMissedLeaderByChance,
  loadsThatLeftLeader,
} from '../../lab/result/figures/loads.js';
import type { Run } from '../../lab/result/format/run.js';
import { hasFinding } from '../../lab/verdict/findings.js';
import { caseAlert } from '../findings/alerts.js';
import { onPage, say, type Block } from '../blocks.js';
import { areSystems, brieflyListed, contentionsOf, withoutControls, type Contended } from './cases.js';
import { percent } from '../words.js';
import { designOf } from '../../base/options/designs.js';
import { discountsOwnPauses } from '../../lab/result/cases/tolerance.js';

/** A leader is slow if clients wait this long on average, and this many times as long as without contention. */
const slow = { ms: 15, factor: 2 };
/** The number of election timeouts after which `slowLeaderHandover` acts. */
const handoverTimeouts = 10;

/** Whether a load or the command's own quota paused all nodes at the same moments, and their rules discount that. */
export function hadSharedPause({ of }: Contended): boolean {
  return hasFinding(of, 'sharedPause') || hasFinding(of, 'commandQuota');
}

/** Returns the value of `--contention` that applies the loads of these cases to single nodes, and to every leader. */
export function perNodeForms(cases: readonly Contended[]): string {
  return [...new Set(cases.flatMap(({ loads }) => loads.map(perNodeContention)))].join(',');
}

/** Returns the flag for {@link perNodeForms}. If that would not fit a line, the first case serves as an example. */
function perNodeFlag(cases: readonly Contended[]): string {
  const all = perNodeForms(cases);
  const contention = all.length <= 64 ? all : perNodeForms(cases.slice(0, 1));
  return `\`--contention ${shellWord(contention)}\``;
}

/**
 * Says why the loads of these cases test less than they seem to, for `stress` and `bench` alike.
 * @param testing Those of the cases that count false elections without a fault, and so test the election timeout.
 */
export function reachNotes(
  cases: readonly Contended[],
  testing: readonly Contended[],
  isComplete: boolean,
): Block[] {
  return [
    ...sharedPauseNotes(testing),
    ...leftLeaderNote(cases),
    ...followersOnlyNote(testing),
    ...missedLeaderNote(testing),
    ...missedLongestPauseNote(testing, isComplete),
  ];
}

/** Says that a shared pause proves nothing about the timeout, and names the load that does. */
function sharedPauseNotes(cases: readonly Contended[]): Block[] {
  const paused = cases.filter(({ of }) => hasFinding(of, 'sharedPause'));
  const hasSelector = paused.some(({ loads }) =>
    loads.flat().some(({ pauses, selector }) => pauses === 'together' && selector !== null),
  );
  const scope = pauseScope(cases);
  const names = brieflyListed(contentionsOf(paused));
  const remedy = hasSelector ? 'The pauses of the nodes overlap, so' : 'To pause single nodes,';
  const byLoad = `Pausing all nodes together (${names}) does not test the election timeout${scope}. ${remedy} use ${perNodeFlag(paused)}.`;
  const byQuota =
    `The CPU quota around this command paused all nodes together, which does not test the election timeout${scope}. ` +
    'Raise the quota, and pause single nodes instead, as with `--contention stop:90/100@current-leader`.';
  const reason = areSystems(cases)
    ? 'A paused follower may not count the pause toward its timeout.'
    : `A paused follower${scope} does not count the pause toward its timeout. \`advise\` assumes that only the leader pauses, and recommends a timeout longer than the pause.`;
  const blocks: Block[] = [
    ...caseAlert(cases, ['sharedPause'], byLoad),
    ...caseAlert(withoutControls(cases), ['commandQuota'], byQuota),
  ];
  if (cases.some(hadSharedPause)) blocks.push(...onPage(say(reason)));
  return blocks;
}

/** Names the cases whose followers discount their own pauses, unless all do. */
function pauseScope(cases: readonly Contended[]): string {
  const discounting = new Set<string>();
  const counting = new Set<string>();
  for (const judged of cases) {
    const { cell } = judged.of;
    if (discountsOwnPauses(cell)) discounting.add(designOf(cell.cluster));
    else counting.add(designOf(cell.cluster));
  }
  if (counting.size === 0) return '';
  const designs = [...discounting];
  if (designs.some((design) => counting.has(design)))
    return ' with the rule `runningClock` and a stall grace';
  return ` of the design ${designs.join(' or ')}`;
}

/** Says that a load stayed on a former leader, and names the load that reaches every leader. */
function leftLeaderNote(cases: readonly Contended[]): Block[] {
  const left = cases.filter(({ of }) => hasFinding(of, 'leftLeader'));
  if (left.length === 0) return [];
  const shares = left
    .flatMap(({ of }) => loadsThatLeftLeader(of))
    .map(({ ledMs, othersLedMs }) => Number(othersLedMs) / (Number(ledMs) + Number(othersLedMs)));
  const names = brieflyListed(contentionsOf(left));
  const largestShare = percent(Math.max(...shares));
  const text = `The load left the leader (${names}): a node without the load led for ${largestShare} of a run. To load every leader, use ${perNodeFlag(left)}.`;
  return caseAlert(left, ['leftLeader'], text);
}

/** Says why a load on followers confirms no timeout. Among other loads at a single timeout, only the page does. */
function followersOnlyNote(cases: readonly Contended[]): Block[] {
  const spared = cases.filter((each) => each.limitation === 'followersOnly' && !hasMissedLeader(each));
  if (spared.length === 0) return [];
  const note = say(
    `A load on followers (${brieflyListed(contentionsOf(spared))}) does not test the election timeout, because a loaded node can become the leader. To test that, use ${perNodeFlag(spared)}.`,
  );
  const timeouts = new Set(cases.map(({ of }) => of.cell.cluster.electionTimeoutMs));
  const isAmongOtherLoads = spared.length < withoutControls(cases).length;
  return timeouts.size === 1 && isAmongOtherLoads ? onPage(note) : [note];
}

/** Says that a run was too short for a random pause to hit the leader. */
function missedLeaderNote(cases: readonly Contended[]): Block[] {
  const spared = cases.filter(hasMissedLeader);
  if (spared.length === 0) return [];
  const names = brieflyListed(contentionsOf(spared));
  const text = `No pause hit a leader in a run of ${names}, so it confirms no timeout. Use a longer \`--duration\`, or \`@current-leader\`.`;
  return [say(text)];
}

/** Says that the longest pause of a file hit no leader, and how to make it hit one. */
function missedLongestPauseNote(cases: readonly Contended[], isComplete: boolean): Block[] {
  const spared = cases.filter(({ of }) => hasFinding(of, 'missedLongestPause'));
  const names = new Set<string>();
  let isShort = false;
  for (const { of: result } of spared) {
    const runMs = result.cell.durationMs ?? Infinity;
    for (const file of filesThatMissedLeader(result)) {
      names.add(file.name);
      if (runMs < file.durationMs) isShort = true;
    }
  }
  let text = `The longest pause of ${brieflyListed([...names])} hit no leader, so the run confirms no timeout.`;
  if (isComplete)
    text += ` Replay the whole file${isShort ? ', without `--duration`,' : ''} on \`@current-leader\`.`;
  return caseAlert(spared, ['missedLongestPause'], text);
}

/** Whether chance has kept every pause of a run from the leader. */
function hasMissedLeader({ limitation, loads }: Contended): boolean {
  return limitation === 'followersOnly' && loads.flat().some(hasMissedLeaderByChance);
}

/** Suggests `slowLeaderHandover` if a loaded leader kept its role while writes were slow, and no case has the rule. */
export function slowLeaderNote(cases: readonly Contended[]): Block[] {
  if (areSystems(cases)) return [];
  if (cases.some(({ of }) => of.cell.cluster.rules.slowLeaderHandover === true)) return [];
  const controls = cases.filter(({ contention }) => contention === 'none').flatMap(({ runs }) => runs);
  const controlDelaysMs = controls.map(({ series }) => meanOf(series?.clientMs ?? []));
  // The fastest control is the one that the machine disturbed least.
  const [idleMs = 0] = controlDelaysMs.toSorted((a, b) => a - b);
  const slowMs = Math.max(slow.ms, slow.factor * idleMs);
  const found = cases.filter(
    (each) => !hadSharedPause(each) && each.runs.some((run) => hadSlowLeader(each, run, slowMs)),
  );
  if (found.length === 0) return [];
  const where = found.length === 1 ? found[0]?.name : brieflyListed(contentionsOf(found));
  const text = `A slow leader kept its role and delayed writes (${where}). Try \`stress\` with \`--rule slowLeaderHandover=off,on\`.`;
  return [say(text)];
}

function hadSlowLeader(judged: Contended, run: Run, slowMs: number): boolean {
  const { series, durationMs } = run;
  if (series === undefined) return false;
  const { voters, electionTimeoutMs } = judged.of.cell.cluster;
  const loaded = escapablyLoadedNodes(run, voters);
  const loadedVoters = voters.filter((id) => loaded.has(id));
  const isMinorityLoaded = 2 * loadedVoters.length < voters.length;
  const delaysMs: (number | null)[] = [];
  for (const [at, leader] of series.leader.entries()) {
    if (leader !== null && loaded.has(leader)) delaysMs.push(series.clientMs[at] ?? null);
  }
  const ledMs = delaysMs.length * series.stepMs;
  const minLedMs = Math.min(handoverTimeouts * electionTimeoutMs, durationMs / 2);
  return isMinorityLoaded && ledMs >= minLedMs && meanOf(delaysMs) >= slowMs;
}

/** A handover cannot escape a load that hits every node or follows the leader, so such a load adds no node. */
function escapablyLoadedNodes(run: Run, voters: readonly string[]): Set<string> {
  const loaded = new Set<string>();
  for (const { nodes, followsLeader } of run.loads ?? []) {
    if (followsLeader || voters.every((id) => nodes.includes(id))) continue;
    for (const id of nodes) loaded.add(id);
  }
  return loaded;
}

function meanOf(values: readonly (number | null)[]): number {
  const known = values.filter((value) => value !== null);
  return known.reduce((sum, value) => sum + value, 0) / Math.max(1, known.length);
}
