/** The rows that check in all four runners that faults fall into pauses as often as the members are paused. */
import type { ExecutionContext } from 'ava';
import { readResult } from '../../../../src/lab.js';
import { isFaultInduced } from '../../../../src/lab/result/format/election.js';
import { exitCodeOf, folderFor, runnerOf } from '../run-command.js';
import { KernelLog } from './kernel-log.js';
import { adapter, type Row } from './row.js';

type PauseRow = Pick<Row, 'title' | 'command' | 'options'>;

/** Each load pauses a member for half of the time, deposes no leader, and has a period that divides a second. */
const loads = ['stop:250/500@n3', 'stop:167/1000@all'];
const pausedShare = 0.5;

/** Each fault starts a node's process, so a few of these rows at a time can saturate two cores and delay the pauses. */
export const clusterPauseRows: readonly PauseRow[] = [
  ...rowsOf('bench', 'a cluster', '--elections 30'),
  ...rowsOf('stress', 'a cluster', '--runs 1 --duration 45s'),
];

export const systemPauseRows: readonly PauseRow[] = [
  ...rowsOf('bench', 'a system', `--system ${adapter} --elections 30`),
  ...rowsOf('stress', 'a system', `--system ${adapter} --runs 1 --duration 60s`),
];

function rowsOf(command: Row['command'], subject: string, options: string): PauseRow[] {
  return loads.map((load) => ({
    title: `spreads the faults of ${subject} over the pauses of ${load}`,
    command,
    options: `${options} --contention ${load}`,
  }));
}

/** Runs the row's command, and checks both shares by the kernel's account. */
export async function calibratePauses(t: ExecutionContext, { command, options }: PauseRow): Promise<void> {
  const logs = folderFor(t);
  const csv = `${logs}/elections.csv`;
  using log = new KernelLog(csv);
  const line = `${options} --fault kill --election-timeout 500 --heartbeat 50 --seed 1 --csv ${csv}`;
  const { code, output, json } = await runnerOf(command)(t, line, { CALIBRATION_LOGS: logs });
  t.is(code, exitCodeOf(json), output);
  const measured = (await readResult(json)).cells.at(-1);
  t.is(measured?.faultTiming, 'spread');
  const { kills, ofKills, ofTime } = log.shares();
  const faults = measured?.elections.filter(isFaultInduced).length ?? 0;
  const figures = `${ofKills.toFixed(2)} of ${kills} kills (${faults} reported) and ${ofTime.toFixed(2)} of the time`;
  t.log(figures);
  t.true(kills >= Math.max(6, faults / 2), figures);
  // The log also covers the restarts, in which a member gets no pause and no fault is injected.
  t.true(ofTime > pausedShare / 2.5 && ofTime < pausedShare + 0.1, figures);
  // Independent moments would stay within these three standard deviations in 997 of 1,000 runs, and even ones vary less.
  t.true(Math.abs(ofKills - pausedShare) < 1.5 / Math.sqrt(kills), figures);
}
