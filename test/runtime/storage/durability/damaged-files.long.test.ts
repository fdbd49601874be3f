/**
 * Damages each kind of file in each way. The node is the only voter, so no peer can hide a loss. `PROPERTY_SEED=7`
 * tries other places.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { segmentBytes } from '../../../../src/base/limits.js';
import { Cluster, ElectorateError, Replica } from '../../../../src/index.js';
import type ReplicatedMap from '../../../../src/runtime/machine/map.js';
import { segmentName } from '../../../../src/runtime/storage/wal/segment.js';
import { temporaryFolder } from '../../../cluster/support.js';
import { freePorts } from '../../network/support.js';
import { Dice } from '../../../operator/dice.js';
import { damages, imageOf, restore, type Image } from './damages.js';

const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
const stateMachine = new URL('../../../../src/machine/map.js', import.meta.url);
const [port] = await freePorts(1);
const remedy = /"(?:Damaged files|Restore a cluster)" in docs\//u;

const owners = ['Cluster', 'Replica'] as const;
type Owner = (typeof owners)[number];
type Node = Cluster<ReplicatedMap> | Replica<ReplicatedMap>;

/** What the node does when the damage happens. A killed node has not closed its files. */
const states = ['stopped', 'killed', 'running'] as const;
type State = (typeof states)[number];

interface Kind {
  readonly name: RegExp;
  /** Whether the node may refuse to start if such a file is damaged. */
  readonly isNeeded: boolean;
}

const kinds: Readonly<Record<string, Kind>> = {
  'the identity file': { name: /^electorate\.json$/u, isNeeded: true },
  'an obsolete segment': { name: /wal\/0+1\.wal$/u, isNeeded: false },
  'the first segment': { name: /02\.wal$/u, isNeeded: true },
  'a middle segment': { name: /03\.wal$/u, isNeeded: true },
  'the last segment': { name: /04\.wal$/u, isNeeded: true },
  'the end file': { name: /wal\/end$/u, isNeeded: false },
  'the snapshot': { name: /snapshot$/u, isNeeded: true },
  'the lock file': { name: /LOCK$/u, isNeeded: false },
  'a file of LevelDB': { name: /CURRENT$|MANIFEST-\d+$/u, isNeeded: false },
  'a draft': { name: /\.(?:new|part)$|wal\.tmp/u, isNeeded: false },
};

/** A folder with a snapshot and three live segments, whose map has the keys `k0` to `k<count - 1>`. */
interface History {
  readonly count: number;
  readonly images: Readonly<Record<State, Image>>;
  readonly earlier: readonly Image[];
}

async function start(owner: Owner, dataDir: string, snapshotAfter = 1_000_000): Promise<Node> {
  const options = { dataDir, stateMachine, snapshotAfter };
  if (owner === 'Cluster') return await Cluster.start<ReplicatedMap>({ ...options, nodes: 1 });
  const own = { id: 'n1', group: 'g', members: { n1: `127.0.0.1:${port}` }, stopOnSigterm: false };
  return await Replica.start<ReplicatedMap>({ ...options, ...own });
}

async function writeHistory(owner: Owner, dataDir: string): Promise<History> {
  const earlier: Image[] = [];
  let count = 0;
  const write = async (node: Node, keys: number): Promise<void> => {
    for (const end = count + keys; count < end; count += 1)
      await node.propose({ set: `k${count}`, to: count });
  };
  const has = (segment: number): boolean => existsSync(join(dataDir, 'n1', 'wal', segmentName(segment)));
  const fillUntil = async (node: Node, segment: number): Promise<void> => {
    // The log escapes a quote twice, so two segments fill up before the commands' size causes a snapshot.
    while (!has(segment)) await node.propose({ set: 'padding', to: '"'.repeat(segmentBytes / 64) });
    await node.propose({ set: 'padding', to: 'x'.repeat(10_000) });
    await write(node, 10);
  };
  const live = async (use: (node: Node) => Promise<void>, snapshotAfter?: number): Promise<Image> => {
    const node = await start(owner, dataDir, snapshotAfter);
    await use(node).finally(() => node.stop());
    return imageOf(dataDir);
  };

  earlier.push(await live((node) => write(node, 30), 20));
  const withFirst = await live((node) => fillUntil(node, 2));
  const compacted = await live(async (node) => {
    while (has(1)) await write(node, 10);
  }, 20);
  earlier.push(withFirst, compacted, await live((node) => fillUntil(node, 3)));
  earlier.push(await live((node) => fillUntil(node, 4)));
  let killed: Image = new Map();
  const stopped = await live(async (node) => {
    await write(node, 30);
    earlier.push(imageOf(dataDir));
    await write(node, 30);
    killed = imageOf(dataDir);
  });

  // A power loss has undone the deletion of the first segment, and has interrupted every kind of draft.
  const first = `n1/wal/${segmentName(1)}`;
  const obsolete = withFirst.get(first) ?? Buffer.alloc(0);
  const drafts = ['electorate.json.1.part', 'n1/snapshot.new', `n1/wal/${segmentName(5)}.new`];
  // The releases up to 2.0.0 have left these.
  const levelFiles = ['n1/CURRENT', 'n1/MANIFEST-000002'];
  const leftovers = [...drafts, ...levelFiles, `n1/wal.tmp/${segmentName(1)}`].map(
    (name) => [name, obsolete.subarray(0, 9000)] as const,
  );
  const littered = (image: Image): Image => new Map([...image, [first, obsolete], ...leftovers]);
  const images = { stopped: littered(stopped), killed: littered(killed), running: littered(stopped) };
  return { count, images, earlier };
}

/** Returns the number of keys if they are the first ones of the history, or else what the node has said. */
async function outcomeOf(owner: Owner, dataDir: string): Promise<number | string> {
  try {
    await using node = await start(owner, dataDir);
    const found = await node.read({ list: 'k' }, { signal: AbortSignal.timeout(30_000) });
    const count = Object.keys(found ?? {}).length;
    const isPrefix = Object.entries(found ?? {}).every(([key, to]) => key === `k${to}` && Number(to) < count);
    return isPrefix ? count : `wrong data: ${JSON.stringify(found)}`;
  } catch (error) {
    const isRefusal = error instanceof ElectorateError && ['storeLost', 'storeForeign'].includes(error.code);
    return isRefusal && remedy.test(error.message) ? 'refused' : String(error);
  }
}

for (const state of states)
  test.serial(`any damage to any file of a ${state} node ends in the right data or a refusal`, async (t) => {
    t.timeout(900_000);
    await using folder = await temporaryFolder();
    const dataDir = join(folder.path, 'data');
    const dice = new Dice(seed * states.length + states.indexOf(state));
    const histories = {
      Cluster: await writeHistory('Cluster', join(folder.path, 'cluster')),
      Replica: await writeHistory('Replica', join(folder.path, 'replica')),
    };
    const wrong: string[] = [];
    let refusals = 0;
    for (const [what, kind] of Object.entries(kinds)) {
      for (const [how, damage] of Object.entries(damages)) {
        // Only the identity file differs between the two owners.
        for (const owner of what === 'the identity file' ? owners : [dice.pick(owners)]) {
          const { images, earlier } = histories[owner];
          let { count } = histories[owner];
          restore(dataDir, images[state]);
          const node = state === 'running' ? await start(owner, dataDir) : null;
          // A start replaces some files and removes others, which the damage then brings back.
          const present = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
            .map((name) => name.replaceAll('\\', '/'))
            .filter((name) => kind.name.test(name) && name !== 'n1/wal.tmp')
            // Windows lets nobody read a locked file.
            .filter((name) => node === null || !name.endsWith('LOCK'));
          const known = [...images[state].keys()].filter((name) => kind.name.test(name));
          const name = dice.pick(present.length > 0 ? present.toSorted() : known);
          const path = join(dataDir, name);
          const bytes = existsSync(path) ? readFileSync(path) : (images[state].get(name) ?? Buffer.alloc(0));
          const versions = earlier.flatMap((image) => image.get(name) ?? []);
          const damaged = damage(bytes, dice.fork(), versions);
          mkdirSync(dirname(path), { recursive: true });
          if (damaged === null) rmSync(path, { force: true });
          else writeFileSync(path, damaged);

          const title = `${how} in ${what} (${name}) of a ${owner}, seed ${seed}`;
          if (node !== null) {
            try {
              await node.propose({ set: `k${count}`, to: count });
              count += 1;
              t.is(Object.keys((await node.read({ list: 'k' })) ?? {}).length, count, title);
            } catch (error) {
              // The writer's periodic check may find a deleted segment before these calls are done.
              if (damaged !== null || !String(error).includes('was deleted while its node was running'))
                throw error;
            }
            await node.stop();
          }
          const allowed = [count, ...(kind.isNeeded ? ['refused'] : [])];
          const outcome = await outcomeOf(owner, dataDir);
          if (!allowed.includes(outcome))
            wrong.push(`${title}: expected ${allowed.join(' or ')}, got ${outcome}`);
          if (outcome === 'refused') refusals += 1;
        }
      }
    }
    t.deepEqual(wrong, []);
    t.true(refusals >= 15, `only ${refusals} damages were refused`);
  });
