/**
 * Simulates a year of operation, following the documentation on members, certificates, upgrades and recovery. All
 * replicas write throughout.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import { electorate } from '../../cli/electorate.js';
import { freePorts } from '../../runtime/network/support.js';
import { Chronicle } from './chronicle.js';
import { Processes, type Place } from '../processes.js';

const program = fileURLToPath(new URL('../../child-programs/service.js', import.meta.url));
const { ids } = Processes;
const firstAuthority = await makeAuthority('g', 400);
const secondAuthority = await makeAuthority('g', 400);
const winter = { release: 1, electionTimeoutMs: 1_000, authority: firstAuthority, days: 100 };
const spring = { release: 2, electionTimeoutMs: 600, authority: firstAuthority, days: 200 };
const summer = { release: 3, electionTimeoutMs: 800, authority: secondAuthority, days: 300 };
type Deployment = typeof winter;

interface Year {
  readonly t: ExecutionContext;
  readonly group: Processes;
  readonly places: Record<string, Place>;
  readonly chronicle: Chronicle;
}

test('over a year of moves, renewals, upgrades and lost disks, no token decreases, no write is lost silently, and the job runs once', async (t) => {
  const places = { ...(await Processes.onThisMachine()) };
  await using group = await Processes.create({ program }, places);
  const chronicle = new Chronicle();
  group.listen((id, words) => chronicle.hear(id, words));
  const year = { t, group, places, chronicle };

  await deploy(year, ids, winter);
  await check(year, 'the group is formed');
  await comeBackOneByOne(year);
  await Promise.all(ids.map((id) => group.kill(id)));
  await deploy(year, ids, summer);
  await check(year, 'all have come back at once');
  await replaceOneDisk(year);
  await recoverFromOneDisk(year);
});

/** Restarts the replicas one by one. The one that runs the job goes first, which forces a leadership transfer. */
async function comeBackOneByOne(year: Year): Promise<void> {
  const first = await worker(year);
  for (const id of [first, ...allBut(first)]) {
    year.t.is(await year.group.end(id), 0);
    await deploy(year, [id], spring);
    await check(year, `${id} has come back`);
  }
}

async function replaceOneDisk(year: Year): Promise<void> {
  const lost = await worker(year);
  await loseDisk(year, lost);
  await start(year, lost, summer);
  const by = await worker(year);
  await year.group.changeMembers(by, allBut(lost));
  await year.group.changeMembers(by, ids);
  await check(year, `the disk of ${lost} is replaced`);
}

/** The survivor misses a term and some writes, so the recovery must exceed an unseen token and report lost writes. */
async function recoverFromOneDisk(year: Year): Promise<void> {
  const { t, group, chronicle } = year;
  const survivor = await worker(year);
  const lost = allBut(survivor);
  await group.kill(survivor);
  await check(year, `${survivor} is down`, lost);
  await Promise.all(lost.map((id) => loseDisk(year, id)));

  const folder = join(group.path, survivor);
  const { stdout } = await electorate(['recover', '--dry-run', folder]);
  const [announcement = '', lastIndex] = /May be lost: every write after entry (\d+) /u.exec(stdout) ?? [];
  t.truthy(announcement, stdout);
  t.true(chronicle.writeOffAfter(Number(lastIndex)) > 0);
  const recovered = await electorate(['recover', folder]);
  t.is(recovered.code, 0, recovered.stderr);
  t.true(recovered.stdout.includes(announcement));
  await start(year, survivor, summer);
  await check(year, `${survivor} is recovered`, [survivor]);

  await Promise.all(lost.map((id) => start(year, id, summer)));
  await group.changeMembers(survivor, ids);
  await check(year, 'the others are added');
  t.is(await group.end(survivor), 0);
  await check(year, 'the new disks go on alone', lost);
}

/** Starts these replicas at new addresses, without informing the running ones. */
async function deploy(year: Year, moved: readonly string[], deployment: Deployment): Promise<void> {
  const ports = await freePorts(3);
  for (const [at, id] of moved.entries()) {
    // Only Linux has more than one loopback host.
    const host =
      process.platform === 'linux' ? `127.36.${deployment.release}.${ids.indexOf(id) + 1}` : '127.0.0.1';
    year.places[id] = { address: `${host}:${ports[at]}` };
  }
  await Promise.all(moved.map((id) => start(year, id, deployment)));
}

async function start(
  { t, group }: Year,
  id: string,
  { authority, days, ...options }: Deployment,
): Promise<void> {
  await group.start(id, { ...options, tls: await makeCredentials(authority, { group: 'g', id, days }) });
  t.true(Math.abs(((await group.status(id)).certificate?.daysLeft ?? 0) - days) <= 1);
}

async function loseDisk({ group }: Year, id: string): Promise<void> {
  await group.kill(id);
  await rm(join(group.path, id), { recursive: true });
}

/** Waits until these replicas write and the job runs, then checks the history so far. */
async function check(year: Year, step: string, running = ids): Promise<void> {
  const { t, group, chronicle } = year;
  await Promise.all(running.map((id) => group.writes(id)));
  const id = await worker(year);
  t.deepEqual(await chronicle.faults(() => group.ask(id, 'count', 'counted')), [], step);
  t.log(`${step}: ${chronicle.summary}`);
}

/** Resolves with the next replica that runs the job. */
async function worker({ group }: Year): Promise<string> {
  let last = '';
  await group.until((id, [word]) => {
    last = id;
    return word === 'works';
  });
  return last;
}

function allBut(id: string): string[] {
  return ids.filter((other) => other !== id);
}
