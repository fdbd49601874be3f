/** The output flags of `compare` and `figure-16`. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { shell } from './electorate.js';
import { folderOf } from './support.js';

/** This result has only the fields that a comparison reads. */
const baseline = new URL('../../../bench/baseline.json', import.meta.url);

/** Compares `a.json` with itself, in a folder that also has the user's file `notes`. */
async function compare(t: ExecutionContext, flags: string) {
  const folder = await folderOf(t);
  copyFileSync(baseline, join(folder, 'a.json'));
  writeFileSync(join(folder, 'notes'), 'mine');
  const ended = await shell(`cd "$folder" && $electorate compare a.json a.json ${flags}`, { folder });
  return { ...ended, notes: readFileSync(join(folder, 'notes'), 'utf8') };
}

test('a page on stdout sends the text to stderr', async (t) => {
  const { code, stdout, stderr } = await compare(t, '--report -');
  t.is(code, 0);
  t.regex(stdout, /^<!doctype html>.*Distribution of the election latency/su);
  t.regex(stderr, /^The second result.*First \(baseline\): a\.json\. Second: a\.json\./su);
});

test('--force lets the page replace a foreign file, and JSON keeps stdout to itself', async (t) => {
  const { stdout, stderr, notes } = await compare(t, '--report notes --force --format json');
  t.like(JSON.parse(stdout), { passed: true, newFindings: [] });
  t.regex(stdout, /cannot rule out/u);
  t.regex(stderr, /^HTML report: .*notes$/mu);
  t.regex(notes, /^<!doctype html>/u);
});

for (const flags of [
  'notes',
  'a.json --force',
  'missing/a.html',
  '- --format json',
  '/dev/stdout --format markdown',
])
  test(`compare refuses --report ${flags}`, async (t) => {
    const ended = await compare(t, `--report ${flags}`);
    t.like(ended, { code: 2, stdout: '', notes: 'mine' });
    t.regex(ended.stderr, /--report/u);
  });

test('the CSV of figure-16 has the time that the figure plots', async (t) => {
  const { stdout } = await shell('$electorate figure-16 --ranges 150-300 --elections 2 --seed 1 --csv -', {
    TMPDIR: await folderOf(t),
  });
  t.regex(stdout, /^case,.*,stalled,firstElectedMs,campaignMs\n(?:150-300 .*,[\d.]+,[\d.]+\n){4}$/u);
});
