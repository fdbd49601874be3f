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

test('in the etcd trace format, every received message was sent earlier', (t) => {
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
