/** Runs `up` and `replay` in this process, without a terminal. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { checkOutput } from '../../src/report/output/files.js';
import { readRecording } from '../../src/report/live/recording.js';
import { replace } from '../support/replace.js';
import { testRequiring } from '../support/requirements.js';
import { inProcess } from './in-process.js';
import { brisk, folderOf } from './support.js';

/** Recorded by a released version. */
const recording = fileURLToPath(new URL('../../../test/released/results/recording.html', import.meta.url));

const up = ['up', '--nodes', '3', '--store', 'memory'];

test.serial(
  'without a terminal, up prints a line for each event and lists the stores that it keeps',
  async (t) => {
    const end = { at: 'is elected', by: 'SIGTERM' } as const;
    const { code, stdout, left } = await inProcess(['up', ...brisk, '--keep'], { interrupt: end });
    t.is(code, 143);
    t.is(left.length, 1);
    t.regex(stdout, new RegExp(`^Data folder \\(kept after exit\\): /.*/${left[0]}$`, 'mu'));
    // The voters are unknown for an election that ended before the command subscribed.
    t.regex(stdout, /^ +\d+\.\d{3} {2}n\d is elected in term \d+(?:, by n\d and n\d)?$/mu);
  },
);

test.serial('up records a cluster until it is stopped, and replay plays the recording back', async (t) => {
  const folder = await folderOf(t);
  const file = join(folder, 'cluster.html');
  const ended = await inProcess([...up, '--record', file], {
    interrupt: { at: 'is elected', by: 'SIGTERM' },
  });
  t.is(ended.code, 143, ended.stderr);
  const replayed = await inProcess(['replay', file]);
  t.is(replayed.code, 0, replayed.stderr);
  t.regex(replayed.stdout, /^ +\d+\.\d{3} {2}n\d is elected in term \d+/mu);
  t.deepEqual(replayed.left, [], 'without a terminal, it only prints');
  // A new recording may overwrite the file.
  t.notThrows(() => checkOutput('record', file, false));
});

test.serial('a file that is not a recording is neither replayed nor overwritten', async (t) => {
  const folder = await folderOf(t);
  const file = join(folder, 'notes.html');
  await writeFile(file, 'notes');
  const refused = await inProcess([...up, '--record', file]);
  t.is(refused.code, 2);
  t.regex(refused.stderr, /^error: Expected `--record <file>` to be a new file/u);
  t.is(await readFile(file, 'utf8'), 'notes');
  t.is((await inProcess(['replay', file])).code, 2);
  t.is((await inProcess(['replay', join(folder, 'none.html')])).code, 2);
});

test.serial(
  'an untrusted recording cannot inject markup: a field of the wrong type is named in the error',
  async (t) => {
    const folder = await folderOf(t);
    const file = join(folder, 'cluster.html');
    const picture = join(folder, 'election.svg');
    const text = await readFile(recording, 'utf8');
    await writeFile(file, text.replace('"term":2', '"term":"<script>alert(1)<\\/script>"'));
    const refused = await inProcess(['replay', file, '--picture', picture]);
    t.is(refused.code, 2);
    t.regex(
      refused.stderr,
      /^error: Expected `moments\[\d+\]\.change\.term` in .*cluster\.html to be a number$/mu,
    );
    await t.throwsAsync(readFile(picture), { code: 'ENOENT' });
  },
);

testRequiring('posix').serial(
  "replay opens a foreign page's data in a private copy of our own player",
  async (t) => {
    const folder = await folderOf(t);
    const file = join(folder, 'foreign.html');
    await writeFile(file, `<script>foreignCode()</script>${await readFile(recording, 'utf8')}`);
    t.teardown(replace(process.stdout, { isTTY: true }));
    // The PATH has no opener, so no window opens.
    const { stdout } = await inProcess(['replay', file], {
      env: { HOME: folder, DISPLAY: ':0', PATH: folder },
    });
    const opened = fileURLToPath(/^Open the recording: (.*)/mu.exec(stdout)?.[1] ?? '');
    t.false((await readFile(opened, 'utf8')).includes('foreignCode'));
    t.is((await stat(opened)).mode & 0o777, 0o600);
    t.deepEqual(await readRecording(opened), await readRecording(recording));
  },
);

test.serial("replay refuses a recording with a script in an election's explanation", async (t) => {
  const file = join(await folderOf(t), 'foreign.html');
  const text = await readFile(recording, 'utf8');
  await writeFile(file, text.replace('"body":"', '"body":"\\u003cimg src=x onerror=foreignCode()>'));
  const refused = await inProcess(['replay', file]);
  t.is(refused.code, 2);
  t.regex(refused.stderr, /`moments\[\d+\]\.election\.body`/u);
});

for (const [flags, option] of [
  ['--nodes 1 --store memory --speed 10', "store: 'memory'"],
  [
    '--exit-notice on --store disk --placement threads --routing supervisor --niceness 0',
    'rules: { exitNotice: true }',
  ],
] as const)
  test.serial(`up --engine simulation ${flags} elects a leader, and records its script`, async (t) => {
    const file = join(await folderOf(t), 'cluster.html');
    const args = ['up', '--engine', 'simulation', '--record', file, ...flags.split(' ')];
    await inProcess(args, { interrupt: { at: 'is elected', by: 'SIGINT' } });
    const story = await readFile(file, 'utf8');
    t.regex(story, /id="story">[^]*is elected/u);
    const script = /"wholeScript":"([^"]*)"/u.exec(story)?.[1] ?? '';
    t.true(script.includes("engine: 'simulation'") && script.includes(option), script);
    t.false(script.includes('speed'));
  });
