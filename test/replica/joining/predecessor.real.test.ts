/** A start keeps the ports and the store that it has waited for, so that no other start gets between. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { formatAddress } from '../../../src/base/options/address.js';
import { awaitPredecessor, type WaitOutcome } from '../../../src/replica/joining/predecessor.js';
import { resolveReplicaOptions, type ReplicaOptions } from '../../../src/replica/options.js';
import { Replica } from '../../../src/replica/replica.js';
import { openDataDir } from '../../../src/runtime/data-dir/data-dir.js';
import { changeIdentity } from '../../../src/runtime/data-dir/identity.js';
import { isStoreLocked, lockStore, reserveStore } from '../../../src/runtime/storage/store-lock.js';
import { Group } from '../group.js';

/** Returns the options of a sole voter that does not wait, and two more addresses. */
function sceneIn({ members, path }: Group) {
  const { a = '', b = '', c = '' } = members;
  const options = { id: 'a', group: 'g', members: { a }, dataDir: join(path, 'a'), predecessorTimeoutMs: 0 };
  return { options, b, c };
}

async function wait(given: ReplicaOptions, isCancelled = false): Promise<WaitOutcome> {
  const options = resolveReplicaOptions(given);
  const { identity } = await openDataDir(options.dataDir, { voters: ['a'], learners: [] });
  return await awaitPredecessor(options, identity.group, { isCancelled: () => isCancelled, onSlow() {} });
}

function release(outcome: WaitOutcome): void {
  if (outcome instanceof DisposableStack) outcome.dispose();
}

for (const [shared, code] of [
  ['peer port', 'startFailed'],
  ['monitor port', 'startFailed'],
  ['store', 'storeLocked'],
] as const) {
  test.serial(
    `a ${shared} is in use from the end of one wait, and a failed wait keeps nothing`,
    async (t) => {
      await using group = await Group.create();
      const { options, b, c } = sceneIn(group);
      await using founder = await Replica.start(options);
      await founder.propose(1);
      await founder.stop();
      const first = shared === 'monitor port' ? { ...options, monitorAt: b } : options;
      const second = {
        ...options,
        monitorAt: b,
        ...(shared !== 'peer port' && { listen: c }),
        ...(shared !== 'store' && { dataDir: join(group.path, 'other') }),
      };

      const reserved = await wait(first);
      const refused = await wait(second);
      release(reserved);
      release(refused);
      t.is(refused instanceof ElectorateError && refused.code, code);
      await using replica = await Replica.start(second);
      await t.notThrowsAsync(replica.propose(2));
    },
  );
}

test.serial('a cancelled wait takes nothing, even if all is free', async (t) => {
  await using group = await Group.create();
  const outcome = await wait(sceneIn(group).options, true);
  release(outcome);
  t.is(outcome, 'cancelled');
});

test.serial('a start that gets nothing leaves the record of a new folder to the other start', async (t) => {
  await using group = await Group.create();
  const { options } = sceneIn(group);
  await using other = createServer().listen(resolveReplicaOptions(options).listen);
  await once(other, 'listening');
  await t.throwsAsync(Replica.start(options), { code: 'startFailed' });
  t.deepEqual(readdirSync(options.dataDir).toSorted(), ['.gitignore', 'electorate.json']);
  t.is(JSON.parse(readFileSync(join(options.dataDir, 'electorate.json'), 'utf8')).replica, null);
});

test.serial('a replica whose group has not formed keeps its folder until it stops', async (t) => {
  await using group = await Group.create();
  const options = { ...sceneIn(group).options, members: group.members };
  const elsewhere = { ...options, listen: '127.0.0.1:0' };
  await using first = await Replica.start(options);
  const refused = await wait(elsewhere);
  release(refused);
  t.is(refused instanceof ElectorateError && refused.code, 'storeLocked');
  await first.stop();
  const [replica] = await group.startAll({ predecessorTimeoutMs: 0 });
  await t.notThrowsAsync(async () => await replica?.propose({ set: 'x', to: 1 }));
});

test.serial(
  'a store with only its lock file is new before the first launch, and lost after it',
  async (t) => {
    await using group = await Group.create();
    const { options } = sceneIn(group);
    const store = join(options.dataDir, 'a');
    const leaveOnlyLock = () => {
      rmSync(store, { recursive: true });
      mkdirSync(store);
      writeFileSync(join(store, 'LOCK'), '');
    };
    await using first = await Replica.start(options);
    await first.propose(1);
    await first.stop();
    leaveOnlyLock();
    await t.throwsAsync(Replica.start(options), { code: 'storeLost' });

    // A process that is killed while it creates its first log leaves this state.
    changeIdentity(options.dataDir, () => ({ founded: false }));
    await using second = await Replica.start(options);
    await t.notThrowsAsync(second.propose(1));
  },
);

test.serial('a start that cannot lock a store does not write its record', async (t) => {
  await using group = await Group.create();
  const { options } = sceneIn(group);
  await using first = await Replica.start(options);
  await first.propose(1);
  writeFileSync(join(options.dataDir, 'a', 'notes.txt'), '');
  const readRecord = () => readFileSync(join(options.dataDir, 'electorate.json'), 'utf8');
  await first.stop();
  const record = readRecord();
  await t.throwsAsync(Replica.start(options), { code: 'storeForeign' });
  t.is(readRecord(), record);
});

test.serial('a store whose folder was replaced after its reservation is locked anew', async (t) => {
  await using group = await Group.create();
  const path = join(group.path, 'store');
  using locks = new DisposableStack();
  locks.use(reserveStore(path));
  rmSync(path, { recursive: true });
  mkdirSync(path);
  locks.use(lockStore(path));
  t.true(isStoreLocked(path));
});

test.serial('a replica does not wait for its own port under another name', async (t) => {
  await using group = await Group.create();
  const { options, b } = sceneIn(group);
  const { address } = await lookup('localhost');
  const { listen } = resolveReplicaOptions({ ...options, listen: b });
  const named = {
    listen: formatAddress({ ...listen, host: address }),
    monitorAt: `localhost:${listen.port}`,
  };
  await t.throwsAsync(Replica.start({ ...options, ...named }), {
    code: 'startFailed',
    message: /or set `monitorAt`$/u,
  });
});

test.serial('the monitor may not take a port for peers on this machine, but any other', async (t) => {
  await using group = await Group.create();
  const { options, b, c } = sceneIn(group);
  const members = { ...options.members, b };
  for (const more of [
    { monitorAt: members.a },
    { monitorAt: b },
    { monitorAt: c, listen: c },
    { monitorAt: c.replace('127.0.0.1', '0.0.0.0'), listen: c },
  ])
    t.throws(() => resolveReplicaOptions({ ...options, members, ...more }), {
      code: 'invalidOption',
      message: /^Expected `monitorAt` to have a port of its own, but 127\.0\.0\.1:\d+ is for peers, got /u,
    });
  for (const more of [
    { monitorAt: c },
    { monitorAt: b.replace('127.0.0.1', '127.0.0.2') },
    { monitorAt: '127.0.0.1:0', listen: '127.0.0.1:0' },
  ])
    t.notThrows(() => resolveReplicaOptions({ ...options, members, ...more }));
});
