/** The real git and npm take no key that `electorate certificates` has written, and every other file. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { testRequiring } from '../support/requirements.js';
import { inProcess } from './in-process.js';
import { folderOf } from './support.js';

const testInProject = testRequiring('posix', { program: 'git' }, { program: 'npm' }).serial;
const deploying = readFileSync(new URL('../../../docs/replicas/deploying.md', import.meta.url), 'utf8');

function shell(cwd: string, line: string): string {
  const env = { ...process.env, GIT_CONFIG_GLOBAL: '/dev/null', npm_config_cache: join(cwd, '.git/npm') };
  return execFileSync('sh', ['-c', line], { cwd, env, encoding: 'utf8', stdio: 'pipe' });
}

function makeProject(folder: string, files: Readonly<Record<string, string>>): void {
  const all = { 'package.json': '{ "name": "billing", "version": "1.0.0" }', ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  shell(folder, 'git init -q');
}

/** Returns the PEM files and logs that git stages, and those that npm packs. */
function published(folder: string): string[][] {
  const staged = shell(folder, 'git add -A && git ls-files').split('\n');
  const packs = JSON.parse(shell(folder, 'npm pack --dry-run --json --offline --no-update-notifier'));
  const [{ files }] = Object.values(packs) as [{ files: { path: string }[] }];
  return [staged, files.map(({ path }) => path)].map((names) =>
    names.filter((name) => /\.(?:pem|log)$/u.test(name)).toSorted(),
  );
}

const own = { 'own-key.pem': '', 'fixtures/a-key.pem': '' };
const hidden = { 'debug.log': '' };

for (const [title, out, files] of [
  ['a new folder', 'tls/', {}],
  ['the root', '', {}],
  ['the root, whose .gitignore has no final line break', '', { ...hidden, '.gitignore': '*.log' }],
  [
    'the root, whose .gitignore is from Windows',
    '',
    { ...hidden, '.gitignore': '\uFEFF*.log\r\n!*.pem\r\n' },
  ],
  ['the root, which has an .npmignore', '', { ...hidden, '.gitignore': '*.log\n', '.npmignore': '*.log' }],
  ['a folder below an .npmignore', 'tls/', { '.npmignore': '*.log\n' }],
] as const)
  testInProject(`git and npm take every file but the keys from ${title}`, async (t) => {
    const folder = await folderOf(t);
    makeProject(folder, { ...own, ...files });
    t.is((await inProcess(['certificates', '--out', join(folder, out), 'a'])).code, 0);
    const expected = [...Object.keys(own), `${out}a.pem`, `${out}ca.pem`].toSorted();
    t.deepEqual(published(folder), [expected, expected]);
  });

testInProject("the manual's recipes expose no key, and keep the CA's key out of the secret", async (t) => {
  const folder = await folderOf(t);
  makeProject(folder, {});
  await inProcess(['certificates', '--out', join(folder, 'tls'), 'a', 'b', 'c']);
  await inProcess(['certificates', '--out', join(folder, 'pods'), 'billing-0']);
  shell(folder, /^for id in a b c.*/mu.exec(deploying)?.[0] ?? 'false');
  const secret = shell(
    folder,
    `echo ${/^kubectl create secret generic billing-tls (.*)/mu.exec(deploying)?.[1]}`,
  );
  t.deepEqual(secret.match(/(?<=--from-file=pods\/)\S+/gu)?.toSorted(), [
    'billing-0-key.pem',
    'billing-0.pem',
    'ca.pem',
  ]);
  for (const names of published(folder)) {
    t.true(names.includes('tls/a/a.pem'));
    t.deepEqual(
      names.filter((name) => name.endsWith('-key.pem')),
      [],
    );
  }
});
