/**
 * Compares the result, the CSV and the report of a command with what the observer saw. Both sides describe the same run,
 * so a busy machine changes the figures but not their agreement.
 */
import type { CellResult } from '../../../src/lab.js';
import {
  blockedLeaderMs,
  failoversOf,
  handoversOf,
  leaderlessMs,
  loadOf,
  writeOutageMs,
  type Failover,
} from './derive.js';
import { electionsPerCase, faultsOf, rate, type Observed } from './observe.js';
import type { Log } from './probe.js';

/** How the report words each fault. */
const verbs: Readonly<Record<string, string>> = {
  crash: 'crashes',
  kill: 'is killed',
  transfer: 'transfers leadership',
  shutdown: 'is shut down',
  remove: 'is removed',
  hang: 'hangs',
  isolate: 'is isolated',
  'cut-out': 'loses its outgoing links',
  'cut-in': 'loses its incoming links',
  'disk-stall': 'stalls on its disk',
};

/** The lab and the observer read the clock one after the other, and the thread can lose its CPU in between. */
const clockSlackMs = 25;

/** Returns one sentence for each figure on which the command and the observer disagree. */
export function disagreementsOf(observed: Observed): string[] {
  const { scenario, result, logs } = observed;
  const check = new Check(`${observed.report} ${observed.page}`);
  check.equal(
    'whether the report names the design',
    /design vanilla/u.test(observed.report),
    scenario.factors.includes('profile'),
  );
  check.equal(
    'the faults of the cases',
    [...new Set(result.cells.flatMap(({ cell }) => cell.fault ?? []))].join(),
    faultsOf(scenario).join(),
  );
  if (scenario.command !== 'bench') check.equal('the number of clusters', result.cells.length, logs.length);
  if (scenario.command === 'writes') {
    const states = result.cells.map((measured, at) =>
      checkThroughput(check, observed, measured, logs[at] as Log),
    );
    if (states.every((state) => state === 'keptUp'))
      check.equal('whether the cluster fell behind', /not keep up/u.test(observed.report), false);
    return check.found;
  }
  const latencies = result.cells.map((measured, at) => {
    const { fault } = measured.cell;
    if (fault === 'start') return checkStarts(check, measured, logs);
    const own = scenario.command === 'stress' ? logs.slice(at, at + 1) : logs;
    const seen = own
      .flatMap(failoversOf)
      .filter((each) => each.fault === (fault === 'kill' ? 'crash' : fault));
    const counted = matchFailovers(check, measured, seen);
    checkLatency(check, observed, measured, counted);
    if (scenario.command === 'stress') checkRun(check, observed, measured, logs[at] as Log, counted);
    else check.equal(`${fault}: the number of faults`, counted.length, electionsPerCase);
    return counted.map(({ latencyMs }) => latencyMs);
  });
  if (scenario.fault !== null) checkTotals(check, observed, latencies);
  return check.found;
}

/** Pairs each reported fault with one that was injected. Returns the injected faults that the figures must cover. */
function matchFailovers(
  check: Check,
  { cell, elections }: CellResult,
  seen: readonly Failover[],
): Failover[] {
  const left = [...seen];
  const slackMs = ['transfer', 'shutdown', 'remove'].includes(cell.fault ?? '') ? clockSlackMs : 0.01;
  const counted = elections
    .filter(({ fault }) => fault !== null)
    .flatMap(({ fault, leader, winner, electedMs, rounds, termSteps }) => {
      const what = `${fault} of ${leader}, won by ${winner} after ${electedMs} ms`;
      const errorOf = ({ latencyMs }: Failover): number =>
        latencyMs === (electedMs ?? Infinity) ? 0 : Math.abs(latencyMs - (electedMs ?? Infinity));
      const [exact] = left
        .filter((each) => each.leader === leader && each.winner === winner && errorOf(each) <= slackMs)
        .toSorted((a, b) => errorOf(a) - errorOf(b));
      const match = exact ?? left.find((each) => !each.isClear && each.leader === leader);
      if (match === undefined || fault !== cell.fault) {
        check.found.push(`${cell.name}: the result has a fault that the observer did not see: ${what}`);
        return [];
      }
      left.splice(left.indexOf(match), 1);
      if (match.isClear && winner !== null) {
        check.equal(`the failed rounds of ${what}`, rounds - 1, match.failedRounds);
        check.equal(`the terms of ${what}`, termSteps, match.terms);
      }
      // The sums below would add up the slack, so they use the figures that have just been confirmed.
      return { ...match, latencyMs: electedMs ?? Infinity, failedRounds: rounds - 1, terms: termSteps };
    });
  for (const missed of left.filter(({ isClear }) => isClear))
    check.found.push(`${cell.name}: the result lacks an injected fault: ${JSON.stringify(missed)}`);
  return counted;
}

function checkLatency(
  check: Check,
  { scenario, result, csv }: Observed,
  { cell, summary }: CellResult,
  counted: readonly Failover[],
): void {
  const all = counted.map(({ latencyMs }) => latencyMs);
  const won = all.filter((ms) => ms < Infinity);
  check.equal(
    `${cell.name}: the faults in the summary`,
    (summary.electedMs?.count ?? 0) + summary.unelected,
    all.length,
  );
  if (won.length === 0) return;
  check.near(`${cell.name}: the p50 in the summary`, summary.electedMs?.p50, medianOf(won));
  check.near(`${cell.name}: the maximum in the summary`, summary.electedMs?.max, Math.max(...won));
  if (scenario.command === 'stress' || result.cells.length > 1) {
    // Each option that varies has its own column.
    const varied = (['contention', 'fault'] as const).filter((name) =>
      result.cells.some((other) => other.cell[name] !== cell[name]),
    );
    const key = varied.map((name) => cell[name]).join(' ') || cell.name;
    const row = new RegExp(`Election latency, ms [^─]*─+[^─]*? ${key} ([\\d.∞]+)`, 'u');
    check.says(`${cell.name}: the p50`, row, medianOf(all));
  } else {
    check.says('the p50', /Election latency: p50 ([\d.∞]+)/u, medianOf(all));
    check.says(
      'the elections with a failed term',
      /(\d+) of \d+ elections needed more than one term/u,
      counted.filter(({ terms }) => terms > 1).length,
    );
  }
  if (scenario.command !== 'bench') return;
  const rows = csv.filter((row) => row['fault'] === cell.fault && row['falseElection'] === 'false');
  check.equal(
    `${cell.name}: the rounds in the CSV`,
    rows.map((row) => row['rounds']).join(),
    counted.map(({ failedRounds }) => failedRounds + 1).join(),
  );
  check.near(
    `${cell.name}: the p50 in the CSV`,
    medianOf(rows.map((row) => Number(row['electedMs'] || Infinity))),
    medianOf(all),
  );
}

/** Checks the sentences that cover several cases: the number of each fault, and the verdict of `--fail-above`. */
function checkTotals(
  check: Check,
  { scenario, result, report }: Observed,
  latencies: readonly (readonly number[])[],
): void {
  // The report of several benchmark cases has no such sentence.
  if (scenario.command === 'stress' || result.cells.length === 1) {
    for (const fault of faultsOf(scenario)) {
      const cases = latencies.filter((_, at) => result.cells[at]?.cell.fault === fault);
      // The sentence on a single kind of fault gives the largest count of a case.
      const isSum = faultsOf(scenario).length > 1 || fault === 'start';
      const count = isSum ? cases.flat().length : Math.max(...cases.map(({ length }) => length));
      const sentence =
        faultsOf(scenario).length > 1
          ? new RegExp(`(\\d+) × ${fault}`, 'u')
          : fault === 'start'
            ? /Cold start of (\d+) new/u
            : new RegExp(`The leader ${verbs[fault]} (?:up to )?(\\d+|once)`, 'u');
      check.says(`the number of faults of the kind ${fault}`, sentence, count);
    }
  }
  const means = latencies.map((all) => all.reduce((sum, ms) => sum + ms, 0) / all.length);
  if (!/no effective contention/u.test(report) && means.every(Number.isFinite))
    check.says(
      'the figure that the limit is applied to',
      /Election latency (?:mean|max) of ([\d.]+)/u,
      Math.max(...(scenario.command === 'stress' ? latencies.flat() : means)),
    );
}

/** The first election can be over before a caller can subscribe, so only its winner and term are compared. */
function checkStarts(check: Check, { elections }: CellResult, logs: readonly Log[]): number[] {
  const leaders = logs
    .filter(({ injections }) => injections.length === 0)
    .map(({ first }) => `${first?.id} in term ${first?.term}`);
  check.equal(
    'the first leaders',
    elections.map(({ winner, termSteps }) => `${winner} in term ${termSteps}`).join(),
    leaders.join(),
  );
  return elections.map(({ electedMs }) => electedMs ?? Infinity);
}

function checkRun(
  check: Check,
  { csv, page, result }: Observed,
  measured: CellResult,
  log: Log,
  counted: readonly Failover[],
): void {
  const {
    cell,
    runs: [run],
  } = measured;
  const row = csv[result.cells.indexOf(measured)] ?? {};
  const { least, most } = leaderlessMs(log);
  // A blocked leader is missed only when its next heartbeat is due.
  const blockedMs = cell.contention?.startsWith('hog') === true ? blockedLeaderMs(log) / 2 : 0;
  check.between(
    `${cell.name}: the time without a leader`,
    run?.withoutLeaderMs,
    Math.max(least, blockedMs) - 1,
    most + 1,
  );
  check.near(
    `${cell.name}: the time without a leader in the CSV`,
    Number(row['withoutLeaderMs']),
    run?.withoutLeaderMs ?? 0,
  );
  const ms = run?.withoutLeaderMs ?? 0;
  if (ms >= 1)
    check.equal(
      `${cell.name}: whether the page shows ${ms} ms without a leader`,
      page.split(' ').some((word) => Math.abs(Number(word) - ms) <= 0.51),
      true,
    );
  check.equal(`${cell.name}: the faults in the CSV`, Number(row['faults']), counted.length);
  if (counted.length > 0)
    check.near(
      `${cell.name}: the p50 in the CSV`,
      Number(row['electedP50Ms'] || Infinity),
      medianOf(counted.map(({ latencyMs }) => latencyMs)),
    );
}

/** Returns `keptUp` if the observer saw no backlog, other than that of an injected fault. */
function checkThroughput(
  check: Check,
  { scenario, result }: Observed,
  { cell, throughput: [run] }: CellResult,
  log: Log,
): 'keptUp' | 'unknown' {
  if (run === undefined) throw new Error(`The case "${cell.name}" has no run`);
  const isOpenLoop = !scenario.factors.includes('clients');
  const failovers = failoversOf(log);
  check.equal(`${cell.name}: the number of faults`, cell.fault === null ? 0 : 1, failovers.length);
  check.between(`${cell.name}: the handovers`, run.handovers ?? 0, handoversOf(log) - 1, handoversOf(log));
  const states = (['writes', 'reads'] as const).map((kind) => {
    const {
      perSecond,
      longestGapMs,
      ms: { count },
    } = run[kind];
    // The requests before these were the warm-up.
    const load = loadOf(log[kind].slice(-count));
    const what = `${cell.name}: ${kind}`;
    const intervalMs = isOpenLoop ? 1000 / rate : 0;
    const slackMs = 2 * clockSlackMs;
    const backlogMs = load.totalMs - load.sendingMs - intervalMs - load.firstLatencyMs;
    const longestMs = isOpenLoop
      ? Math.max(count * intervalMs, load.sendingMs + intervalMs + Math.max(0, backlogMs))
      : load.totalMs;
    const shortestMs = isOpenLoop ? count * intervalMs : load.totalMs - slackMs;
    check.between(
      `${what} per second`,
      perSecond,
      (1000 * count) / (longestMs + slackMs),
      (1000 * count) / shortestMs + 0.001,
    );
    check.between(
      `${what}: the longest gap`,
      longestGapMs,
      load.pendingMs - slackMs,
      load.betweenRepliesMs + slackMs,
    );
    const outageMs = kind === 'writes' && cell.fault !== null ? load.pendingMs : 0;
    return !isOpenLoop || backlogMs - outageMs < 0.03 * load.sendingMs;
  });
  const name = result.cells.length === 1 ? '' : `${cell.name}: `;
  const row = `─(?: [^─]*?)? ${cell.name.split(' ').at(-1)}`;
  const rates =
    result.cells.length === 1 ? /Throughput: ([\d,.]+) writes/u : new RegExp(`${row} ([\\d,.]+)`, 'u');
  check.says(`${name}the writes per second`, rates, Number(run.writes.perSecond.toPrecision(3)));
  if (cell.fault !== null) {
    const sentence = new RegExp(
      result.cells.length > 1
        ? `${row} [\\d,.]+ ([\\d.]+)`
        : `When the leader ${verbs[cell.fault]}, no write is acknowledged for ([\\d.]+)`,
      'u',
    );
    const { outageMs = run.writes.longestGapMs } = run;
    check.says(`${name}the write outage`, sentence, outageMs);
    for (const failover of failovers.filter(({ isClear }) => isClear)) {
      const { least, most } = writeOutageMs(log, failover, clockSlackMs);
      check.between(`${name}the write outage`, outageMs, least, most);
    }
  }
  return states.every(Boolean) ? 'keptUp' : 'unknown';
}

/** The lower of the two middle values, because the lab never interpolates. */
function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.ceil(values.length / 2) - 1] ?? Number.NaN;
}

/** Collects the disagreements. */
class Check {
  readonly found: string[] = [];
  readonly #report: string;

  constructor(report: string) {
    this.#report = report;
  }

  equal(what: string, reported: unknown, seen: unknown): void {
    if (reported !== seen) this.found.push(`${what}: reported ${reported}, observed ${seen}`);
  }

  between(what: string, reported: number | undefined, least: number, most: number): void {
    if (reported === undefined || !(reported >= least && reported <= most))
      this.found.push(`${what}: reported ${reported}, observed ${least.toFixed(2)} to ${most.toFixed(2)}`);
  }

  near(what: string, reported: number | undefined, seen: number, slack = 0.01): void {
    this.between(what, reported, seen - slack, seen + slack);
  }

  /** Compares the number that the pattern's group finds in the report, which rounds it. */
  says(what: string, pattern: RegExp, seen: number): void {
    const text = pattern.exec(this.#report)?.[1];
    const reported =
      text === undefined
        ? undefined
        : Number(text.replaceAll(',', '').replace('∞', 'Infinity').replace('once', '1'));
    this.near(`${what}, in the report`, reported, seen, seen >= 99 ? 0.51 : 0.06);
  }
}
