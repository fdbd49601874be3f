/**
 * Mutation testing: `npm run mutations [-- WORD...]` applies each mutant of this folder to a temporary copy of the project and
 * reports the first test that fails. A WORD selects the mutants whose name or file contains it, and `--markdown FILE` writes
 * the table to a file. Exits with 1 if a mutant survives or does not load, or if its text no longer occurs exactly once in its source file.
 */
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { renderText } from '../../src/report/render/text.js';
import { compile, createLane, type Broken } from './broken-copies.js';
import { runBatch, type Outcome } from './run-batch.js';
import { suiteOf } from './suites.js';

interface Verdict {
  readonly broken: Broken;
  /** The title of the first test that failed; null when none did. */
  readonly killedBy: string | null;
}

/** Kills the running batches. They have their own process groups, so an interrupt does not reach them. */
const interrupted = new AbortController();

async function main(words: readonly string[], markdown: string | undefined): Promise<number> {
  const work = mkdtempSync(join(tmpdir(), 'electorate-mutations-'));
  const clean = (): void => rmSync(work, { recursive: true, force: true });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      interrupted.abort();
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
      const outcome = await firstFailure(lane, file);
      if (outcome.type !== 'passed') failures.push(`${topFolderOf(file)}: ${outcome.text}`);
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
      const outcome = await firstFailure(lane, next.file);
      copyFileSync(join(dirname(next.compiled), basename(target)), target);
      verdicts.push({ broken: next, killedBy: outcome.type === 'failed' ? outcome.text : null });
      const why = outcome.type === 'passed' ? 'survives' : `is invalid (${outcome.text})`;
      process.stderr.write(outcome.type === 'failed' ? '.' : `\n${why}: ${next.file}: ${next.name}\n`);
    }
  };
  await Promise.all(lanes.map(work));
  process.stderr.write('\n');
  return broken.map(
    (one) => verdicts.find((verdict) => verdict.broken === one) ?? { broken: one, killedBy: null },
  );
}

/** Runs the tests for a source file until one fails. A batch that does not load decides only if no other does. */
async function firstFailure(lane: string, file: string): Promise<Outcome> {
  let outcome: Outcome = { type: 'passed' };
  for (const batch of suiteOf(file)) {
    const next = await runBatch(lane, [`../src/${file.replace(/ts$/u, 'js')}`, ...batch], interrupted.signal);
    if (next.type === 'failed') return next;
    if (outcome.type === 'passed') outcome = next;
  }
  return outcome;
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
