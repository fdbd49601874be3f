/** Compares the figures behind the verdict of `stress` with what the observer saw of the clients and the nodes. */
import type { CellResult } from '../../../src/lab.js';
import type { Observed } from './observe.js';
import type { Log } from './probe.js';

/** The lab counts a wait from when the write was due, and reads the clock after the observer. */
const slackMs = 25;
/** The observer dates a run by its first write, which a busy machine can delay by this much. */
const edgeMs = 250;

/** Returns one sentence for each figure on which a stress test with clients and the observer disagree. */
export function verdictDisagreements({ scenario, result, logs, report }: Observed): string[] {
  if (scenario.command !== 'stress' || !scenario.factors.includes('clients')) return [];
  const found: string[] = [];
  const between = (what: string, reported: unknown, least: number, most = least): void => {
    const value = Number(String(reported).replaceAll(',', ''));
    if (!(value >= least && value <= most))
      found.push(`${what}: reported ${reported}, observed ${least} to ${most}`);
  };
  const table = /Contention [^─]*─+ [^─]*/u.exec(report)?.[0] ?? '';
  const headline = report.slice(0, report.indexOf('─'));
  for (const [at, measured] of result.cells.entries()) {
    const { cell, summary, runs } = measured;
    const seen = figuresOf(measured, logs[at] as Log);
    const { sent, acknowledged, longestWaitMs = Number.NaN } = runs[0]?.clients ?? {};
    between(`${cell.name}: the writes sent`, sent, seen.sent);
    between(`${cell.name}: the writes acknowledged`, acknowledged, seen.committed);
    between(`${cell.name}: the longest wait`, longestWaitMs, ...seen.waitMs);
    if (cell.fault === null && !scenario.factors.includes('priorities'))
      between(`${cell.name}: the false elections`, summary.falseElections, ...seen.elections);
    const checkText = (where: string, [, elections, p99, share = '100']: readonly string[]): void => {
      const percent = (100 * seen.committed) / seen.sent;
      between(
        `${cell.name}: the false elections in ${where}`,
        elections?.replace('–', '0'),
        summary.falseElections,
      );
      const p99Ms = runs[0]?.clients?.latency?.p99Ms ?? Number.NaN;
      between(`${cell.name}: the write p99 in ${where}`, p99, p99Ms - 0.51, p99Ms + 0.51);
      between(`${cell.name}: the share in ${where}`, share, percent - 0.51, percent + 0.51);
    };
    const timeoutMs = cell.cluster.electionTimeoutMs;
    const swept = scenario.timeouts === undefined ? `(?:${cell.fault} )?` : `${timeoutMs} `;
    const row = ` ${cell.contention} ${swept}(\\d+|–) [\\d.,]+ ([\\d.,]+)(?: ([\\d.]+) %)?`;
    checkText('the table', new RegExp(row, 'u').exec(table) ?? []);
    // With a fault, the report judges no timeout.
    if (cell.contention === 'none' || cell.fault !== null) continue;
    const named = new RegExp(` ${timeoutMs} ms \\((\\d+)[^)]*? ([\\d.,]+) ms, ([\\d.]+) %`, 'u').exec(
      headline,
    );
    if (named !== null) checkText('the headline', named);
    // A busy machine can also stall all nodes, so only an injected pause must be named.
    const isNamed = report.includes('Pausing all nodes together');
    if (
      isNamed
        ? !seen.isPauseShared
        : seen.isPauseShared && scenario.factors.includes('pause') && runs[0]?.exerted
    )
      found.push(`${cell.name}: a shared pause: reported ${isNamed}, observed ${seen.isPauseShared}`);
  }
  return found;
}

interface Figures {
  readonly sent: number;
  readonly committed: number;
  readonly waitMs: readonly [least: number, most: number];
  readonly elections: readonly [least: number, most: number];
  readonly isPauseShared: boolean;
}

function figuresOf({ cell, runs }: CellResult, { clientWrites, events }: Log): Figures {
  const fromMs = clientWrites[0]?.sentMs ?? 0;
  const untilMs = fromMs + (runs[0]?.durationMs ?? 0);
  const commits = clientWrites.flatMap(({ committedMs }) => committedMs ?? []).toSorted((a, b) => a - b);
  const unanswered = clientWrites.map(
    ({ sentMs }) => Math.min(commits.find((ms) => ms > sentMs) ?? Infinity, untilMs - edgeMs) - sentMs,
  );
  const silences = [...commits, untilMs].map((ms, at) => ms - (commits[at - 1] ?? fromMs - edgeMs));
  const hasElected = events.some(
    ({ type, atMs }) => type === 'elected' && atMs > fromMs + slackMs && atMs < untilMs - edgeMs,
  );
  const doubts = events.filter(({ type }) => type === 'suspected' || type === 'steppedDown');
  const stalls = events.filter((event) => event.type === 'stalled');
  const isStalled = (id: string, ms: number): boolean =>
    stalls.some(({ node, atMs, durationMs }) => node === id && atMs - durationMs <= ms && ms <= atMs);
  return {
    sent: clientWrites.length,
    committed: commits.length,
    waitMs: [Math.max(...unanswered) - slackMs, Math.max(...silences) + slackMs],
    elections: [Number(hasElected), doubts.length],
    isPauseShared: stalls.some(({ atMs, durationMs }) =>
      cell.cluster.voters.every((id) => isStalled(id, atMs - durationMs / 2)),
    ),
  };
}
