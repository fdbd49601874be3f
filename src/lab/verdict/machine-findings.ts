/** Detects what the machine did to a measurement. Each function returns whole sentences, or null. No side effects. */
import { counted, inCpus, percent } from '../../base/text/format.js';
import { measuredFaults } from '../result/figures/latency.js';
import { disturbedFaults, expectsIdleMachine, maxDisturbedShare } from '../result/figures/machine-stalls.js';
import { raisedNiceness, writesLocalLogs } from '../result/format/machine.js';
import type { Result } from '../result/format/result.js';

/** A machine counts as busy when other programs use more than this share of its CPU. */
export const busyShare = 0.2;

/** Steal time and throttling below this share of a run are too small to show in its figures. */
export const notableShare = 0.05;

/** From this share on, steal time explains stalls. Quiet virtual machines lose less. */
const stallingStealShare = 0.01;

/** From this many elections on, their stalls say more about the machine than a short sample before the run does. */
const minElectionsToJudgeMachine = 20;

/** Detects logs whose flushes reached no disk. */
export function flushesToMemory({ machine: { fileSystem }, cells }: Result): string | null {
  const cell = cells.map((each) => each.cell).find(writesLocalLogs);
  if (fileSystem?.inMemory !== true || cell === undefined) return null;
  const remedy = typeof cell.cluster.dataDir === 'string' ? '`--data-dir`' : 'TMPDIR';
  return (
    `The ${cell.system === undefined ? 'logs were' : 'temporary folder was'} in memory (${fileSystem.type}), so no flush reached a disk and writes look faster than they are. ` +
    `Set ${remedy} to a folder on a disk, and measure again.`
  );
}

/** Reads a stored result of 0.1.0, whose LevelDB stores did not flush with F_FULLFSYNC as etcd does. */
export function unequalFlushes({ machine, version, cells }: Result): string | null {
  if (version !== '0.1.0' || !String(machine.platform).startsWith('darwin')) return null;
  if (!cells.some(({ cell }) => cell.system?.name === 'etcd')) return null;
  return (
    "On macOS, a comparison with etcd favors electorate: etcd flushes with F_FULLFSYNC, which waits for the drive's " +
    'cache, and the store of electorate 0.1.0 does not.'
  );
}

/** Detects a CPU quota that throttled the measurement. */
export function describeThrottling({ machine: { cpuQuota } }: Result): string | null {
  if (!cpuQuota?.throttled) return null;
  return `A CPU quota of ${inCpus(cpuQuota.cpus)} throttled this measurement in ${percent(cpuQuota.throttled)} of its periods, so the figures describe that limit.`;
}

/** Detects steal time that is notable by itself, or that explains the stalls. */
export function describeSteal(result: Result): string | null {
  const { stolen = 0, busy } = result.machine;
  const explainsStalls =
    stolen >= stallingStealShare && busy <= busyShare && excessiveStalls(result) !== null;
  if (stolen <= notableShare && !explainsStalls) return null;
  // The warning about stalls has its own remedy.
  const remedy = excessiveStalls(result) === null ? ' Measure again later.' : '';
  return `The hypervisor withheld ${percent(stolen)} of the CPU time during this measurement.${remedy}`;
}

/** Detects stalls in so many elections that the figures are unreliable. */
export function describeStalls(result: Result): string | null {
  const stalls = excessiveStalls(result);
  if (stalls === null) return null;
  const { cells } = result;
  const scope = cells.some(({ cell }) => (cell.contention ?? 'none') !== 'none') ? ' without load' : '';
  const what = cells.some(({ cell }) => cell.system !== undefined)
    ? 'a poll over 5 ms late'
    : 'a stall (a thread over 5 ms, the disk over 20)';
  return `The machine was too busy for reliable results: ${stalls.disturbed} of ${counted(stalls.all, 'election')}${scope} (${percent(stalls.disturbed / stalls.all)}) had ${what}. ${remedyOf(result, 'other programs')}`;
}

/** Detects other programs that used the CPUs before the run, unless the stalls show whether they had an effect. */
export function describeOtherPrograms(result: Result): string | null {
  const elections = result.cells.filter(expectsIdleMachine).flatMap(measuredFaults);
  if (result.experiment === 'bench' && elections.length >= minElectionsToJudgeMachine) return null;
  const { busy } = result.machine;
  return busy > busyShare && excessiveStalls(result) === null
    ? `This machine is busy: other programs used ${percent(busy)} of its CPU. ${remedyOf(result, 'them')}`
    : null;
}

function excessiveStalls({ cells }: Result): { disturbed: number; all: number } | null {
  const exposed = cells.filter(expectsIdleMachine);
  const disturbed = exposed.flatMap(disturbedFaults).length;
  const all = exposed.flatMap(measuredFaults).length;
  return exposed[0] !== undefined && disturbed > maxDisturbedShare(exposed[0].cell) * all
    ? { disturbed, all }
    : null;
}

/** Advises only against a cause that was measured. */
function remedyOf(result: Result, programs: string): string {
  const { busy, cpuQuota, stolen = 0 } = result.machine;
  // Nothing inside a virtual machine wins back the time that its hypervisor withholds.
  if (describeSteal(result) !== null && busy <= Math.max(busyShare, 2 * stolen))
    return 'Measure again later, or on a machine with dedicated CPUs.';
  const priority = canRaisePriority(result) ? ` or use \`--niceness ${raisedNiceness}\`` : '';
  if (busy > busyShare) return `Close ${programs}${priority}, and measure again.`;
  return cpuQuota?.throttled
    ? 'Raise the CPU quota, and measure again.'
    : 'The cause is unknown, so measure again.';
}

/** Whether the command has the flag `--niceness`, would accept it from this user, and could gain from it. */
function canRaisePriority({ experiment, machine, cells }: Result): boolean {
  return (
    machine.mayRaisePriority === true &&
    ['bench', 'stress', 'ablate'].includes(experiment) &&
    cells.every(
      ({ cell: { cluster, system } }) =>
        system === undefined && cluster.hosts === null && cluster.niceness > raisedNiceness,
    )
  );
}
