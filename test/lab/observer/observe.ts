/**
 * Runs a command under the observer. To observe another build, set `OBSERVED_BUILD` to the folder of its package.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Result } from '../../../src/lab.js';
import type { Log } from './probe.js';

/** The options whose pairs the observer covers. `list` adds a second fault, and `pause` suspends the process. */
export const factors = ['priorities', 'linkDelay', 'clients', 'profile', 'list', 'pause'] as const;

export type Factor = (typeof factors)[number];

export interface Scenario {
  readonly command: 'bench' | 'writes' | 'stress';
  readonly fault: string | null;
  readonly factors: readonly Factor[];
  /** A contention of `stress` other than a pause. */
  readonly contention?: string;
  /** The election timeouts that `stress` sweeps. */
  readonly timeouts?: string;
}

export interface Observed {
  readonly scenario: Scenario;
  readonly result: Result;
  /** The text report, with each run of white space as one space. */
  readonly report: string;
  /** The tables and paragraphs of the HTML page, in the same form. */
  readonly page: string;
  readonly csv: readonly Readonly<Record<string, string>>[];
  /** One log for each cluster, in the order in which they ran. */
  readonly logs: readonly Log[];
}

export const rate = 20;
export const electionsPerCase = 3;
const pauseMs = 200;
const pauseEveryMs = 1100;
const root = resolve(process.env['OBSERVED_BUILD'] ?? fileURLToPath(new URL('../../../..', import.meta.url)));

export function faultsOf({ fault, factors: given }: Scenario): string[] {
  if (fault === null) return [];
  return given.includes('list') ? [fault, fault === 'hang' ? 'isolate' : 'hang'] : [fault];
}

export function titleOf(scenario: Scenario): string {
  const { command, factors: given, contention } = scenario;
  return `${command}, fault ${faultsOf(scenario).join(',') || 'none'}, with ${[...given, ...(contention === undefined ? [] : [contention])].join(', ') || 'defaults'}`;
}

export async function observe(scenario: Scenario): Promise<Observed> {
  const folder = mkdtempSync(join(tmpdir(), 'electorate-observer-'));
  const logs = join(folder, 'logs');
  mkdirSync(logs);
  try {
    const preload = ['--import', new URL('probe.js', import.meta.url).href];
    const args = [
      ...argumentsOf(scenario),
      '--json',
      'result.json',
      '--csv',
      'result.csv',
      '--report',
      'result.html',
    ];
    const entry = pathToFileURL(join(root, 'dist/src/index.js')).href;
    const child = spawn(process.execPath, [...preload, join(root, 'dist/src/cli/main.js'), ...args], {
      cwd: folder,
      env: { ...process.env, OBSERVER_ENTRY: entry, OBSERVER_LOGS: logs, NO_COLOR: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    const suspend = async (): Promise<void> => {
      child.kill('SIGSTOP');
      await setTimeout(pauseMs);
      child.kill('SIGCONT');
    };
    const isPaused = scenario.factors.includes('pause') && scenario.command !== 'stress';
    const pauses = isPaused ? setInterval(() => void suspend(), pauseEveryMs) : undefined;
    const [code] = (await once(child, 'close').finally(() => clearInterval(pauses))) as [number | null];
    // A stress test exits with 1 if a busy machine causes false elections or hides the contention.
    if (code !== 0 && !(code === 1 && scenario.command === 'stress'))
      throw new Error(`\`${args.join(' ')}\` exited with ${code}:\n${stdout}\n${stderr}`);
    const read = (...path: string[]): string => readFileSync(join(folder, ...path), 'utf8');
    return {
      scenario,
      result: JSON.parse(read('result.json')) as Result,
      report: stdout.replaceAll(/\s+/gu, ' '),
      page: (read('result.html').match(/<(table|p)\b.*?<\/\1>/gsu) ?? [])
        .join('')
        .replaceAll(/(?:<[^>]*>|\s)+/gu, ' '),
      csv: rowsOf(read('result.csv')),
      logs: readdirSync(logs)
        .toSorted()
        .map((name) => JSON.parse(read('logs', name)) as Log),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function argumentsOf(scenario: Scenario): string[] {
  const { command, fault } = scenario;
  const has = (factor: Factor): boolean => scenario.factors.includes(factor);
  // A stress run of two seconds has too few faults for a mean.
  const limit = fault !== null && `--fail-above ${command === 'stress' ? 'max' : 'mean'}=600000ms`;
  const contention = scenario.contention ?? (has('pause') ? `stop:${pauseMs}/${pauseEveryMs}` : 'none');
  const own = {
    bench: [
      `bench --elections ${electionsPerCase}`,
      limit,
      has('clients') && '--clients 2',
      has('linkDelay') && '--link-delay 10',
    ],
    writes: [
      'bench --writes --runs 1 --duration 1s',
      has('clients') ? '--clients 4' : `--rate ${rate}`,
      has('linkDelay') && '--link-delay 100 --election-timeout 600',
    ],
    stress: [
      `stress --duration 2s --contention ${contention} --clients ${has('clients') ? 2 : 0}`,
      limit,
      scenario.timeouts !== undefined && `--election-timeout ${scenario.timeouts}`,
      // A handover takes ten timeouts, which must fit between two faults.
      has('priorities') && '--election-timeout 40',
    ],
  };
  return [
    ...own[command],
    '--nodes 3',
    fault === 'kill' ? '--placement processes' : '--store memory',
    fault !== null && `--fault ${faultsOf(scenario).join(',')}`,
    has('priorities') && '--priorities n1=1',
    has('profile') && '--profile vanilla',
  ].flatMap((words) => (words === false ? [] : words.split(' ')));
}

function rowsOf(csv: string): Record<string, string>[] {
  // A comma separates two fields if an even number of quotes follows it.
  const [head = [], ...rows] = csv
    .trim()
    .split('\n')
    .map((line) => line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/u));
  return rows.map((row) =>
    Object.fromEntries(head.map((name, at) => [name, row[at]?.replaceAll('"', '') ?? ''])),
  );
}
