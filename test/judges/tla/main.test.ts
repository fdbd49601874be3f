import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { etcdTrace } from './etcd.js';
import { planOf } from './record.js';

function runWithoutJava(env: Record<string, string>, ...flags: string[]): SpawnSyncReturns<string> {
  const main = fileURLToPath(new URL('main.js', import.meta.url));
  const PATH = fileURLToPath(new URL('.', import.meta.url));
  return spawnSync(process.execPath, [main, ...flags], { env: { ...env, PATH }, encoding: 'utf8' });
}

test('without Java and Maven the check says so, and fails in CI only', (t) => {
  const { status, stdout } = runWithoutJava({});
  t.regex(stdout, /Nothing was checked.*java, javac, mvn/u);
  t.is(status, 0);
  t.is(runWithoutJava({ CI: 'true' }).status, 1);
});

test('a time that is no number is refused with option, value and rule', (t) => {
  const { status, stderr } = runWithoutJava({}, '--for', 'ever');
  t.regex(stderr, /--for.*'ever'.*whole number/u);
  t.is(status, 1);
});

test('in the format of etcd, each message that is received was sent before', (t) => {
  const sent = new Set<string>();
  const received: boolean[] = [];
  for (const line of etcdTrace(planOf(1, 'mixed')).trimEnd().split('\n')) {
    const { name, msg } = (JSON.parse(line) as { event: { name: string; msg?: object } }).event;
    if (name.startsWith('Send')) sent.add(JSON.stringify(msg));
    if (name.startsWith('Receive')) received.push(sent.has(JSON.stringify(msg)));
  }
  t.true(received.length > 1000);
  t.false(received.includes(false));
});
