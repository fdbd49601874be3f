/**
 * Measures simulated elections per second through `electorate bench --engine simulation`, and the duration of the
 * other simulated commands. Each time includes start-up, the result file and the report.
 *
 * `node dist/bench/simulated-command.js [FOLDER]`. With FOLDER, the commands of that built checkout run in turns with
 * this build's. Without it, the command is compared with the simulator alone, which is warmed up, runs on one thread
 * and keeps no results.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveCell } from '../src/lab/run/cell.js';
import { median } from '../src/lab/result/statistics.js';
import { invariant } from '../src/raft/invariant.js';
import { SafetyChecker } from '../src/core-simulator/checks/safety.js';
import { LostLeader } from '../src/core-simulator/lost-leader.js';
import { checkTarget, printHeader, figure, size } from './support/harness.js';

const own = fileURLToPath(new URL('../..', import.meta.url));
const other = process.argv.slice(2).find((word) => word !== '--smoke');
const elections = size(100_000, 500);
const long = `bench --engine simulation --elections ${elections}`;

if (other === undefined) compareWithSimulator();
else compareWithBuild(other);

function compareWithSimulator(): void {
  printHeader('Simulated elections per second: the CLI on all cores vs. the simulator alone on one thread');
  const { cluster, linkDelay, storeDelay } = resolveCell({ engine: 'simulation' });
  invariant(linkDelay !== null && storeDelay !== null, 'a simulation has delays');
  const leader = new LostLeader({ voters: cluster.voters.length, core: cluster, linkDelay, storeDelay });
  const simulatorRate = (seed: number): number => {
    const count = size(20_000, 500);
    const startMs = performance.now();
    for (let election = 0; election < count; election += 1) {
      const world = leader.crash(seed * count + election, new SafetyChecker(leader.committed).observer());
      world.run(60_000, () => world.leader()?.state.leadership?.ready === true);
    }
    return count / ((performance.now() - startMs) / 1000);
  };
  // Warm up the JIT compiler.
  simulatorRate(0);
  const shares: number[] = [];
  for (let round = 1; round <= size(5, 1); round += 1) {
    const [simulator, command] = [simulatorRate(round), elections / secondsOf(own, long, round)];
    console.log(`simulator with invariant checks ${figure(simulator)} /s, command ${figure(command)} /s`);
    shares.push(command / simulator);
  }
  checkTarget('CLI throughput relative to the simulator', 100 * median(shares), '≥', 50, '%');
}

function compareWithBuild(folder: string): void {
  printHeader('Simulated commands: this build vs. another, in turns');
  const { ours, theirs, speedUp } = race(folder, long, size(3, 1));
  console.log(`  elections per second: ${figure(elections / ours)} vs. ${figure(elections / theirs)}`);
  checkTarget('speed relative to the other build, if that is 0.1.0', speedUp, '≥', 1.6, 'times');
  // A short run must not pay for starting the pool.
  race(folder, 'bench --engine simulation', size(3, 1));
  for (const command of ['ablate', 'figure-16']) race(folder, command, 1);
}

/** Runs a command with both builds in alternating order. Prints and returns the medians. */
function race(
  folder: string,
  command: string,
  rounds: number,
): Record<'ours' | 'theirs' | 'speedUp', number> {
  const pairs = Array.from({ length: rounds }, (_, round) =>
    round % 2 === 0
      ? { theirs: secondsOf(folder, command, round), ours: secondsOf(own, command, round) }
      : { ours: secondsOf(own, command, round), theirs: secondsOf(folder, command, round) },
  );
  const [ours, theirs] = [median(pairs.map((pair) => pair.ours)), median(pairs.map((pair) => pair.theirs))];
  const speedUps = pairs.map((pair) => pair.theirs / pair.ours);
  console.log(
    `${command}: ${figure(ours)} vs. ${figure(theirs)} s; speed-up per round: ${speedUps.map(figure).join(', ')}`,
  );
  return { ours, theirs, speedUp: median(speedUps) };
}

function secondsOf(checkout: string, command: string, seed: number): number {
  const words = [join(checkout, 'dist/src/cli/main.js'), ...command.split(' '), '--seed', String(seed)];
  const folder = mkdtempSync(join(tmpdir(), 'electorate-bench-'));
  try {
    const startMs = performance.now();
    execFileSync(process.execPath, words, { env: { ...process.env, TMPDIR: folder }, stdio: 'pipe' });
    return (performance.now() - startMs) / 1000;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
