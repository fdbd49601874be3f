/** The claim of a leader whose node is gone, while its service may still act. */
import { join } from 'node:path';
import { Replica } from '../../src/replica/replica.js';
import { planRecovery, writeRecovery } from '../../src/replica/recovery.js';
import { openStoppedFolder } from '../../src/replica/stopped-folder.js';
import { electorate } from '../cli/electorate.js';
import { eventually } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';
import { testRequiring } from '../support/requirements.js';
import { nextMandate, steady } from './group.js';
import { Processes } from './processes.js';

const test = testRequiring('posix').serial;

/** No wait for this lease ends during a test. */
const endless = { leaseMs: 600_000, electionTimeoutMs: 1_000, tls: undefined };

test('the successor of a hung leader serves writes, says that its job waits, and starts it when that leader exits', async (t) => {
  await using processes = await Processes.create({ ...endless, counts: true });
  const ports = await freePorts(3);
  const monitorOf = (id: string): string => `127.0.0.1:${ports[processes.ids.indexOf(id)]}`;
  await Promise.all(processes.ids.map((id) => processes.start(id, { monitorAt: monitorOf(id) })));
  await processes.leading();
  await processes.untilAllWatch('local');
  const { leader, followers, leaderships } = processes;
  const jobs = leaderships.length;
  processes.signal(leader, 'SIGSTOP');
  let successor = '';
  await eventually(async () => {
    const statuses = await Promise.all(followers.map((id) => processes.status(id)));
    successor = statuses.find(({ node }) => node?.claimWait?.id === leader)?.id ?? '';
    return successor !== '';
  });
  await processes.writes(successor);

  const metrics = await (await fetch(`http://${monitorOf(successor)}/metrics`)).text();
  t.regex(metrics, /^electorate_claim_wait_seconds 5\d\d/mu);
  t.true((await fetch(`http://${monitorOf(successor)}/ready`)).ok);
  const { stdout } = await electorate(['status', processes.addressesOf([successor])[successor] ?? '']);
  const note = new RegExp(
    `its job starts within 5\\d\\d\\.\\d s, when the lease of the former leader ${leader}`,
    'u',
  );
  t.regex(stdout.replaceAll(/\s+/gu, ' '), note);
  t.notRegex(stdout, /rolled/u);
  t.is(leaderships.length, jobs);

  await processes.kill(leader);
  t.not((await processes.leading()).id, leader);
  t.deepEqual(processes.overlaps, []);
});

test('`electorate status` says when a group has no claim', async (t) => {
  await using processes = await Processes.start({ ...steady, allowRollback: true, tls: undefined });
  const { stdout } = await electorate(['status', processes.addressesOf(['a'])['a'] ?? '']);
  t.regex(stdout, /The group has the short leader lease of 3\.0\.0/u);
});

for (const size of [1, 3])
  test(`in a group of ${size}, no process takes the folder of a blocked service that has lost its node`, async (t) => {
    const places = Object.entries(await Processes.onThisMachine()).slice(0, size);
    await using processes = await Processes.start(endless, Object.fromEntries(places));
    const { leader: id } = processes;
    const options = {
      id,
      group: 'g',
      members: processes.addressesOf(processes.ids),
      dataDir: join(processes.path, id),
      stateMachine: new URL('../state-machines/in-order.js', import.meta.url),
      stopOnSigterm: false,
      predecessorTimeoutMs: 0,
      ...endless,
    };
    processes.tell(id, 'lose-supervisor 600000');
    // The port and the store become free with the thread.
    await eventually(async () => {
      const error = await t.throwsAsync(Replica.start(options));
      return /the service of its previous replica has not ended/u.test(error.message);
    });
    await processes.kill(id);
    await using replica = await Replica.start({ ...options, predecessorTimeoutMs: 60_000 });
    await (size === 1 ? nextMandate([replica]) : processes.leading());
    t.deepEqual(processes.overlaps, []);
  });

test('a restarted group starts its job without waiting for the claim, although no member has seen the exit', async (t) => {
  await using processes = await Processes.start({ ...endless, rules: { exitNotice: false } });
  const { term } = await processes.leading();
  await Promise.all(processes.ids.map((id) => processes.kill(id)));
  await Promise.all(processes.ids.map((id) => processes.start(id)));
  t.true((await processes.leading()).term > term);
});

test('the survivor of a recovery waits for the claim in its snapshot', async (t) => {
  await using processes = await Processes.start({ ...endless, counts: true, snapshotAfter: 10 });
  const {
    leader,
    followers: [survivor = ''],
  } = processes;
  await eventually(async () => ((await processes.status(survivor)).node?.snapshotIndex ?? 0) > 30);
  await processes.kill(survivor);
  await Promise.all(processes.ids.filter((id) => id !== survivor).map((id) => processes.kill(id)));
  await writeRecovery(planRecovery([await openStoppedFolder(join(processes.path, survivor))], 0));
  await processes.start(survivor);
  await processes.writes(survivor);
  t.like(await processes.status(survivor), { isLeading: false, node: { claimWait: { id: leader } } });
});
