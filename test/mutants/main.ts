/**
 * Mutation testing: `npm run mutations [-- WORD...]` applies each mutant of this folder to a temporary copy of the project and
 * reports the first test that fails. A WORD selects the mutants whose name or file contains it, and `--markdown FILE` writes
 * the table to a file. Exits with 1 if a mutant survives, or if its text no longer occurs exactly once in its source file.
 */
import { spawn } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { renderText } from '../../src/report/text.js';
import { compile, createLane, type Broken } from './broken-copies.js';
import { suiteOf } from './suites.js';

interface Verdict {
  readonly broken: Broken;
  /** The title of the first test that failed; null when all passed. */
  readonly killedBy: string | null;
}

/**
 * How long the suite may go without finishing a test, in ms. A mutant can cause an endless loop, or make a test wait
 * forever. A limit on the whole suite would count a survivor as killed on a busy machine.
 */
const testLimitMs = 90_000;

/** A function that kills each running batch. Batches have their own process groups, so an interrupt does not reach them. */
const runningBatches = new Set<() => void>();

async function main(words: readonly string[], markdown: string | undefined): Promise<number> {
  const work = mkdtempSync(join(tmpdir(), 'electorate-mutations-'));
  const clean = (): void => rmSync(work, { recursive: true, force: true });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      for (const kill of runningBatches) kill();
      clean();
      process.exit(1);
    });
  }
  try {
    const broken = compile(work, words);
    const unmatched = words.find(
      (word) => !broken.some(({ file, name }) => `${file} ${name}`.includes(word)),
    );
    if (unmatched !== undefined)
      throw new Error(`Expected a part of a mutant's name or file, got "${unmatched}"`);
    const lanes = Array.from({ length: availableParallelism() }, (_, lane) => createLane(work, lane));
    await checkUnbroken(lanes, broken);
    const verdicts = await runAll(lanes, broken);
    if (markdown === undefined) process.stdout.write(`${tableOf(verdicts)}\n`);
    else writeFileSync(markdown, markdownOf(verdicts));
    process.stdout.write(`${summaryOf(verdicts)}\n`);
    return verdicts.some(({ killedBy }) => killedBy === null) ? 1 : 0;
  } finally {
    clean();
  }
}

/** Runs the suite of each source folder without a mutant, because a failure there would count as a kill. */
async function checkUnbroken(lanes: readonly string[], broken: readonly Broken[]): Promise<void> {
  const files = new Map(broken.map(({ file }) => [topFolderOf(file), file])).values();
  const failures: string[] = [];
  const work = async (lane: string): Promise<void> => {
    for (const file of files) {
      const title = await firstFailure(lane, file);
      if (title !== null) failures.push(`${topFolderOf(file)}: ${title}`);
    }
  };
  await Promise.all(lanes.map(work));
  if (failures.length > 0)
    throw new Error(`The tests fail before anything is broken:\n${failures.join('\n')}`);
}

async function runAll(lanes: readonly string[], broken: readonly Broken[]): Promise<Verdict[]> {
  const verdicts: Verdict[] = [];
  const waiting = [...broken];
  const work = async (lane: string): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const target = join(lane, 'dist', 'src', next.file.replace(/ts$/u, 'js'));
      copyFileSync(next.compiled, target);
      const killedBy = await firstFailure(lane, next.file);
      copyFileSync(join(dirname(next.compiled), basename(target)), target);
      verdicts.push({ broken: next, killedBy });
      process.stderr.write(killedBy === null ? `\nsurvives: ${next.file}: ${next.name}\n` : '.');
    }
  };
  await Promise.all(lanes.map(work));
  process.stderr.write('\n');
  return broken.map(
    (one) => verdicts.find((verdict) => verdict.broken === one) ?? { broken: one, killedBy: null },
  );
}

/** Runs the tests for a source file until one fails. Returns its title, or null if all pass. */
async function firstFailure(lane: string, file: string): Promise<string | null> {
  for (const batch of suiteOf(file)) {
    const title = await runBatch(lane, batch);
    if (title !== null) return title;
  }
  return null;
}

/** Runs test files in one process, which saves a start of AVA for each. */
async function runBatch(lane: string, tests: readonly string[]): Promise<string | null> {
  const imports = tests.map((name) => `import './${name}';\n`);
  writeFileSync(join(lane, 'dist', 'test', 'suite.test.js'), imports.join(''));
  const ava = join(lane, 'node_modules', 'ava', 'entrypoints', 'cli.mjs');
  // Use a separate process group, so that a timeout also kills AVA's child process.
  const child = spawn(process.execPath, [ava, '--tap', '--serial', '--fail-fast'], {
    cwd: lane,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const kill = (): void => void (child.pid !== undefined && process.kill(-child.pid, 'SIGKILL'));
  runningBatches.add(kill);
  let hung = false;
  const timer = setTimeout(() => {
    hung = true;
    kill();
  }, testLimitMs);
  let output = '';
  for await (const chunk of child.stdout) {
    output += String(chunk);
    timer.refresh();
  }
  clearTimeout(timer);
  runningBatches.delete(kill);
  if (hung) {
    const last = [...output.matchAll(/^ok \d+ - (.*)$/gmu)].at(-1)?.[1];
    const test = last === undefined ? `the first test of ${tests[0]}` : `the test after "${last}"`;
    return `${test}, which did not end within ${testLimitMs / 1000} s`;
  }
  const title = /^not ok \d+ - (?<title>.*)$/mu.exec(output)?.groups?.['title'];
  if (title !== undefined) return title;
  if (!/^# pass [1-9]/mu.test(output) || !/^# fail 0$/mu.test(output))
    throw new Error(`No test failed, yet the run did:\n${output.slice(-2000)}`);
  return null;
}

function topFolderOf(file: string): string {
  return file.slice(0, file.indexOf('/'));
}

function tableOf(verdicts: readonly Verdict[]): string {
  const rows = verdicts.map(({ broken, killedBy }) => [broken.file, broken.name, killedBy ?? 'NOTHING']);
  return table(['file', 'broken so that', 'killed by'], rows);
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return renderText({ blocks: [{ type: 'table', head, rows }] }, { columns: 140 });
}

/** Renders one section per source file and one row per mutant. */
function markdownOf(verdicts: readonly Verdict[]): string {
  const sections = filesOf(verdicts).map((file) => {
    const rows = verdicts
      .filter(({ broken }) => broken.file === file)
      .map(({ broken, killedBy }) => `| ${cell(broken.name)} | ${cell(killedBy ?? '**nothing**')} |`);
    return [`## \`src/${file}\``, '', '| broken so that | killed by |', '| --- | --- |', ...rows, ''];
  });
  return [
    '# Mutants and what kills them',
    '',
    'Written by `npm run mutations -- --markdown FILE`. Each row has a mutant and the first test that fails with it.',
    '',
    ...sections.flat(),
  ].join('\n');
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|');
}

/** Counts the killed mutants of each file, and the distinct tests that killed them. */
function summaryOf(verdicts: readonly Verdict[]): string {
  const rows = filesOf(verdicts).map((file) => {
    const own = verdicts.filter(({ broken }) => broken.file === file);
    const killers = own.flatMap(({ killedBy }) => killedBy ?? []);
    return [file, ...[own.length, killers.length, new Set(killers).size].map(String)];
  });
  const killed = verdicts.filter(({ killedBy }) => killedBy !== null).length;
  return `${table(['file', 'mutants', 'killed', 'by different tests'], rows)}\n${killed} of ${verdicts.length} killed`;
}

function filesOf(verdicts: readonly Verdict[]): string[] {
  return [...new Set(verdicts.map(({ broken }) => broken.file))];
}

const { values, positionals } = parseArgs({
  options: { markdown: { type: 'string' } },
  allowPositionals: true,
});
process.exitCode = await main(positionals.length > 0 ? positionals : [''], values.markdown);
