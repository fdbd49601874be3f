import test from 'ava';
import { ava, createProject } from './project.js';

test('regression: AVA tests the current source, and the runner refuses a stale build', async (t) => {
  const { run, write } = await createProject(t);
  t.regex(run(ava, 'test/a.test.ts:4').output, /first[^]*1 test passed/u);
  write('src/value.ts', 'export const value: number = 2;');
  t.deepEqual(run('dist/test/runner/main.js'), {
    status: 1,
    output: 'The build is stale. Run "npm run build".\n',
  });
  t.regex(run(ava, 'dist/test/a.test.js').output, /1 test failed/u);
  write('src/value.ts', 'export const value: string = 1;');
  const { status, output } = run(ava, '--match=second');
  t.is(status, 1);
  t.regex(output, /error TS[^]*The build failed/u);
  t.is(run(ava, '--help').status, 0);
});
