import { existsSync, readdirSync, watch } from 'node:fs';
import { cp, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { asNodeId } from '../../../../src/raft/brands.js';
import { createRandom, drawUint32 } from '../../../../src/raft/random.js';
import { openDiskStore } from '../../../../src/runtime/storage/disk-store.js';
import { ownerOf } from '../../../../src/runtime/storage/store.js';
import { hasLog } from '../../../../src/runtime/storage/wal/create-log.js';
import { readLog } from '../../../../src/runtime/storage/wal/read-log.js';
import { logFolderName } from '../../../../src/runtime/storage/wal/segment.js';
import { Cluster } from '../../../../src/index.js';
import { snapshotAfter } from '../../../state-machines/in-order.js';
import { Clients, liveAndDie } from './lives.js';

/** A line of the vote log. */
interface Vote {
  readonly node: string;
  readonly incarnation: number;
  readonly term: number;
  readonly votedFor: string;
}

const lives = 50;
const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const electing = fileURLToPath(new URL('../../../child-programs/election-loop.js', import.meta.url));
const busy = fileURLToPath(new URL('../../../child-programs/busy-cluster.js', import.meta.url));

test.serial(`kill -9 during elections, ${lives} times: no node votes twice in a term`, async (t) => {
  t.timeout(1_200_000);
  const folder = await mkdtemp(join(tmpdir(), 'electorate-kill-nine-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const dataDir = join(folder, 'data');
  const voteLog = join(folder, 'votes');
  const random = createRandom(Date.now());
  for (let life = 0; life < lives; life += 1) {
    // The kill lands at a random point of an election.
    let left = 1 + (drawUint32(random) % 250);
    await liveAndDie(process.execPath, [electing, dataDir, voteLog], (_line, kill) => {
      left -= 1;
      if (left === 0) kill();
    });
  }

  const votes = (await readFile(voteLog, 'utf8'))
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Vote);
  // Guards against a vacuous pass: most runs held elections, and terms carried over between runs.
  t.true(votes.length > lives);
  const given = new Map<string, Vote>();
  for (const vote of votes) {
    const key = `${vote.node} in term ${vote.term}`;
    const earlier = given.get(key);
    t.true(
      earlier === undefined || earlier.votedFor === vote.votedFor,
      `${key}: ${JSON.stringify([earlier, vote])}`,
    );
    given.set(key, vote);
  }
  // Every logged vote was flushed first, so no store may be behind its node's logged votes.
  const { group } = JSON.parse(await readFile(join(dataDir, 'electorate.json'), 'utf8')) as { group: string };
  for (const node of nodes) {
    const store = await openDiskStore(join(dataDir, node), ownerOf(group, asNodeId(node)));
    const { currentTerm, votedFor } = store.initial.hardState;
    await store.close();
    const last = votes.findLast((vote) => vote.node === node);
    if (last === undefined) continue;
    t.true(currentTerm >= last.term, `${node} is back in term ${currentTerm}, after a vote in ${last.term}`);
    if (currentTerm === last.term) t.is(votedFor as string | null, last.votedFor);
  }
  // The group still works afterwards.
  const cluster = await Cluster.start({ dataDir });
  const { term } = await cluster.waitForLeader();
  await cluster.stop();
  t.true(term > Math.max(...votes.map((vote) => vote.term)) - 1);
});

/** How often a kill must hit each phase. `KILLS=50` takes about ten minutes. */
const kills = Number(process.env['KILLS'] ?? 2);

const moments = [
  'writing a snapshot',
  'forgetting entries',
  'installing a snapshot',
  'changing the members',
  'starting a segment',
] as const;
type Moment = (typeof moments)[number];

/** Tracks what one run of `busy-cluster` reports that it is doing. */
class Life {
  readonly #dataDir: string;
  readonly #down = new Set<string>();
  /** The restarted node that lacks entries which the others have compacted. */
  #behind: string | null = null;
  #isChanging = false;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  take(line: string): void {
    const [, what, node = ''] = line.split(' ');
    if (what === 'crashed') this.#down.add(node);
    if (what === 'started' && this.#down.delete(node)) this.#behind = node;
    if (what === 'snapshotInstalled' && node === this.#behind) this.#behind = null;
    if (line.startsWith('change ')) this.#isChanging = what === 'begins';
  }

  /** Whether the process is in that phase, or about to enter it. */
  isIn(moment: Moment, line: string): boolean {
    if (moment === 'changing the members') return this.#isChanging;
    if (moment === 'forgetting entries' || moment === 'starting a segment')
      return line.startsWith('acknowledged');
    if (moment === 'installing a snapshot') return this.#behind !== null && this.#isWriting(this.#behind);
    return readdirSync(this.#dataDir).some((node) => !this.#down.has(node) && this.#isWriting(node));
  }

  /**
   * Calls back when a file with a matching name appears in this folder of any node's store. A node's own event
   * comes too late to time a kill.
   */
  onFile(folder: string, name: RegExp, listener: () => void, signal: AbortSignal): void {
    for (const node of readdirSync(this.#dataDir)) {
      if (!existsSync(join(this.#dataDir, node, logFolderName))) continue;
      watch(join(this.#dataDir, node, folder), { signal }, (_, file) => {
        if (name.test(file ?? '')) listener();
      });
    }
  }

  /** The phases that the kill interrupted, according to the disks. */
  async endedIn(): Promise<Set<Moment>> {
    const found = new Set<Moment>(this.#isChanging ? ['changing the members'] : []);
    // Works on a copy, because opening a store repairs it, which is left to the next run.
    const copy = `${this.#dataDir}-copy`;
    await cp(this.#dataDir, copy, { recursive: true });
    const identity = JSON.parse(await readFile(join(copy, 'electorate.json'), 'utf8')) as {
      readonly group: string;
      readonly nodes: readonly string[];
    };
    for (const node of identity.nodes) {
      if (this.#down.has(node)) continue;
      if (this.#isWriting(node))
        found.add(node === this.#behind ? 'installing a snapshot' : 'writing a snapshot');
      if (isStartingSegment(join(copy, node))) found.add('starting a segment');
      const store = await openDiskStore(join(copy, node), ownerOf(identity.group, asNodeId(node)));
      await store.close();
      const { base, entries, snapshot } = store.initial;
      if (snapshot === null) continue;
      const baseIndex = base?.position.index ?? 0;
      if (baseIndex + entries.length < snapshot.position.index) found.add('installing a snapshot');
      // Compaction keeps a tenth of the entries that a snapshot newly covers.
      else if (snapshot.position.index - baseIndex >= snapshotAfter) found.add('forgetting entries');
    }
    await rm(copy, { recursive: true });
    return found;
  }

  #isWriting(node: string): boolean {
    return existsSync(join(this.#dataDir, node, 'snapshot.new'));
  }
}

/** Whether the log has a segment, or a draft of one, that the segment before does not yet refer to. */
function isStartingSegment(store: string): boolean {
  if (!hasLog(store)) return false;
  const { leftovers, segments } = readLog(store).tail;
  return leftovers.some((name) => Number.parseInt(name, 10) > (segments.at(-1)?.number ?? 0));
}

test.serial(
  `kill -9 during segment starts, snapshot writes, installs, compaction and membership changes, ${kills} times each: nothing acknowledged is lost, nothing is applied twice`,
  async (t) => {
    t.timeout(3_600_000);
    const folder = await mkdtemp(join(tmpdir(), 'electorate-kill-nine-'));
    t.teardown(() => rm(folder, { recursive: true }));
    const dataDir = join(folder, 'data');
    const random = createRandom(Date.now());
    const clients = new Clients();
    const hits = new Map<Moment, number>(moments.map((moment) => [moment, 0]));
    for (let killed = 1; ; killed += 1) {
      const [aim] = [...hits].filter(([, count]) => count < kills).toSorted((a, b) => a[1] - b[1])[0] ?? [];
      if (aim === undefined) break;
      const life = new Life(dataDir);
      let isAimed = false;
      const ended = new AbortController();
      const args = [busy, dataDir, aim === 'changing the members' ? 'change' : ''];
      await liveAndDie(process.execPath, args, (line, kill) => {
        t.deepEqual(clients.take(line), []);
        life.take(line);
        if (isAimed || !life.isIn(aim, line)) return;
        isAimed = true;
        const withinMs = aim === 'changing the members' ? 500 : 5;
        // A node compacts its log right after it has put a snapshot in place.
        if (aim === 'forgetting entries') life.onFile('.', /^snapshot$/u, kill, ended.signal);
        else if (aim === 'starting a segment') life.onFile(logFolderName, /\.new$/u, kill, ended.signal);
        else setTimeout(kill, drawUint32(random) % withinMs);
      }).finally(() => ended.abort());
      const found = await life.endedIn();
      for (const moment of found) hits.set(moment, (hits.get(moment) ?? 0) + 1);
      const counts = [...hits].map(([moment, count]) => `${moment} ${count}`);
      process.stderr.write(`killed ${killed} times: ${counts.join(', ')}\n`);
    }
    // The group still works afterwards.
    await liveAndDie(process.execPath, [busy, dataDir], (line, kill) => {
      t.deepEqual(clients.take(line), []);
      if (line.startsWith('acknowledged')) kill();
    });
  },
);
