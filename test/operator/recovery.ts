/** The recovery procedures of docs/replicas/operating.md, with the real command. */
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join as joinPath } from 'node:path';
import { backUp } from './backups.js';
import { leadersConfiguration } from './convergence.js';
import { addressesOf, type Group } from './group.js';
import type { Host } from './host.js';
import { add, form, growTo, ids, join, pickMember, replaceDisk, restart } from './members.js';
import type { Operator } from './operator.js';
import { hangLimitMs } from './waiting.js';

/** No folder is left: all replicas start with empty ones. */
export async function formAnew(operator: Operator): Promise<void> {
  await form(operator, operator.dice.between(1, 4));
}

/**
 * Forms the group anew under its old name. Then a folder of the earlier group turns up, and the operator adds
 * it.
 */
export async function addForeignFolder(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  // After a recovery, the terms of the earlier group are higher than those of the new one.
  if (dice.chance(0.3)) await recover(operator);
  const size = dice.between(1, 3);
  await growTo(operator, size + 1);
  const earlier = group.members;
  const foreign = dice.pick(earlier.filter(({ id }) => ids.indexOf(id) >= size));
  await form(operator, size);
  await operator.converge();
  const member = dice.pick(group.members);
  const namesakes = earlier.filter(({ id }) => group.members.some((host) => host.id === id));
  // The wrong folder learns what is wrong only from a member whose name it knows.
  const wrong = namesakes.length > 1 ? namesakes.find(({ id }) => id === member.id) : undefined;
  if (operator.errs('starts a member with a folder of the earlier group', wrong ? 0.5 : 0) && wrong) {
    await operator.stop(member);
    await operator.start(wrong);
    await operator.expectWaiting(wrong, 'folder of an earlier group', /two groups have this name/iu);
    await operator.stop(wrong);
    await operator.start(member);
  }
  group.alsoListed = [foreign];
  await operator.start(foreign);
  await operator.expectRejection(addressesOf([...group.members, foreign]), member, /empt/iu);
  if (dice.chance(0.5)) {
    await restart(operator);
    await operator.converge();
  }
  await operator.stop(foreign);
  await join(operator, [await group.newHost(foreign.id, foreign.address)]);
}

/** Half of the folders or fewer are left. */
export async function recover(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  await growTo(operator, dice.pick([2, 3, 3]));
  const left = dice.shuffle(group.members).slice(0, dice.between(1, Math.floor(group.members.length / 2)));
  await recoverTooEarly(operator, left);
  await operator.stop(...left);
  await recoverFrom(operator, left);
}

/** Only a backup is left, and the members may have changed since it was made. */
export async function recoverFromBackup(operator: Operator): Promise<void> {
  const { dice } = operator;
  const original = pickMember(operator);
  const backup = await backUp(operator, original);
  if (dice.chance(0.6)) {
    await (dice.chance(0.5) ? add(operator) : replaceDisk(operator));
    await operator.converge();
  }
  await operator.stop(...operator.group.hosts.filter(({ id }) => id === backup.id));
  await recoverFrom(operator, [backup]);
}

/** Runs the command before step 1 is done. */
async function recoverTooEarly(operator: Operator, left: readonly Host[]): Promise<void> {
  const { group } = operator;
  const folders = left.map(({ folder }) => folder);
  if (operator.errs('recovers a folder whose replica runs', 0.25))
    await expectRefusal(operator, ['--force', ...folders], 'Stop its replica first');
  // The command can only find a member whose address is in the folders.
  const { places } = (await leadersConfiguration(group)) ?? {};
  const isKnown = group.members.every(({ id, address }) => places?.[id]?.address === address);
  if (operator.errs('recovers while other members run', isKnown ? 0.25 : 0)) {
    await group.stop(left, 'SIGTERM');
    await expectRefusal(operator, folders, 'These replicas are still running');
  }
}

/** Steps 1 to 7. The hosts in `left` are stopped already. */
async function recoverFrom(operator: Operator, left: readonly Host[]): Promise<void> {
  const { group, dice } = operator;
  const before = group.members;
  const isForced = operator.errs('forces a recovery while old members run', 0.25);
  await operator.stop(...(isForced ? group.strays : group.hosts));
  const survivor = await runSteps(operator, left, isForced);
  const old = before.filter((host) => host.id !== survivor.id && host.address !== survivor.address);
  const returning = old.filter((host) => host.isStarted);
  if (dice.chance(0.5)) returning.push(...old.filter((host) => !host.isStarted));
  const tokenBefore = group.history.highestToken;

  group.members = [survivor];
  // The survivor starts with its usual options.
  group.alsoListed = before;
  await operator.start(survivor, ...returning.filter((host) => !host.isStarted));
  if (dice.chance(0.5) || returning.length > 0) await operator.converge();
  // Members that joined after the backup are unknown to the recovered group, which only refuses to add them.
  const generation = (await leadersConfiguration(group))?.generation;
  for (const host of returning) {
    if (generation?.leftOut.some(({ store, address }) => store === host.store && address === host.address))
      await operator.expectWaiting(host, 'left out by a recovery', /left out.*folder aside/u);
    if (operator.errs('adds an old member with its folder', 0.5))
      await operator.expectRejection(addressesOf([survivor, host]), survivor, /empt/iu);
  }

  const fresh: Host[] = [];
  for (const host of old) {
    const isSameAddress = dice.chance(0.7);
    if (isSameAddress) await operator.stop(host);
    fresh.push(await group.newHost(host.id, isSameAddress ? host.address : undefined));
  }
  if (fresh.length > 0) await join(operator, fresh);
  await operator.converge();
  const term = (await group.lastLeader?.status())?.node?.term ?? Infinity;
  if (term <= tokenBefore) throw new Error(`Low token: ${term} after the recovery, ${tokenBefore} before`);
}

/** Steps 3 and 4. Returns the host that the command names, and begins its history. */
async function runSteps(operator: Operator, left: readonly Host[], isForced: boolean): Promise<Host> {
  const { group, dice } = operator;
  const afterToken = dice.chance(0.3) ? ['--after-token', String(group.history.highestToken)] : [];
  const args = [...(isForced ? ['--force'] : []), ...afterToken, ...left.map(({ folder }) => folder)];
  if (operator.errs('names an empty folder for a recovery', 0.15)) {
    const empty = joinPath(group.folder, 'empty');
    await mkdir(empty, { recursive: true });
    await expectRefusal(operator, [...args, empty], 'to be the `dataDir` of a replica');
  }
  // The first run sees the folders as their replicas left them. Later runs may see the entry of a recovery.
  const plan = await expectSuccess(group, ['--dry-run', ...args]);
  if (operator.errs('interrupts a recovery', 0.25)) await run(group, args, dice.between(50, 500));
  const output = await expectSuccess(group, args);
  if (operator.errs('recovers twice', 0.2)) await expectSuccess(group, args);

  const survivor = left.find(({ id, folder }) => output.includes(`Start ${id} with ${folder} as`));
  const [, index, term] = /every write after entry (\d+) of term (\d+)/u.exec(plan) ?? [];
  if (survivor === undefined || index === undefined)
    throw new Error(`Unexpected output:\n${plan}\n${output}`);
  group.log(`  recovered ${survivor.name} up to entry ${index} of term ${term}`);
  const heldPosition = Math.max(...left.map((host) => host.heldPosition));
  group.history = group.history.recover({ index: Number(index), term: Number(term) }, heldPosition);
  group.lastLeader = null;
  operator.earlierLists.length = 0;
  survivor.history = group.history;
  survivor.isOldCopy = false;
  return survivor;
}

async function expectSuccess(group: Group, args: readonly string[]): Promise<string> {
  const { isSuccess, output } = await run(group, args, hangLimitMs());
  if (!isSuccess) throw new Error(`electorate recover has failed:\n${output}`);
  return output;
}

async function expectRefusal(operator: Operator, args: readonly string[], remedy: string): Promise<void> {
  const { isSuccess, output } = await run(operator.group, args, hangLimitMs());
  if (isSuccess || !output.includes(remedy)) throw new Error(`Not refused with "${remedy}":\n${output}`);
  operator.refused('recover', remedy);
}

function run(
  group: Group,
  args: readonly string[],
  killAfterMs: number,
): Promise<{ readonly isSuccess: boolean; readonly output: string }> {
  group.log(`electorate recover ${args.join(' ').replaceAll(`${group.folder}/`, '')}`);
  const program = joinPath(group.settings.build, 'dist/src/cli/main.js');
  const options = { timeout: killAfterMs, killSignal: 'SIGKILL', signal: group.signal } as const;
  return new Promise((resolve) => {
    execFile(process.execPath, [program, 'recover', ...args], options, (error, stdout, stderr) =>
      resolve({ isSuccess: error === null, output: stdout + stderr }),
    );
  });
}
