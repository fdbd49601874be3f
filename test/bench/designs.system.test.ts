/** Runs `bench/designs.ts` without the tools that the libraries need. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';

function runWithoutTools(...words: string[]) {
  const program = fileURLToPath(new URL('../../bench/designs.js', import.meta.url));
  const PATH = fileURLToPath(new URL('.', import.meta.url));
  return spawnSync(process.execPath, [program, ...words], { env: { PATH }, encoding: 'utf8' });
}

test('without Go and a JDK, the comparison of designs names each skipped library and succeeds', (t) => {
  const { status, stdout } = runWithoutTools();
  t.regex(stdout, /^Skipped: etcd\/raft and hashicorp\/raft .*`go`.*\nSkipped: SOFAJRaft .*`javac`.*\n$/u);
  t.is(status, 0);
});

test('the comparison of designs refuses --svg without the part that draws the chart', (t) => {
  const { status, stdout, stderr } = runWithoutTools('faults', '--svg', 'charts');
  t.deepEqual([status, stdout], [2, '']);
  t.regex(stderr, /--svg .* latency, got faults/u);
});

test('the comparison of designs refuses an unknown part before it measures', (t) => {
  const { status, stdout, stderr } = runWithoutTools('latency', 'typo');
  t.deepEqual([status, stdout], [2, '']);
  t.regex(stderr, /latency, pauses, got typo/u);
});
