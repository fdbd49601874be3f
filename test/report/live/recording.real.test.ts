import { readFileSync } from 'node:fs';
import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { checkOutput } from '../../../src/report/output/files.js';
import { recordFeed } from '../../../src/report/live/recording.js';
import { startWith } from '../../../src/cluster/cluster.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { maxRecordingBytes } from '../../../src/base/limits.js';
import { asNodeId } from '../../../src/raft/brands.js';
import {
  isReplicationEvent,
  ClusterTimeline,
  type TimelineEvent,
} from '../../../src/report/live/browser/timeline.js';
import { eventually, temporaryFolder } from '../../cluster/support.js';

/** Reads the timeline events as a page does. An asynchronous read could see half of a line being appended. */
function momentsOf(file: string): TimelineEvent[] {
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line.startsWith('['));
  return lines.flatMap((line) => JSON.parse(line) as TimelineEvent[]);
}

test.serial('a recording omits most log appends, and still shows the state of each node', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'cluster.html');
  await using cluster = await startWith({ engine: 'simulation', seed: 1 }, { speed: 10 });
  using told = startFeed(cluster);
  let ofLogs = 0;
  told.listeners.add((moments) => void (ofLogs += moments.filter(isReplicationEvent).length));
  using recorded = recordFeed(told, file, '');
  const write = async (values: number): Promise<void> => {
    for (let left = values; left > 0; left -= 1)
      await Promise.all([cluster.propose(left), cluster.sleep(20)]);
  };
  await write(300);
  for (const id of [asNodeId('n1'), asNodeId('n2')]) {
    await cluster.crash(id);
    await write(5);
    await cluster.restart(id);
    await cluster.isolate(id);
    await write(5);
    await cluster.heal();
  }
  await eventually(async () => {
    const story = new ClusterTimeline();
    for (const moment of momentsOf(recorded.file)) story.add(moment);
    const { nodes } = story.viewAt(story.lastMs);
    const isShown = cluster.nodeIds.map(async (id) => {
      const { role, term, leaderId, lastLogIndex, commitIndex } = await cluster.node(id).status();
      const { [id]: view } = nodes;
      return (
        view?.state === 'up' &&
        view.role === role &&
        view.term === term &&
        view.leader === leaderId &&
        view.last === lastLogIndex &&
        view.committed === commitIndex
      );
    });
    return (await Promise.all(isShown)).every(Boolean);
  });
  t.true(momentsOf(file).filter(isReplicationEvent).length < ofLogs / 2);
});

for (const [cause, end] of [
  ['it is too long', /: the file reached the limit of 64 MB/u],
  ['its folder is gone', /ENOENT/u],
] as const) {
  test.serial(`a recording ends with a message when ${cause}, and the cluster keeps running`, async (t) => {
    await using folder = await temporaryFolder();
    const file = join(folder.path, 'cluster.html');
    const listeners: EventFeed['listeners'] = new Set();
    const onPage: unknown[] = [];
    const printed: string[] = [];
    const told = {
      listeners,
      nowMs: () => 5,
      emit: ({ text }: Partial<TimelineEvent>) => void onPage.push(text),
      flush: () => {},
      [Symbol.dispose]: () => {},
    };
    const { write } = process.stdout;
    t.teardown(() => (process.stdout.write = write));
    process.stdout.write = (text) => printed.push(String(text)) > 0;
    const recorded = recordFeed(told, file, '<!doctype html>');
    const text = cause === 'it is too long' ? 'x'.repeat(0.6 * maxRecordingBytes) : 'n1 is elected';
    for (const read of listeners) read([{ atMs: 1, text }]);
    if (cause === 'its folder is gone') await rm(folder.path, { recursive: true });
    for (const read of listeners) read([{ atMs: 2, text }]);
    t.is(listeners.size, 0);
    recorded[Symbol.dispose]();
    process.stdout.write = write;
    t.is(printed.join(''), `${String(onPage[0])}\n`);
    t.regex(printed.join(''), end);
    if (cause === 'its folder is gone') return;
    t.deepEqual(
      momentsOf(file).map(({ atMs }) => atMs),
      [1, 5],
    );
    t.true((await stat(file)).size < maxRecordingBytes);
    // The file is a complete recording, so a new one may overwrite it.
    t.notThrows(() => checkOutput('record', file, false));
  });
}
