/** The `advise` report: the recommended timeouts, a snippet to paste, and the measurements behind them. */
import { roundUp, type Advice } from '../../lab/result/prediction/advice.js';
import { advisedLoad, minElectionsToValidate, whyLoadUnchecked } from '../../lab/analysis/validate-advice.js';
import { librarySettings } from '../../lab/result/prediction/library-settings.js';
import type { Result } from '../../lab/result/format/result.js';
import { inMs } from '../../base/text/format.js';
import { caseAlert, resultAlerts } from '../findings/alerts.js';
import { aboutCases, onPage, say, type Block, type Report } from '../blocks.js';
import { conditions, unelectedAlert } from '../setup/conditions.js';
import { cellCurves } from '../shared.js';
import { judge } from '../stress/cases.js';
import { perNodeForms, slowLeaderNote } from '../stress/loads.js';
import { counted, percent } from '../words.js';
import { discountsOwnPauses } from '../../lab/result/cases/tolerance.js';

type Facts = Extract<Block, { type: 'facts' }>['facts'];

export function adviceReport(result: Result): Report {
  const { advice, cells } = result;
  const title = 'Recommended timeouts';
  if (advice === null)
    return {
      title,
      cells,
      blocks: [say('Ended before a recommendation was ready.', 'answer')],
    };
  const { electionTimeoutMs, heartbeatMs, predicted } = advice;
  // Leave out the cases that measured message and write latency, because they ran with other timeouts.
  const advised = cells.filter(
    ({ cell }) => cell.cluster.electionTimeoutMs === electionTimeoutMs && cell.name !== 'messages and writes',
  );
  const contention = whyLoadUnchecked(cells) === null ? advisedLoad(cells) : undefined;
  const subject = advice.given.length === 0 ? 'this machine' : 'the given values';
  const values = `election timeout ${electionTimeoutMs} ms, heartbeat ${heartbeatMs} ms, for an expected election latency of ${inMs(predicted.meanMs)}`;
  const place = contention === undefined ? '' : ` under ${contention}`;
  return {
    title,
    cells,
    blocks: [
      ...unelectedAlert(result),
      ...idleLoadWarning(cells),
      say(`Recommended for ${subject}${place}: ${values}.`, 'answer'),
      verdictOf(advice, result),
      { type: 'paste', text: configSnippet(advice) },
      ...stressNotes(result),
      ...otherRafts(advice),
      say(describeCosts(advice, cells), 'quiet'),
      ...onPage(
        { type: 'heading', text: 'Basis of the recommendation' },
        { type: 'facts', facts: reasonsOf(advice) },
        ...aboutCases(advised, cellCurves(advised)),
      ),
      // The snippet has the setup, so a terminal needs only the warnings about it.
      ...conditions(result).flatMap((block) => ('findings' in block ? block : onPage(block))),
    ],
  };
}

/** Warns if the load did not take effect while the stalls were measured, so that the advice may not cover it. */
function idleLoadWarning(cells: Result['cells']): Block[] {
  const { cell, runs = [] } = cells.find((each) => each.cell.name === 'stalls') ?? {};
  const idle = runs.find(({ exerted }) => !exerted);
  if (idle === undefined) return [];
  const text = `The contention ${cell?.contention} did not fully take effect, so these timeouts may be too short for a load that does: ${idle.evidence}.`;
  return caseAlert(cells, ['idleRun', 'unusedQuota'], text);
}

/** Says why `stress` can name a shorter timeout under the same load, and what the advice costs with a slow leader. */
function stressNotes({ cells }: Result): Block[] {
  const sampled = cells.filter(({ cell }) => cell.name === 'stalls').map(judge);
  if (sampled.length === 0) return [];
  // The cluster that samples the stalls need not have the rules that the advice is for.
  const isDiscounted = cells.every(({ cell }) => discountsOwnPauses(cell));
  const shared = sampled.filter((each) => isDiscounted && each.limitation === 'sharedPause');
  const text =
    shared.length === 0
      ? 'The advice lets a leader survive stalls that are too rare for a short run, so `stress` may name a shorter timeout.'
      : `The load paused all nodes together, which does not test the timeout, so \`stress\` may see no false election with a much shorter one. The advice covers such a pause of the leader alone, as in separate containers. To test that, run \`stress --contention ${perNodeForms(shared)}\`.`;
  return [{ ...say(text), pageOnly: shared.length === 0 }, ...slowLeaderNote(sampled)];
}

function verdictOf({ holds, meanError, reasons }: NonNullable<Result['advice']>, result: Result): Block {
  const error = `${percent(Math.abs(meanError))} ${meanError < 0 ? 'lower' : 'higher'}`;
  const deviation = [`Mean election latency was ${error} than predicted.`, ...reasons].join(' ');
  const doubt = (text: string): Block | undefined =>
    resultAlerts(result, ['adviceRefuted', 'adviceUnconfirmed'], text)[0];
  const why = whyLoadUnchecked(result.cells);
  if (why !== null) {
    const rest = holds
      ? 'Test these timeouts with `stress`.'
      : `Even so, the prediction did not hold. ${deviation}`;
    const text = `Not confirmed under ${advisedLoad(result.cells)}: ${why}. ${rest}`;
    return doubt(text) ?? say(text);
  }
  const trial = result.cells.find(({ cell }) => cell.name === 'tried');
  const count = trial?.summary.electedMs?.count ?? 0;
  const load = trial?.cell.contention ?? null;
  const where =
    trial?.cell.engine === 'simulation'
      ? 'in virtual time'
      : load === null
        ? 'on this machine'
        : `under ${load}`;
  const pace = load === null ? '' : ' (a slow restart lowers the number of crashes under load)';
  const tried = `Tested ${where} with ${counted(count, 'election')}${count < minElectionsToValidate ? pace : ''}`;
  const verdict =
    count < minElectionsToValidate ? 'too few to confirm the prediction' : 'the prediction did not hold';
  return (
    doubt(`${tried}: ${verdict}. ${deviation}`) ??
    say(`${tried}: the prediction held, within ${percent(Math.max(0.001, Math.abs(meanError)))}.`, 'good')
  );
}

function configSnippet({ basis: { wishes }, ...advice }: Advice): string {
  const { electionTimeoutMs, electionJitterMs, heartbeatMs, retryJitterMs, successorSlotMs } = advice;
  const shared = { nodes: wishes.nodes, electionTimeoutMs, electionJitterMs, heartbeatMs };
  const options =
    wishes.profile === 'vanilla'
      ? { design: "'vanilla'", ...shared }
      : { ...shared, retryJitterMs, successorSlotMs };
  const lines = Object.entries(options).map(([name, value]) => `  ${name}: ${value},`);
  return ['const cluster = await Cluster.start({', ...lines, '});'].join('\n');
}

/** Lists each library's settings, and the commands that measure them with the times on which the advice is based. */
function otherRafts(advice: Advice): Block[] {
  const { costs, wishes } = advice.basis;
  const libraries = librarySettings(advice);
  const commands = libraries.flatMap(({ model }) => {
    if (model === null) return [];
    const flags = Object.entries({
      design: model.design,
      'election-timeout': model.electionTimeoutMs,
      heartbeat: model.heartbeatMs,
      'election-jitter': model.electionJitterMs,
      'quorum-patience': model.quorumPatience,
      engine: 'simulation',
      nodes: wishes.nodes,
      'link-delay': Number(costs.delayMs.toFixed(3)),
      'store-delay': Number(costs.writeMs.toFixed(3)),
    }).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag} ${value}`));
    return `electorate bench ${flags.join(' ')}`;
  });
  return [
    {
      type: 'heading',
      text: 'Settings for other Raft implementations, and commands that measure their models',
    },
    { type: 'facts', facts: libraries.map(({ library, settings }) => [library, settings]) },
    { type: 'paste', text: commands.join('\n') },
  ];
}

function describeCosts({ given, basis }: NonNullable<Result['advice']>, cells: Result['cells']): string {
  const watchedMs = cells.find(({ cell }) => cell.name === 'stalls')?.runs[0]?.durationMs;
  const { delayMs, writeMs, stalls } = basis.costs;
  const origin = (what: (typeof given)[number]): string => (given.includes(what) ? 'given' : 'measured');
  const stalled =
    stalls === null
      ? `up to ${inMs(basis.wishes.toleratedStallMs)}, given`
      : `${stalls.lengthsMs.length === 0 ? `all below ${inMs(stalls.leastMs)}` : `up to ${inMs(Math.max(...stalls.lengthsMs))}`} in ${Number(((watchedMs ?? stalls.watchedMs / basis.wishes.nodes) / 1000).toFixed(1))} s, measured`;
  const toleratedStallMs = longestToleratedMs(basis.wishes);
  const ofLoad =
    stalls !== null && toleratedStallMs > 0
      ? `; the load stalls a node or its disk for up to ${inMs(toleratedStallMs)}`
      : '';
  return `Basis: round-trip time ${inMs(2 * delayMs)}, ${origin('roundTripMs')}; disk write ${inMs(writeMs)}, ${origin('flushMs')}; thread stalls ${stalled}${ofLoad}.`;
}

function reasonsOf(advice: NonNullable<Result['advice']>): Facts {
  const { expected, predicted, electionTimeoutMs, heartbeatMs } = advice;
  const { wishes, leastTimeoutMs } = advice.basis;
  const rate = expected.falseElectionsPerHour;
  const timeout = [
    `at least ${inMs(leastTimeoutMs)}, to cover 10 × (round trip + disk write)${longestToleratedMs(wishes) > 0 ? ' and the stalls with a margin' : ''}`,
  ];
  if (electionTimeoutMs > roundUp(leastTimeoutMs))
    timeout.push(`raised to ${inMs(electionTimeoutMs)} for the longer stalls that the measured ones predict`);
  if (rate !== null)
    timeout.push(`expect ${counted(Number(rate.toPrecision(2)), 'false election')} per hour`);
  return Object.entries({
    'election timeout': timeout.join('; '),
    heartbeat: `tolerates ${wishes.lostHeartbeats} lost in a row: a heartbeat can be ${inMs(electionTimeoutMs - heartbeatMs)} late without causing an election`,
    'election latency': `mean ${inMs(predicted.meanMs)}, p99 ${inMs(predicted.p99Ms)}, when followers detect a crash by timeout`,
  });
}

function longestToleratedMs({ toleratedStallMs, toleratedWriteMs = 0 }: Advice['basis']['wishes']): number {
  return Math.max(toleratedStallMs, toleratedWriteMs);
}
