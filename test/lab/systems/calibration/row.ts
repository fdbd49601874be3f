/** Runs one row of the calibration table, and checks what holds for every row. */
import { existsSync, readdirSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ExecutionContext } from 'ava';
import { readResult } from '../../../../src/lab.js';
import type { CellResult } from '../../../../src/lab/result/format/result.js';
import type { Run } from '../../../../src/lab/result/format/run.js';
import { folderFor, runnerOf } from '../run-command.js';
import { checkElections } from './check-elections.js';
import { checkRun } from './check-run.js';
import type { Switches } from './switches.js';
import { Truth } from './truth.js';

/** A service, a command with its fault, load and limits, and the right outcome. */
export interface Row {
  readonly title: string;
  readonly service: Switches;
  readonly command: 'bench' | 'stress';
  readonly leaseMs: number;
  readonly options: string;
  /** The exit code. It is null if the machine's speed decides it, and `check` must then explain it. */
  readonly code: 0 | 1 | null;
  /** What the output must contain. */
  readonly says?: readonly RegExp[];
  /** Set if the service or its adapter is so broken that there are no figures to check. */
  readonly isUnmeasurable?: true;
  /** The verdict that the last case may get. Every other case, and that one by default, must get neither. */
  readonly mayBe?: 'several leaders' | 'not tested';
  readonly check?: (t: ExecutionContext, seen: Seen) => unknown;
}

/** The outcome of a command. `measured`, `run` and `truth` are those of its last case, which follows any control. */
export interface Seen {
  readonly code: number | null;
  readonly output: string;
  readonly json: string;
  readonly measured: CellResult | undefined;
  readonly run: Run | undefined;
  readonly truth: Truth;
}

/** The path is relative, because the command line is split at spaces. */
export const adapter: string = relative('.', fileURLToPath(new URL('adapter.js', import.meta.url)));

/** Runs the row's command, and checks each reported figure against the service's log. */
export async function calibrate(t: ExecutionContext, row: Row): Promise<void> {
  const logs = folderFor(t);
  const { code, output, json } = await runnerOf(row.command)(
    t,
    `--system ${adapter} --election-timeout ${row.leaseMs} --heartbeat 50 ${row.options}`,
    { CALIBRATION_SWITCHES: JSON.stringify(row.service), CALIBRATION_LOGS: logs },
  );
  if (row.code !== null) t.is(code, row.code, output);
  for (const words of row.says ?? []) t.regex(output, words);
  t.notRegex(output, /bug in electorate|undefined|NaN/u);

  const truths = readdirSync(logs).map((_, group) => new Truth(`${logs}/${group}`));
  const cells = existsSync(json) ? (await readResult(json)).cells : [];
  const measured = cells.at(-1);
  if (row.isUnmeasurable !== true) {
    t.is(cells.length, truths.length, 'Each case must have one group');
    for (const [at, each] of cells.entries())
      checkCase(t, row, each, truths[at] as Truth, each === measured ? row.mayBe : undefined);
  }
  await row.check?.(t, {
    code,
    output,
    json,
    measured,
    run: measured?.runs[0],
    truth: truths.at(-1) as Truth,
  });
}

function checkCase(
  t: ExecutionContext,
  { service, options }: Row,
  { cell, elections, runs: [run], failure }: CellResult,
  truth: Truth,
  mayBe: Row['mayBe'],
): void {
  t.is(cell.system?.writes, service.writes);
  if (options.includes('--fault')) t.true(elections.length > 0, 'No fault was injected');
  if (cell.elections !== null && mayBe === undefined) t.is(elections.length, cell.elections);
  for (const { outageMs } of elections) t.is(outageMs === null, service.writes === 'none');
  checkElections(t, elections, truth, run === undefined);
  if (mayBe !== 'several leaders')
    t.deepEqual([failure, run?.system?.severalLeaders], [undefined, undefined]);
  if (run === undefined) return;
  if (mayBe !== 'not tested') t.is(run.system?.notTested, undefined);
  t.is(run.clients === null, service.writes === 'none' || cell.clients === null);
  checkRun(t, run, truth, elections.length);
}
