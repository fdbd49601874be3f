/** A start names a replica of its own process that is in its way, and waits only for one that is stopping. */
import { symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import test from 'ava';
import type { ReplicaOptions } from '../../../src/replica/options.js';
import { Replica } from '../../../src/replica/replica.js';
import type * as Claims from '../../../src/replica/claims.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group } from '../group.js';

const message = /^Replica a of group g is already running in this process, and uses the /u;

/** The options of a sole voter that would wait for longer than a test may take. */
function optionsIn({ members, path }: Group): ReplicaOptions & { readonly dataDir: string } {
  const own = { a: members['a'] ?? '' };
  return { id: 'a', group: 'g', members: own, dataDir: join(path, 'a'), predecessorTimeoutMs: 600_000 };
}

test.serial('a second start names the running replica, whatever they share', async (t) => {
  await using group = await Group.create();
  const [monitorAt = '', listen = ''] = [group.members['b'], group.members['c']];
  const options = optionsIn(group);
  await using first = await Replica.start({ ...options, monitorAt });
  symlinkSync(options.dataDir, join(group.path, 'link'), 'junction');
  const dataDir = join(group.path, 'other');
  for (const [more, code] of [
    [{}, 'startFailed'],
    [{ dataDir }, 'startFailed'],
    [{ dataDir, listen, monitorAt }, 'startFailed'],
    [{ dataDir, listen: monitorAt }, 'startFailed'],
    [{ dataDir, listen, monitorAt: monitorAt.replace('127.0.0.1', '0.0.0.0') }, 'startFailed'],
    [{ listen }, 'storeLocked'],
    [{ listen, dataDir: `${relative('.', options.dataDir)}/../a/` }, 'storeLocked'],
    [{ listen, dataDir: join(group.path, 'link') }, 'storeLocked'],
  ] as const)
    await t.throwsAsync(Replica.start({ ...options, ...more }), { code, message }, JSON.stringify(more));
  await t.notThrowsAsync(first.propose(1));
});

test.serial('replicas with their own folders and ports share a process, even with one id', async (t) => {
  await using group = await Group.create();
  const options = { ...optionsIn(group), monitorAt: '127.0.0.1:0' };
  const members = { a: group.members['b'] ?? '' };
  await using first = await Replica.start(options);
  await using second = await Replica.start({ ...options, members, dataDir: `${options.dataDir}2` });
  await t.notThrowsAsync(Promise.all([first.propose(1), second.propose(1)]));
});

test.serial('a second copy of the module sees the running replica', async (t) => {
  await using group = await Group.create();
  await using first = await Replica.start(optionsIn(group));
  const copy: typeof Claims = await import(
    `${import.meta.resolve('../../../src/replica/claims.js')}?reloaded`
  );
  t.throws(() => copy.claimResources(first.options, () => false), { message });
});

test.serial('of two starts at once, one runs and the other names it', async (t) => {
  await using group = await Group.create();
  const results = await Promise.allSettled([1, 2].map(() => Replica.start(optionsIn(group))));
  for (const result of results)
    if (result.status === 'fulfilled') await result.value.stop();
    else t.regex((result.reason as Error).message, message);
  t.deepEqual(results.map(({ status }) => status).toSorted(), ['fulfilled', 'rejected']);
});

test.serial('a start waits for a replica that is stopping, and is then the running one', async (t) => {
  await using group = await Group.create();
  const options = optionsIn(group);
  const first = await Replica.start(options);
  await first.propose(1);
  const stopped = first.stop();
  await using second = await Replica.start(options);
  await stopped;
  await t.throwsAsync(Replica.start(options), { message });
  await t.notThrowsAsync(second.propose(2));
});

test.serial('a start that was aborted is in the way of no other', async (t) => {
  await using group = await Group.create();
  const options = optionsIn(group);
  await (await Replica.start(options)).stop();
  const [port] = await freePorts(1);
  const cancel = new AbortController();
  const aborted = t.throwsAsync(Replica.start(options, { signal: cancel.signal }));
  cancel.abort(new Error('reloaded'));
  await using replica = await Replica.start({ ...options, monitorAt: `127.0.0.1:${port}` });
  await aborted;
  await t.notThrowsAsync(replica.propose(1));
});
