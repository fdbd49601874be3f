/**
 * Mutation testing: `npm run mutations [-- WORD...]` applies each mutant of this folder to a temporary copy of the project and
 * reports a test that fails with it and passes without it. A WORD selects the mutants whose name or file contains it.
 *
 * - `--part K/N` runs the Kth of N shares of the selected mutants.
 * - `--update` stores the killing tests in `killers.json`, so that later runs try them first.
 * - `--markdown FILE` writes the table to a file.
 *
 * Exits with 1 if a mutant survives or is invalid, and with 2 if an argument is wrong or the text of a mutant no longer occurs
 * exactly once in its source file.
 */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { renderText } from '../../src/report/render/text.js';
import { compile, createLane, type Broken } from './broken-copies.js';
import { attemptsFor, readKillers, writeKillers, type Killers } from './killers.js';
import { Lane } from './lane.js';
import { parsePart, shareOf, type Part } from './parts.js';
import { judge, type Verdict } from './verdict.js';

interface Row {
  readonly broken: Broken;
  /** The title of the test that killed the mutant; null when none did. */
  readonly killedBy: string | null;
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    options: {
      part: { type: 'string', default: '1/1' },
      update: { type: 'boolean' },
      markdown: { type: 'string' },
    },
    allowPositionals: true,
  });
  const part = parsePart(values.part);
  const killers = readKillers();
  const work = realpathSync(mkdtempSync(join(tmpdir(), 'electorate-mutations-')));
  const lanes: Lane[] = [];
  // The lanes have their own process groups, so an interrupt does not reach them.
  process.once('exit', () => {
    for (const lane of lanes) lane.stop();
    if (values.update === true) writeKillers(killers);
    rmSync(work, { recursive: true, force: true, maxRetries: 3 });
  });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

  const broken = select(work, positionals.length > 0 ? positionals : [''], part);
  while (lanes.length < Math.min(availableParallelism(), broken.length))
    lanes.push(new Lane(createLane(work, lanes.length)));
  const rows = await runAll(lanes, broken, killers);
  if (values.markdown === undefined) process.stdout.write(`${tableOf(rows)}\n`);
  else writeFileSync(values.markdown, markdownOf(rows));
  process.stdout.write(`${summaryOf(rows)}\n`);
  return rows.some(({ killedBy }) => killedBy === null) ? 1 : 0;
}

function select(work: string, words: readonly string[], part: Part): Broken[] {
  const all = compile(work, words);
  const unmatched = words.find((word) => !all.some(({ file, name }) => `${file} ${name}`.includes(word)));
  if (unmatched !== undefined)
    throw new Error(`Expected a part of a mutant's name or file, got "${unmatched}"`);
  if (part.count > all.length)
    throw new Error(
      `Expected \`--part\` to have no more shares than mutants (${all.length}), got "${part.index}/${part.count}"`,
    );
  return shareOf(all, part);
}

/** Judges the mutants, and adds each kill to `killers`. */
async function runAll(lanes: readonly Lane[], all: readonly Broken[], killers: Killers): Promise<Row[]> {
  const rows: Row[] = [];
  const waiting = all.entries();
  const work = async (lane: Lane): Promise<void> => {
    for (const [at, broken] of waiting) {
      const verdict = await judge(lane, broken, attemptsFor(broken, killers));
      if (verdict.type === 'killed')
        (killers[broken.file] ??= {})[broken.name] = `${verdict.file}: ${verdict.title}`;
      rows[at] = { broken, killedBy: killerOf(verdict) };
      process.stderr.write(progressOf(broken, verdict));
    }
    lane.stop();
  };
  await Promise.all(lanes.map(work));
  process.stderr.write('\n');
  return rows;
}

function killerOf(verdict: Verdict): string | null {
  if (verdict.type !== 'killed') return null;
  return verdict.hangs ? `${verdict.title} (does not end)` : verdict.title;
}

function progressOf({ file, name }: Broken, verdict: Verdict): string {
  if (verdict.type === 'killed') return '.';
  return `\n${verdict.type === 'survived' ? 'survives' : `is invalid (${verdict.error})`}: ${file}: ${name}\n`;
}

function tableOf(results: readonly Row[]): string {
  const rows = results.map(({ broken, killedBy }) => [broken.file, broken.name, killedBy ?? 'NOTHING']);
  return table(['file', 'broken so that', 'killed by'], rows);
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return renderText({ blocks: [{ type: 'table', head, rows }] }, { columns: 140 });
}

/** Renders one section per source file and one row per mutant. */
function markdownOf(results: readonly Row[]): string {
  const sections = filesOf(results).map((file) => {
    const rows = results
      .filter(({ broken }) => broken.file === file)
      .map(({ broken, killedBy }) => `| ${cell(broken.name)} | ${cell(killedBy ?? '**nothing**')} |`);
    return [`## \`src/${file}\``, '', '| broken so that | killed by |', '| --- | --- |', ...rows, ''];
  });
  return [
    '# Mutants and what kills them',
    '',
    'Written by `npm run mutations -- --markdown FILE`. Each row has a mutant and a test that fails with it.',
    '',
    ...sections.flat(),
  ].join('\n');
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|');
}

/** Counts the killed mutants of each file, and the distinct tests that killed them. */
function summaryOf(results: readonly Row[]): string {
  const rows = filesOf(results).map((file) => {
    const own = results.filter(({ broken }) => broken.file === file);
    const killers = own.flatMap(({ killedBy }) => killedBy ?? []);
    return [file, ...[own.length, killers.length, new Set(killers).size].map(String)];
  });
  const killed = results.filter(({ killedBy }) => killedBy !== null).length;
  return `${table(['file', 'mutants', 'killed', 'by different tests'], rows)}\n${killed} passed, ${results.length - killed} failed`;
}

function filesOf(results: readonly Row[]): string[] {
  return [...new Set(results.map(({ broken }) => broken.file))];
}

process.exitCode = await main().catch((error: Error) => {
  console.error(error.message);
  process.exit(2);
});
