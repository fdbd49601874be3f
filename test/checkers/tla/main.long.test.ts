import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';

function runWithoutJava(env: Record<string, string>, ...flags: string[]): SpawnSyncReturns<string> {
  const main = fileURLToPath(new URL('main.js', import.meta.url));
  const PATH = fileURLToPath(new URL('.', import.meta.url));
  return spawnSync(process.execPath, [main, ...flags], { env: { ...env, PATH }, encoding: 'utf8' });
}

test('without Java and Maven the check prints a message, and fails only in CI', (t) => {
  const { status, stdout } = runWithoutJava({});
  t.regex(stdout, /Nothing was checked.*java, javac, mvn/u);
  t.is(status, 0);
  t.is(runWithoutJava({ CI: 'true' }).status, 1);
});

test('a non-numeric time is refused with the option, the value and the rule', (t) => {
  const { status, stderr } = runWithoutJava({}, '--for', 'ever');
  t.regex(stderr, /--for.*'ever'.*whole number/u);
  t.is(status, 1);
});
