/** Runs `.ci/run` with stand-ins that only record their commands. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { tiers } from '../runner/tiers.js';
import { testRequiring } from '../support/requirements.js';

const test = testRequiring('linux');
const root = new URL('../../../', import.meta.url);
const textOf = (path: string): string => readFileSync(new URL(path, root), 'utf8');

const testFiles = readdirSync(new URL('test', root), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name}`);
const longFiles = testFiles
  .filter((name) => name.endsWith('.long.test.ts'))
  .concat('test/new-folder/new.long.test.ts');

const standIn = `#!/bin/sh
command="\${0##*/} $*"
echo "$command" >> "$COMMANDS"
case $command in "npm test "*) echo '2 passed, 0 failed, 1 skipped' ;; "npm run mutations "*) echo '3 passed, 0 failed' ;; esac
if [ "kill the lane of $command" = "$FAILING" ]; then kill -KILL "$PPID"; fi
[ "$command" != "$FAILING" ]`;
const programs = ['bin/go', 'bin/gofmt', 'bin/node', 'bin/npm'];
const scripts = ['.ci/as-user', '.ci/install-tools', '.ci/oldest-node', '.ci/paused'];

interface Run {
  readonly status: number | null;
  readonly lines: readonly string[];
  readonly stderr: string;
  readonly commands: readonly string[];
}

function run(args: readonly string[], failing = ''): Run {
  const cwd = mkdtempSync(join(tmpdir(), 'ci-'));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text, { mode: 0o755 });
  };
  try {
    cpSync(new URL('.ci', root), join(cwd, '.ci'), { recursive: true });
    for (const path of [...programs, ...scripts]) write(path, standIn);
    for (const path of [...longFiles, 'bench/peers/go.mod', 'commands']) write(path, '');
    const PATH = `${join(cwd, 'bin')}${delimiter}${process.env['PATH']}`;
    const env = { ...process.env, PATH, COMMANDS: join(cwd, 'commands'), FAILING: failing };
    const { status, stdout, stderr } = spawnSync('bash', ['.ci/run', ...args], {
      cwd,
      env,
      encoding: 'utf8',
    });
    const commands = linesOf(readFileSync(env.COMMANDS, 'utf8'));
    return { status, lines: linesOf(stdout), stderr, commands };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function linesOf(text: string): string[] {
  return text.split('\n').slice(0, -1);
}

function timedParts({ lines }: Run): string[] {
  return [...new Set(lines.flatMap((line) => /^== \d+ s: part (.*)/u.exec(line)?.[1] ?? []))].toSorted();
}

test('--full runs each listed part, each file of `long` once, and every share of the mutants', (t) => {
  const parts = run(['--list']).lines;
  const full = run(['--full']);
  t.like(full, { status: 0, stderr: '' });
  t.deepEqual(timedParts(full), parts.toSorted());
  // A part without a stage would pass unnoticed.
  t.notRegex(full.lines.slice(0, -parts.length - 2).join('\n'), / s: part .*\n== \d+ s: part /u);
  const files = full.commands.flatMap(
    (command) => /^npm test -- long (.*)/u.exec(command)?.[1]?.split(' ') ?? [],
  );
  t.deepEqual(files.toSorted(), longFiles.toSorted());
  const mutants = parts.filter((part) => /^mutants-\d/u.test(part));
  t.deepEqual(
    full.commands.slice(-mutants.length),
    mutants.map((_, at) => `npm run mutations -- --part ${at + 1}/${mutants.length}`),
  );
});

test('the default run has every tier but `long`, and a failed stage stops no other', (t) => {
  const failed = run([], 'npm run lint');
  t.deepEqual(timedParts(failed), run(['--list-default']).lines.toSorted());
  const commands = failed.commands.join('\n');
  t.deepEqual(
    tiers.filter((tier) => !new RegExp(`npm (?:run|test --)[ a-z]* ${tier}\\b`, 'u').test(commands)),
    ['long'],
  );
  t.is(failed.status, 1);
  t.is(failed.lines.at(-1), '4 passed, 1 failed, 2 skipped');
});

test('regression: a part that has not finished fails the run, although none of its stages has failed', (t) => {
  const { status, lines } = run([], 'kill the lane of npm test -- deep');
  t.is(status, 1);
  t.true(lines.includes('== failed: part deep did not finish'));
});

test('a part alone installs only what it needs', (t) => {
  const { status, lines, commands } = run(['porcupine']);
  t.deepEqual(commands, [
    'install-tools git ps setpriv go',
    'npm ci --no-audit',
    'npm run judge:porcupine -- --for 120',
  ]);
  t.is(status, 0);
  t.is(lines.at(-1), '0 passed, 0 failed, 0 skipped');
  t.is(run(['mutants-1']).lines.at(-1), '3 passed, 0 failed, 0 skipped');
});

test('the parts of the manual run exactly the tests that read a page or take code from one', (t) => {
  const readsManual =
    /(?:[/}]|\(['`]|, ')(?:docs\/|README\.md|CHANGELOG\.md)|\/(?:docs|readme|example-tests)\.js'|documented(?:File|Command)/u;
  const files = run(['manual', 'manual-commands']).commands.flatMap(
    (command) => command.match(/\S+\.test\.ts/gu) ?? [],
  );
  t.deepEqual(files.toSorted(), testFiles.filter((file) => readsManual.test(textOf(file))).toSorted());
});

test('regression: a test file that needs an idle machine runs alone', (t) => {
  const files = testFiles.filter((file) => /^.*needs? an idle machine/u.test(textOf(file)));
  t.not(files.length, 0);
  const { commands } = run(['--full']);
  for (const file of files)
    t.deepEqual(commands.find((command) => command.includes(file))?.match(/\S+\.test\.ts/gu), [file]);
});

test('an unknown part is refused before anything starts', (t) => {
  for (const args of [['long'], [''], ['lint deep'], ['lint', '--full']]) {
    const { status, stderr, commands } = run(args);
    t.deepEqual({ status, commands }, { status: 2, commands: [] });
    t.regex(stderr, new RegExp(`^Expected a part \\(lint .*\\), got "${args.at(-1)}"`, 'u'));
  }
});

test('the workflow takes its parts from the script, and .ci/README.md describes each', (t) => {
  t.regex(
    textOf('.github/workflows/ci.yml'),
    /'--list' \|\| '--list-default'[^]*\.ci\/run "\$LIST"[^]*part: \$\{\{ fromJSON\(needs\.list\.outputs\.parts\)/u,
  );
  const rows = [...textOf('.ci/README.md').matchAll(/^\| `(\S+)` +\| (yes)?/gmu)];
  const described = rows.map(([, part = '']) => part);
  const parts = run(['--list']).lines.map((part) => part.replace(/^(long|mutants)-.*/u, '$1-*'));
  t.deepEqual(described.toSorted(), [...new Set(parts)].toSorted());
  t.deepEqual(
    rows.filter(([, , isDefault]) => isDefault !== undefined).map(([, part]) => part),
    run(['--list-default']).lines,
  );
});
