/**
 * Repeats the measurements of the manual: `node dist/bench/results.js [--list] [PART...]`. It runs the commands that
 * the pages show, one at a time, and keeps their output and files in a new folder. Each section of docs/results.md is
 * a part, and `guides` has the remaining commands whose output a guide shows.
 *
 * A command is a line of an `sh` block. It runs without a shell, so it has no quotes, comments or pipes. All parts need
 * an idle Linux machine, root, Go 1.27 or later, JDK 25 or later, Maven, etcd, ZooKeeper and Redis. The exit code is 1
 * if a command failed or was skipped.
 *
 * The output names each HTML report, which has the start times and the CPU use of a system's members.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onExit } from 'signal-exit';
import { manifest } from '../src/base/version.js';
import { ownBuild, printHeader } from './support/harness.js';

const guides = ['benchmark.md', 'stress.md', 'systems.md'];
/** The commands from this heading on measure an edit of the source, which a reader makes between them. */
const ownRuleHeading = '\n## Try your own election rule\n';
const commandTimeoutMs = 30 * 60_000;
const outcomeNotice = /^Failed: /mu;
/** A command that lacks a tool or a privilege prints such a line, and exits with 0. */
const skipNotice = /^(?:Skipped:|Measuring without) .*|^.*(?:will\s+be|was)\s+skipped.*/mu;

const parts = readParts();
const named = process.argv.slice(2).filter((word) => word !== '--list');
const unknown = named.find((name) => !parts.has(name));
if (unknown !== undefined) {
  console.error(`Expected --list or a PART (${[...parts.keys()].join(', ')}), got ${unknown}`);
  process.exit(2);
}
const chosen = [...parts].filter(([name]) => named.length === 0 || named.includes(name));
if (process.argv.includes('--list'))
  for (const [name, commands] of chosen) console.log([name, ...commands].join('\n  '));
else await measure();

/** Returns the commands of each part. */
function readParts(): Map<string, string[]> {
  const sections = readPage('results.md')
    .split(/^## /mu)
    .slice(1)
    .map((text): [string, string[]] => [
      text.slice(0, text.indexOf('\n')).toLowerCase().replaceAll(' ', '-'),
      linesOf(text, /```sh\n([^`]+)\n```/gu),
    ])
    .filter(([, commands]) => commands.length > 0);
  const measured = new Set(sections.flatMap(([, commands]) => commands));
  const samples = guides
    .map((guide) => readPage(guide).split(ownRuleHeading)[0] ?? '')
    .flatMap((text) => linesOf(text, /```sh\n([^`]+)\n```\n\n(?:.*:\n\n)?```\n/gu))
    .filter((command) => !measured.has(command));
  return new Map([...sections, ['guides', samples]]);
}

function readPage(name: string): string {
  return readFileSync(join(ownBuild, 'docs', name), 'utf8');
}

function linesOf(text: string, blocks: RegExp): string[] {
  return [...text.matchAll(blocks)].flatMap(([, block = '']) => block.split(/\n+/u));
}

async function measure(): Promise<void> {
  printHeader(`The results of electorate ${manifest.version}`);
  const folder = mkdtempSync(join(tmpdir(), 'electorate-results-'));
  // The commands name these folders, and write their files into the working directory.
  for (const name of ['dist', 'examples']) symlinkSync(join(ownBuild, name), join(folder, name), 'junction');
  const failures: string[] = [];
  for (const [name, commands] of chosen) {
    const log = join(folder, `${name}.txt`);
    console.log(`\n${name}: ${log}`);
    for (const command of commands) {
      console.log(`  ${command}`);
      const beganMs = performance.now();
      const failure = await run(command, folder, log).catch(String);
      console.log(`    ${failure ?? 'done'} (${((performance.now() - beganMs) / 1000).toFixed(0)} s)`);
      if (failure !== null) failures.push(`✗ ${name}: ${command}: ${failure}`);
    }
  }
  console.log(`\nOutput and charts: ${folder}`);
  for (const failure of failures) console.error(failure);
  if (failures.length > 0) process.exitCode = 1;
}

/** Runs a command without a shell, and appends its output to the log. Returns why it failed, or null. */
async function run(command: string, cwd: string, log: string): Promise<string | null> {
  const [program = '', ...words] = command
    .replace(/^npx electorate/u, 'node dist/src/cli/main.js')
    .split(' ');
  appendFileSync(log, `\n$ ${command}\n`);
  const child = spawn(program === 'node' ? process.execPath : program, words, {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: commandTimeoutMs,
  });
  const forget = onExit(() => void child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      appendFileSync(log, text);
    });
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
  forget();
  if (child.killed) return `timed out after ${commandTimeoutMs / 60_000} min`;
  // The results include loads that a cluster does not withstand, for which `stress` exits with 1.
  const hasMeasured = code === 0 || (code === 1 && words.includes('stress') && outcomeNotice.test(output));
  return hasMeasured ? (skipNotice.exec(output)?.[0] ?? null) : `failed with ${code ?? signal}`;
}
