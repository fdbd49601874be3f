/** The guide's two ways to get a file of pauses: the recorder for Node.js, and the log of a JVM. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import test from 'ava';
import { readResult } from '../../src/lab/result/files/read.js';
import { resolveCell } from '../../src/lab/run/options/cell.js';
import { testRequiring } from '../support/requirements.js';
import { writeProgram } from './program.js';

const recorder = './node_modules/electorate/examples/record-pauses.js';
const block =
  'const block = (ms) => { for (const end = performance.now() + ms; performance.now() < end; ); };';

function record(folder: string) {
  return spawnSync(process.execPath, ['--import', recorder, 'service.mjs'], { cwd: folder, timeout: 60_000 });
}

function lengthsIn(folder: string, name = 'pauses.csv'): number[] {
  const rows = readFileSync(join(folder, name), 'utf8').trim().split('\n').slice(1);
  return rows.map((row) => Number(row.split(',')[1]));
}

function fileIn(folder: string, name = 'pauses.csv') {
  return resolveCell({ engine: 'simulation', contention: `hog:${join(folder, name)}@all` }).pauseFiles?.[0];
}

/** The recorder shortens a pause by at most its tick. A busy machine can lengthen one by any time. */
const covers = (stallMs: number) => (ms: number) => ms >= stallMs - 3;

const untilLogged = `import { readFileSync } from 'node:fs';
const untilLogged = async (stallMs) => {
  const covers = (row) => Number(row.split(',')[1]) >= stallMs - 3;
  while (!readFileSync('pauses.csv', 'utf8').split('\\n').some(covers)) await new Promise(setImmediate);
};`;

for (const [ending, code, status, signal] of [
  ['ends by itself', '', 0, null],
  ['exits during a stall', 'process.exit(3);', 3, null],
  ['throws during a stall', 'throw new Error("crash");', 1, null],
  ['is killed', 'await untilLogged(800); process.kill(process.pid, "SIGKILL");', null, 'SIGKILL'],
] as const)
  testRequiring('posix').serial(`the recorder logs the busy loops of a service that ${ending}`, (t) => {
    const service = `${untilLogged} ${block} block(400); await untilLogged(400); block(800); ${code}`;
    const folder = writeProgram(t, { 'service.mjs': service });
    const beganMs = performance.now();
    t.like(record(folder), { status, signal });
    const ranMs = performance.now() - beganMs;
    const lengthsMs = lengthsIn(folder);
    t.true(lengthsMs.filter(covers(400)).length >= 2, String(lengthsMs));
    t.true(covers(800)(Number(fileIn(folder)?.longestMs)));
    t.true(lengthsMs.reduce((sum, ms) => sum + ms) < ranMs);
  });

test.serial('regression: the recorder keeps the pauses of a forked child apart', (t) => {
  const folder = writeProgram(t, {
    'service.mjs': `import { fork } from 'node:child_process'; console.log(fork('child.mjs').pid);`,
    'child.mjs': `${block} block(1500);`,
  });
  const pid = Number(record(folder).stdout);
  t.true(lengthsIn(folder).every((ms) => ms < 1400));
  t.true(lengthsIn(folder, `pauses-${pid}.csv`).some((ms) => ms > 1400));
});

test.serial('a recorder that cannot write says so once, and leaves the service alone', (t) => {
  const folder = writeProgram(t, { 'service.mjs': `${block} block(50);` });
  mkdirSync(join(folder, 'pauses.csv'));
  const { status, stderr } = record(folder);
  t.is(status, 0);
  t.regex(String(stderr), /^record-pauses: .*\n$/u);
});

testRequiring('posix').serial('run alone, the recorder logs a suspension of its process', async (t) => {
  const folder = writeProgram(t, { 'pauses.csv': '' });
  const beganMs = performance.now();
  const child = spawn(process.execPath, [recorder], { cwd: folder });
  t.teardown(() => child.kill('SIGKILL'));
  const waitUntil = async (holds: () => boolean) => {
    while (!holds() && child.exitCode === null) await setTimeout(10);
  };
  await waitUntil(() => readFileSync(join(folder, 'pauses.csv')).length > 0);
  child.kill('SIGSTOP');
  // This is the length of the suspension, and no wait for the recorder.
  await setTimeout(600);
  child.kill('SIGCONT');
  await waitUntil(() => lengthsIn(folder).some((ms) => ms > 500));
  child.kill('SIGINT');
  t.deepEqual(await once(child, 'exit'), [null, 'SIGINT']);
  t.true(lengthsIn(folder).reduce((sum, ms) => sum + ms) < performance.now() - beganMs);
});

const allocating = `public class Service {
  public static void main(String[] arguments) {
    byte[][] kept = new byte[2000][];
    for (int at = 0; at < 100_000; at++) kept[at % 2000] = new byte[5000];
    System.gc();
  }
}`;

const command = './node_modules/electorate/dist/src/cli/main.js';
const replay =
  'stress --engine simulation --contention stop:gc.log@current-leader --duration 1s --election-timeout 60s --json result.json';

for (const [collector, output] of [
  ['G1', 'gc,safepoint:gc.log::filesize=0'],
  ['G1', 'gc*:file=gc.log:time,uptime,level,tags'],
  ['Z', 'gc,safepoint:gc.log::filesize=0'],
  ['Z', 'gc*:file=gc.log:uptimenanos'],
])
  testRequiring('posix', { program: 'javac' }).serial(
    `stress replays the log that -Xlog:${output} writes with ${collector}GC`,
    async (t) => {
      const cwd = writeProgram(t, { 'Service.java': allocating });
      execFileSync('java', ['-Xmx64m', `-XX:+Use${collector}GC`, `-Xlog:${output}`, 'Service.java'], {
        cwd,
      });
      const report = execFileSync(process.execPath, [command, ...replay.split(' ')], { cwd, stdio: 'pipe' });
      t.regex(String(report), /from\sgc\.log\s\(JVM\slog\)/u);
      const log = readFileSync(join(cwd, 'gc.log'), 'utf8');
      const pausesMs = [...log.matchAll(/ (?:Pause|\w+ Stall \().* ([\d.]+)ms$/gmu)].map(([, ms]) =>
        Number(ms),
      );
      const safepointsMs = [...log.matchAll(/Total: (\d+) ns/gu)].map(([, ns]) => Number(ns) / 1e6);
      const loggedMs = [...pausesMs, ...safepointsMs];
      const { cells } = await readResult(join(cwd, 'result.json'));
      const [file] = cells.flatMap(({ cell }) => cell.pauseFiles ?? []);
      const { count = 0, meanMs = 0, longestMs = 0 } = file ?? {};
      // Stops merge across rests below 2 ms, and each is rounded to a microsecond.
      t.true(count > 5 && count <= loggedMs.length);
      t.true(longestMs >= Math.max(...loggedMs) - 0.001);
      t.true(count * meanMs <= loggedMs.reduce((sum, ms) => sum + ms + 2, 0));
    },
  );
