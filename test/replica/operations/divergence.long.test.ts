/** A replica whose class has skipped a command. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { planRecovery } from '../../../src/replica/recovery.js';
import type { Replica } from '../../../src/replica/replica.js';
import { openStoppedFolder } from '../../../src/replica/stopped-folder.js';
import { eventually } from '../../cluster/support.js';
import { collectWarnings } from '../../cluster/warnings.js';
import { Group } from '../group.js';
import { deploy, makeLeader, read, type Release } from './stock-releases.js';

const options = { snapshotAfter: 10_000, electionTimeoutMs: 1_000 };
const deployAll = (group: Group, ofC: Release): Promise<[Replica, Replica, Replica]> =>
  Promise.all([
    deploy(group, 'a', 'new', options),
    deploy(group, 'b', 'new', options),
    deploy(group, 'c', ofC, options),
  ]);

/** Resolves with the file that the halted replica names. */
async function haltFileOf(replica: Replica): Promise<string> {
  let file: string | undefined;
  await eventually(async () => {
    file = /delete (.+) and restart/u.exec((await replica.status()).waitsFor ?? '')?.[1];
    return file !== undefined;
  });
  return file ?? '';
}

async function divergeC(group: Group): Promise<string> {
  const [a, , c] = await deployAll(group, 'careless');
  await makeLeader(group, a);
  await a.propose('add');
  await a.propose('remove');
  return await haltFileOf(c);
}

test.serial(
  'a diverged follower stays halted through a restart of the whole group, until its class is fixed',
  async (t) => {
    collectWarnings(t);
    await using group = await Group.create();
    const file = await divergeC(group);
    await group.stopAll();
    const [, , halted] = await deployAll(group, 'careless');
    t.is(await haltFileOf(halted), file);
    t.like(await halted.status(), { node: { appliedIndex: 0 } });
    t.is(await read(halted), 0);

    const repaired = await deploy(group, 'c', 'new', options);
    await makeLeader(group, repaired);
    t.is(await read(repaired), 0);
    t.is((await repaired.status()).waitsFor, null);
    t.false(existsSync(file));
  },
);

test.serial(
  'a follower whose record is unreadable stays halted with a fixed class, until its file is deleted',
  async (t) => {
    collectWarnings(t);
    await using group = await Group.create();
    const file = await divergeC(group);
    await group.stopAll();
    writeFileSync(file, '');
    const [, , halted] = await deployAll(group, 'new');
    t.is(await read(halted), 0);
    t.is(await haltFileOf(halted), file);

    rmSync(file);
    const repaired = await deploy(group, 'c', 'new', options);
    await makeLeader(group, repaired);
    t.is((await repaired.status()).waitsFor, null);
  },
);

test.serial('of two equal logs, a recovery chooses the one whose replica has not diverged', async (t) => {
  collectWarnings(t);
  await using group = await Group.create();
  const file = await divergeC(group);
  await group.stopAll();
  const sound = await openStoppedFolder(join(group.path, 'b'));
  const diverged = await openStoppedFolder(join(group.path, 'c'));
  await Promise.all([sound.close(), diverged.close()]);
  t.deepEqual([sound.haltFile, diverged.haltFile], [null, file]);
  const equal = { ...diverged, log: sound.log };
  t.is(planRecovery([equal, sound], 0).survivor, sound);
  t.is(planRecovery([sound, equal], 0).survivor, sound);
});
