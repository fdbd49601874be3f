/** Contention inside the process, on real clusters. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { burnInProcesses, burnInThreads, startNeighbours } from '../../src/contention/burners.js';
import { readContention } from '../../src/contention/contentions.js';
import { startContention } from '../../src/contention/start-contention.js';
import { starve } from '../../src/contention/on-nodes.js';
import { asNodeId } from '../../src/raft/brands.js';
import { eventually, quick } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';
import { isThere } from './process-state.js';

const onLinux = testRequiring('linux', '/proc');

test.serial('all contention on the nodes is removed at the end', async (t) => {
  await using cluster = await Cluster.start(quick);
  const { id } = await cluster.waitForLeader();
  const slowMs = 2000;
  const contention = readContention(`hog:20/40@leader+memory:50+flood:0.1x+disk:${slowMs}+disk:5000/5001`);
  const exerted = await startContention(contention, cluster, { leader: id, seed: 1 });
  await eventually(async () => (await cluster.node(id).status()).strain.blockedMs > 0);
  await exerted.end();
  const freed = new Set<string>();
  // A disk that is still slow takes the full delay for every write. Earlier writes may finish only now.
  cluster.subscribe((event) => {
    if (event.type === 'written' && event.durationMs < slowMs) freed.add(event.node);
  });
  // Retry, because leadership may change when the delayed writes complete.
  const areFree = async (): Promise<boolean> => {
    await cluster.propose(null, { signal: AbortSignal.timeout(1000) }).catch(() => {});
    return freed.size === cluster.nodeIds.length;
  };
  await t.notThrowsAsync(eventually(areFree), 'a disk is slow still');
  // Each status covers the time since the previous one. A node may learn of the end only after the first status.
  let calmLooks = 0;
  const areCalm = async (): Promise<boolean> => {
    const statuses = await Promise.all(cluster.nodeIds.map((node) => cluster.node(node).status()));
    const isCalm = statuses.every(({ strain }) => strain.blockedMs === 0 && strain.allocatedMb === 0);
    calmLooks = isCalm ? calmLooks + 1 : 0;
    return calmLooks === 20;
  };
  await t.notThrowsAsync(eventually(areCalm), 'a thread is burdened still');
});

test('a start that fails halfway undoes what it had started', async (t) => {
  const calls: string[] = [];
  const record = (call: string) => (id: string, what: unknown) => {
    calls.push(`${call} ${id} ${JSON.stringify(what)}`);
    return call === 'slowDisk' && id === 'n2' ? Promise.reject(new Error('no such disk')) : Promise.resolve();
  };
  const verbs = { burden: record('burden'), slowDisk: record('slowDisk') };
  const cluster = { nodeIds: ['n1', 'n2'], ...verbs } as unknown as Cluster;
  const contention = readContention('memory:1@leader+disk:3+burners:1');
  await t.throwsAsync(startContention(contention, cluster, { leader: asNodeId('n1'), seed: 1 }), {
    message: 'no such disk',
  });
  t.deepEqual(calls, [
    'burden n1 {"type":"memory","megabytesPerSecond":1}',
    'slowDisk n1 {"type":"fixed","ms":3}',
    'slowDisk n2 {"type":"fixed","ms":3}',
    'slowDisk n1 {"type":"fixed","ms":0}',
    'slowDisk n2 {"type":"fixed","ms":0}',
    'burden n1 null',
  ]);
});

onLinux.serial('burners run at the given priority, or fail to start with the reason', async (t) => {
  const before = nices();
  const threads = await burnInThreads(2, 7);
  const processes = await burnInProcesses(1, 9);
  t.is(niceOf(`/proc/${childrenOf(process.pid)[0] ?? 0}/stat`), 9);
  t.is(nices().filter((nice) => nice === 7).length, 2 + before.filter((nice) => nice === 7).length);
  t.is(niceOf('/proc/self/stat'), before[0] ?? 0);
  await Promise.all([threads.end(), processes.end()]);
  // This priority is unattainable for any user.
  for (const burn of [burnInThreads, burnInProcesses]) {
    await t.throwsAsync(burn(2, 100), {
      code: 'startFailed',
      message: /Cannot run CPU burner \w+ at priority 100: ./u,
    });
  }
  t.deepEqual(childrenOf(process.pid), []);
});

test.serial('other programs write and fsync files', async (t) => {
  const flushing = await startNeighbours(1, { type: 'flush', folder: tmpdir() });
  t.teardown(flushing.end);
  await t.notThrowsAsync(eventually(async () => flushing.flushes() > 1));
});

onLinux.serial('other programs spawn processes, and none is left at the end', async (t) => {
  const spawning = await startNeighbours(1, { type: 'spawn' });
  t.teardown(spawning.end);
  const [spawner = 0] = childrenOf(process.pid);
  await eventually(async () => childrenOf(spawner).length > 0);
  await spawning.end();
  t.deepEqual(childrenOf(process.pid), []);
});

/** Starves a stand-in for a node's thread, because only root could raise the priority of this process again. */
async function prioritiesWhenStarved(): Promise<Record<'before' | 'during' | 'after', number>> {
  const idle = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  try {
    const pid = idle.pid ?? 0;
    const cluster = { status: async () => ({ nodes: [{ id: 'n1', threadId: pid }] }) };
    const before = getPriority(pid);
    const starved = await starve(cluster as unknown as Cluster, [asNodeId('n1')], 1);
    const during = getPriority(pid);
    await starved.end();
    return { before, during, after: getPriority(pid) };
  } finally {
    idle.kill('SIGKILL');
    await once(idle, 'close');
  }
}

onLinux.serial('a starved thread has the lowest priority, and its burners end with the load', async (t) => {
  t.is((await prioritiesWhenStarved()).during, 19);
  t.deepEqual(childrenOf(process.pid), []);
});

testRequiring('root', 'linux').serial('a starved thread gets its priority back', async (t) => {
  const { before, after } = await prioritiesWhenStarved();
  t.is(after, before);
});

onLinux.serial('burner processes exit with their parent, even if it is killed', async (t) => {
  const code = `import { burnInProcesses } from '${new URL('../../src/contention/burners.js', import.meta.url).href}';
    await burnInProcesses(2, 0);
    console.log('burning');`;
  const holder = spawn(process.execPath, ['--input-type=module', '-e', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(holder.stdout, 'data');
  const burners = childrenOf(holder.pid ?? 0);
  t.is(burners.length, 2);
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  await eventually(async () => burners.every((pid) => !isThere(pid)));
});

function childrenOf(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
  return text === '' ? [] : text.split(' ').map(Number);
}

/** Returns the niceness of each thread of this process, in no particular order. */
function nices(): number[] {
  return readdirSync('/proc/self/task').map((id) => niceOf(`/proc/self/task/${id}/stat`));
}

/** Reads the 19th field. The second field is a name in parentheses. */
function niceOf(path: string): number {
  return Number(readFileSync(path, 'utf8').split(') ')[1]?.split(' ')[16]);
}
