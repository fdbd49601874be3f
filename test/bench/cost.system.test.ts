/** Runs `bench/cost.ts` in a copy of the build, with a baseline of its own. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { ownBuild } from '../../bench/support/harness.js';
import { linkPackages } from '../support/packages.js';

test('the cost check fails if a turn of the mailbox loop gets ten more calls, or if a cost has fallen', (t) => {
  const copy = mkdtempSync(join(tmpdir(), 'electorate-cost-'));
  t.teardown(() => rmSync(copy, { recursive: true }));
  for (const path of ['package.json', 'dist/src', 'dist/workers', 'dist/bench'])
    cpSync(join(ownBuild, path), join(copy, path), { recursive: true });
  linkPackages(copy);
  mkdirSync(join(copy, 'bench'));
  const cost = (...flags: string[]): { status: number | null; stdout: string } =>
    spawnSync(process.execPath, ['dist/bench/cost.js', ...flags], { cwd: copy, encoding: 'utf8' });
  const edit = (path: string, pattern: RegExp, replacement: string): void =>
    writeFileSync(join(copy, path), readFileSync(join(copy, path), 'utf8').replace(pattern, replacement));

  t.is(cost('--update').status, 0);
  edit(
    'dist/src/runtime/actor/mailbox-loop.js',
    /^ +#turn\(.*\{$/mu,
    `$& function extra() {} ${'extra();'.repeat(10)}`,
  );
  edit('bench/cost.json', /"bytes": /u, '$&9');
  const { status, stdout } = cost();

  t.is(status, 1);
  for (const name of ['write', 'heartbeat']) t.regex(stdout, new RegExp(`^${name}: calls rose by`, 'mu'));
  t.regex(stdout, /^write: bytes fell by/mu);
  t.regex(stdout, /cost\.js --update/u);
  // No other function is named, because two runs count the same.
  t.deepEqual([...new Set(stdout.match(/(?<=calls of ).*/gu))], ['runtime/actor/mailbox-loop extra']);
});
