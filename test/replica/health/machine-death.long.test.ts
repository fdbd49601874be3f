/** Tests that a service and its probes learn of a state machine that dies. */
import test from 'ava';
import { fetchGroupStatus } from '../../../src/replica/health/group-status.js';
import { eventually } from '../../cluster/support.js';
import { collectWarnings } from '../../cluster/warnings.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group } from '../group.js';

const stateMachine = new URL('../../cluster/entries/mortal.js', import.meta.url);
const restart = { maxRestarts: 1, withinMs: 60_000 };
const died = { code: 'stateMachineFailed', message: /the audit log is down/u };

test.serial('replicas whose state machines die fail `lead`, calls and probes', async (t) => {
  const warnings = collectWarnings(t);
  await using group = await Group.create();
  const ports = await freePorts(3);
  const replicas = await Promise.all(
    ['a', 'b', 'c'].map((id, at) =>
      group.start(id, { stateMachine, restart, monitorAt: `127.0.0.1:${ports[at]}` }),
    ),
  );
  const leads = replicas.map((replica) =>
    t.throwsAsync(
      replica.lead(() => {}),
      died,
    ),
  );
  await replicas[0]?.propose({ death: 'rejection' }).catch(() => {});
  await Promise.all(leads);
  t.regex(warnings[0] ?? '', /its state machine died: the audit log is down\n +at writeAuditLog/u);
  for (const [at, replica] of replicas.entries()) {
    await eventually(async () => (await replica.status()).leader === null);
    await t.throwsAsync(replica.waitForLeader(), died);
    await t.throwsAsync(replica.read(null as never), died);
    await t.throwsAsync(replica.propose({}), died);
    await t.throwsAsync(replica.changeMembers(group.members), died);
    if ((await replica.status()).supervised.lifecycle !== 'failed') continue;
    for (const path of ['health', 'ready']) {
      const response = await fetch(`http://127.0.0.1:${ports[at]}/${path}`);
      t.is(response.status, 503);
      t.regex(await response.text(), /the audit log is down/u);
    }
  }
});

test.serial(
  'a healthy replica learns that the majority has failed, and works again once it is back',
  async (t) => {
    collectWarnings(t);
    await using group = await Group.create();
    // Without a state machine, this replica survives every command.
    const healthy = await group.start('a', { stateMachine: undefined });
    const peers = await Promise.all(
      ['b', 'c'].map((id) => group.start(id, { stateMachine, restart: false })),
    );
    const lead = t.throwsAsync(
      healthy.lead(() => {}),
      died,
    );
    await healthy.propose({ death: 'timer' }).catch(() => {});
    await lead;
    await t.throwsAsync(healthy.propose({}), died);

    await Promise.all(peers.map((peer) => peer.stop()));
    const connected = new Promise<void>((resolve) => {
      healthy.subscribe(({ type, node }) => type === 'connected' && node === 'b' && resolve());
    });
    await Promise.all([group.start('b', { stateMachine: undefined }), connected]);
    await healthy.propose({});
  },
);

test.serial(
  'a state machine that cannot be loaded when the group forms is a warning, and fails calls',
  async (t) => {
    const warnings = collectWarnings(t);
    await using group = await Group.create();
    const members = { a: group.members['a'] ?? '' };
    const replica = await group.start('a', {
      members,
      stateMachine: new URL('../group.js', import.meta.url),
    });
    await t.throwsAsync(
      replica.lead(() => {}),
      { code: 'stateMachineFailed' },
    );
    await t.throwsAsync(replica.propose({}), { code: 'stateMachineFailed' });
    await eventually(async () => warnings.length > 0);
    t.regex(warnings.join('\n'), /^Replica a cannot take part in its group\. .* failed to load/u);
  },
);

test.serial(
  'regression: a read that kills the state machine is not retried, and status names the cause',
  async (t) => {
    collectWarnings(t);
    await using group = await Group.create();
    const replicas = await group.startAll({
      stateMachine,
      electionTimeoutMs: 1_000,
      restart: { backoffMs: 60_000, maxBackoffMs: 60_000 },
    });
    const leader = await replicas[0]?.waitForLeader();
    const follower = replicas.find(({ id }) => id !== leader?.id);
    if (follower === undefined) throw new Error('Expected a follower');
    const read = follower.read('fatal' as never, { signal: AbortSignal.timeout(8_000) });
    await t.throwsAsync(read, { ...died, code: 'queryFailed' });
    t.is<unknown, number>(await follower.read(null as never), 0);
    const dead = replicas.find(({ id }) => id === leader?.id);
    await eventually(async () => (await dead?.status())?.supervised.lifecycle === 'restarting');
    const { members } = await fetchGroupStatus(group.members[follower.id] ?? '', null);
    const problems = members.find(({ id }) => id === leader?.id)?.problems ?? [];
    t.regex(
      problems.join('\n'),
      /^[^\n]*the audit log is down\. See "A node fails" in docs.replicas.troubleshooting\.md$/u,
    );
  },
);
