/** Builds and runs the programs in `bench/peers/`, which measure other Raft libraries. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { onExit } from 'signal-exit';
import { ownBuild } from './harness.js';

/** A program and its arguments. */
export type Command = readonly [program: string, ...words: string[]];

const goSource = join(ownBuild, 'bench', 'peers');
const javaSource = join(goSource, 'sofajraft');
/** Go would otherwise download a newer toolchain by itself. */
const env = { ...process.env, GOTOOLCHAIN: 'local' };

/** Returns the version of Go. If it is missing or too old, prints a notice and returns null. */
export function findGo(): string | null {
  const needed = /^go (\S+)$/mu.exec(readFileSync(join(goSource, 'go.mod'), 'utf8'))?.[1] ?? '';
  return findTool('etcd/raft and hashicorp/raft need', 'Go', needed, ['go', 'version']);
}

/** Returns the version of the JDK. If it or Maven is missing or too old, prints a notice and returns null. */
export function findJava(): string | null {
  const jdk = findTool('SOFAJRaft needs', 'JDK', '25', ['javac', '-version']);
  if (jdk === null) return null;
  return findTool('SOFAJRaft needs', 'Maven', '3.10', ['mvn', '-B', '-version']) === null ? null : jdk;
}

function findTool(
  whoNeeds: string,
  name: string,
  needed: string,
  [program, ...words]: Command,
): string | null {
  // An old Go cannot parse a newer `go.mod`, so ask outside the module.
  const { status, stdout, stderr } = spawnSync(program, words, { cwd: tmpdir(), env, encoding: 'utf8' });
  const found = status === 0 ? /(?:go| )(\d[\d.]*)/u.exec(stdout + stderr)?.[1] : undefined;
  if (found !== undefined && found.localeCompare(needed, 'en', { numeric: true }) >= 0)
    return `${name} ${found}`;
  const problem = found === undefined ? `\`${program}\` is not on the PATH` : `this is ${name} ${found}`;
  console.log(`Skipped: ${whoNeeds} ${name} ${needed} or later, and ${problem}.`);
  return null;
}

/** Builds the driver of etcd/raft and hashicorp/raft, which lasts until this process exits. */
export function buildGoDriver(): Command {
  const driver = join(temporaryFolder(), process.platform === 'win32' ? 'peers.exe' : 'peers');
  execFileSync('go', ['build', '-buildvcs=false', '-o', driver, '.'], {
    cwd: goSource,
    env,
    stdio: 'inherit',
  });
  return [driver];
}

/** Builds the driver of SOFAJRaft, which lasts until this process exits. Maven downloads only the first time. */
export function buildJavaDriver(): Command {
  const folder = temporaryFolder();
  const list = join(folder, 'class-path');
  const options = { cwd: javaSource, encoding: 'utf8', stdio: 'pipe' } as const;
  const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath';
  execFileSync('mvn', ['-q', '-B', goal, `-Dmdep.outputFile=${list}`], options);
  const classPath = [folder, javaSource, readFileSync(list, 'utf8')].join(delimiter);
  const sources = readdirSync(javaSource).filter((name) => name.endsWith('.java'));
  execFileSync('javac', ['-proc:none', '-cp', classPath, '-d', folder, ...sources], options);
  return [
    'java',
    // The optimizing compiler would compete with the nodes for the CPU.
    '-XX:TieredStopAtLevel=1',
    // The JVM and the RPC library must leave no statistics, logs or native code behind.
    '-XX:-UsePerfData',
    `-Duser.home=${folder}`,
    `-Djava.io.tmpdir=${folder}`,
    `--class-path=${classPath}`,
    'peers.Main',
  ];
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-peers-'));
  onExit(() => rmSync(folder, { recursive: true, force: true }), { alwaysLast: true });
  return folder;
}

/** Takes one measurement, and returns the numbers in the last line of the driver's output. */
export async function runDriver([program, ...words]: Command): Promise<number[]> {
  const running = promisify(execFile)(program, words, { timeout: 300_000 });
  const forget = onExit(() => void running.child.kill('SIGKILL'));
  const { stdout } = await running.finally(forget);
  return JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '') as number[];
}
