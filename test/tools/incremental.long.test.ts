import { readdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import test from 'ava';
import { createProject } from '../runner/project.js';

test.serial('a build compiles only what has changed, even after a type error', async (t) => {
  const { at, run, write } = await createProject(t);
  const compiledMs = (): number => statSync(at('.build-cache/tools/bundle.js')).mtimeMs;
  run('tools/build.mjs');
  const firstMs = compiledMs();
  write('src/value.ts', 'export const value: string = 1;');
  t.deepEqual([run('tools/build.mjs').status, run('tools/build.mjs').status], [1, 1]);
  write('src/value.ts', 'export const value: number = 2;');
  t.deepEqual([run('tools/build.mjs').status, compiledMs()], [0, firstMs]);
});

test.serial("the browser's compiler decides on the modules that both compilers build", async (t) => {
  const { at, run, write } = await createProject(t);
  const configure = (options: object): void =>
    write(
      'src/report/live/browser/tsconfig.json',
      JSON.stringify({ compilerOptions: { rootDir: '../../..', types: [], ...options } }),
    );
  const state = () => ({
    names: readdirSync(at('.')),
    page: readFileSync(at('dist/src/report/live/browser/page.js'), 'utf8'),
  });
  write('src/report/live/browser/page.ts', '// a comment\nconst unused = 1;\nexport {};');
  configure({ removeComments: true });
  t.deepEqual(run('tools/build.mjs'), { status: 0, output: '' });
  const built = state();
  t.notRegex(built.page, /a comment/u);
  configure({ noUnusedLocals: true });
  t.is(run('tools/build.mjs').status, 1);
  t.deepEqual(state(), built);
});

test.serial('an incremental build equals a clean one', async (t) => {
  const { at, run, write } = await createProject(t);
  const build = (): string[][] => {
    t.deepEqual(run('tools/build.mjs'), { status: 0, output: '' });
    return readdirSync(at('dist'), { recursive: true, encoding: 'utf8' })
      .filter((path) => statSync(at(`dist/${path}`)).isFile())
      .toSorted()
      .map((path) => [path, readFileSync(at(`dist/${path}`), 'utf8')]);
  };
  build();
  const changes = [
    () => write('src/added.ts', 'export const added = 1;'),
    () => renameSync(at('src/added.ts'), at('src/Added.ts')),
    () => rmSync(at('src/Added.ts')),
    () => write('.build-cache/test/a.test.js', 'damaged'),
  ];
  for (const [index, change] of changes.entries()) {
    change();
    write('src/value.ts', `export const value: number = ${index};`);
    const incremental = build();
    for (const folder of ['dist', '.build-cache']) rmSync(at(folder), { recursive: true });
    t.deepEqual(incremental, build(), String(change));
  }
});
