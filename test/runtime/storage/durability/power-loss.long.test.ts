/** A cluster under load repeatedly loses power, and reopens with everything that was acknowledged. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { Cluster } from '../../../../src/index.js';
import { createRandom } from '../../../../src/raft/random.js';
import { logFolderName, segmentName } from '../../../../src/runtime/storage/wal/segment.js';
import type InOrder from '../../../state-machines/in-order.js';
import { snapshotAfter } from '../../../state-machines/in-order.js';
import { Clients, liveAndDie } from './lives.js';
import { tracing } from './recorded-calls.js';
import { RecordedDisk, type Files } from './recorded-disk.js';
import { testRequiring } from '../../../support/requirements.js';

/** How many power losses hit each kind of flush. */
const rounds = Number(process.env['POWER_LOSSES'] ?? 1);
const busy = fileURLToPath(new URL('../../../child-programs/busy-cluster.js', import.meta.url));

async function filesIn(folder: string): Promise<Files> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return new Map(
    await Promise.all(
      files.map(async (path) => [path.slice(folder.length + 1), await readFile(path)] as const),
    ),
  );
}

const hex = (text: string): string =>
  Buffer.from(text)
    .toString('hex')
    .replaceAll(/../gu, String.raw`\x$&`);
const writes = (text: string, end: string): string => `10 write(3<${hex('/d/log')}>, "${hex(text)}", 1${end}`;
const recorded = [`10 openat(-100, "${hex('/d/log')}", O_RDWR|O_CREAT, 0644) = 3`, writes('a', ') = 1')];

for (const end of [' <unfinished ...>', ') = ?']) {
  test(`a write interrupted by a kill (${end.trim()}) may or may not be present, and completed writes are present`, (t) => {
    const disk = new RecordedDisk(
      [...recorded, writes('b', end), '10 +++ killed by SIGKILL +++'].join('\n'),
      '/d',
    );
    const missing = ['', 'a', 'ab'].map((left) => disk.differencesTo(new Map([['log', Buffer.from(left)]])));
    t.deepEqual(missing, [['log'], [], []]);
  });
}

/** Returns every content of `path` that a power loss can leave after these calls. */
function outcomesOf(path: string, ...calls: readonly string[]): (string | undefined)[] {
  const lastFlush = `11 fsync(5<${hex('/d/last')}>) = 0`;
  const disk = new RecordedDisk([...calls, lastFlush].join('\n'), '/d');
  const random = createRandom(1);
  const outcomes = Array.from({ length: 200 }, () => disk.losePower(random, 'last').files.get(path));
  return [...new Set(outcomes.map((bytes) => bytes?.toString()))].toSorted();
}

const overwrites = (text: string): string =>
  `10 pwrite64(3<${hex('/d/log')}>, "${hex(text)}", 1024, 0) = 1024`;
const flushes = (path: string): string => `10 fsync(3<${hex(path)}>) = 0`;

test('a power loss keeps any of the sectors that were overwritten since the last flush', (t) => {
  const a = 'a'.repeat(512);
  const b = 'b'.repeat(512);
  const calls = [...recorded, overwrites(a + a), flushes('/d/log'), flushes('/d'), overwrites(b + b)];
  t.deepEqual(outcomesOf('log', ...calls), [a + a, a + b, b + a, b + b]);
  t.deepEqual(outcomesOf('log', ...calls, flushes('/d/log')), [b + b]);
});

test('a power loss may undo a rename until its folder is flushed', (t) => {
  const calls = [...recorded, flushes('/d/log'), `10 rename("${hex('/d/log')}", "${hex('/d/new')}") = 0`];
  t.deepEqual(outcomesOf('new', ...calls), ['a', undefined]);
  t.deepEqual(outcomesOf('new', ...calls, flushes('/d')), ['a']);
});

testRequiring('linux', 'strace').serial(
  'a power loss at each kind of flush, with new segments, snapshots and a membership change: every cluster opens, nothing acknowledged is lost, nothing is applied twice',
  async (t) => {
    t.timeout(300_000);
    const folder = await realpath(await mkdtemp(join(tmpdir(), 'electorate-power-loss-')));
    t.teardown(() => rm(folder, { recursive: true }));
    const dataDir = join(folder, 'data');
    const trace = join(folder, 'trace');
    const awaited = new Set(['event snapshotInstalled', 'change ends']);
    await liveAndDie('strace', [...tracing, '-o', trace, process.execPath, busy, dataDir], (line, kill) => {
      for (const start of awaited) if (line.startsWith(start)) awaited.delete(start);
      const hasDeletedSegment = ['n1', 'n2', 'n3'].some(
        (node) => !existsSync(join(dataDir, node, logFolderName, segmentName(1))),
      );
      if (awaited.size === 0 && hasDeletedSegment) kill();
    });
    const disk = new RecordedDisk(await readFile(trace, 'latin1'), dataDir);
    t.deepEqual(disk.differencesTo(await filesIn(dataDir)), []);

    t.true(disk.kinds.includes('n#/wal/#.wal, then n#/wal/#.wal.new'), disk.kinds.join('\n'));

    const random = createRandom(Date.now());
    for (const kind of Array.from({ length: rounds }, () => disk.kinds).flat()) {
      const { files, said } = disk.losePower(random, kind);
      const image = join(folder, 'image');
      await mkdir(image);
      for (const [path, bytes] of files) {
        await mkdir(dirname(join(image, path)), { recursive: true });
        await writeFile(join(image, path), bytes);
      }
      const clients = new Clients();
      for (const line of said) clients.take(line);
      const stateMachine = new URL('../../../state-machines/in-order.js', import.meta.url);
      await using cluster = await Cluster.start<InOrder>({
        dataDir: image,
        nodes: 3,
        snapshotAfter,
        stateMachine,
      });
      t.deepEqual(clients.wrongIn(await cluster.read(null)), [], kind);
      await cluster.stop();
      await rm(image, { recursive: true });
      process.stderr.write(`${kind}: ${clients.acknowledged} were acknowledged\n`);
    }
  },
);
