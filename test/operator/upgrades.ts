/**
 * The procedures that restart one replica after the other: docs/state-machines.md,
 * docs/upgrading.md and docs/replicas/deploying.md.
 */
import { rm } from 'node:fs/promises';
import { storePathOf } from '../../src/runtime/data-dir/data-dir.js';
import { makeAuthority } from '../../src/runtime/network/tls/certificates.js';
import { haltFileOf } from '../../src/runtime/storage/halt-file.js';
import { groupName } from './group.js';
import type { Host } from './host.js';
import { growTo, join, pickMember, removeAndStop, transferLeadership } from './members.js';
import type { Operator } from './operator.js';

/**
 * A rolling update, which may change the election timeout. With TLS each replica gets a renewed certificate.
 */
export async function rollingRestart(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  group.settings.electionTimeoutMs = dice.pick([300, 400, 500]);
  await roll(operator, dice.shuffle(group.members));
}

/** Releases a state machine that knows a new command, and sends the command. */
export async function upgradeStateMachine(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  await operator.stop(...group.strays);
  const hosts = dice.shuffle(group.members);
  const late = hosts.length > 1 && operator.errs('sends a new command too early', 0.6) ? hosts.splice(1) : [];
  group.settings.release += 1;
  await roll(operator, hosts);
  await group.until('the new command is applied', async () => {
    const { error } = await dice.pick(hosts).call('write', { needs: group.settings.release });
    return error?.message ?? null;
  });
  for (const host of late) await operator.expectWaiting(host, 'halted', /start it with a newer class/u);
  await roll(operator, late);
}

/**
 * One replica runs a state machine with other outcomes, so that it halts or, as leader, halts the others. The operator
 * fixes the class, deletes the halt files, and replaces that replica.
 */
export async function replaceDivergent(operator: Operator): Promise<void> {
  const { group } = operator;
  await growTo(operator, 2);
  const host = pickMember(operator);
  group.mayOutcomesDiffer = true;
  await operator.stop(host);
  await group.start(host, { isDefective: true });
  await group.until('a replica has halted', async () => {
    const statuses = await Promise.all(group.members.map((member) => member.status()));
    return statuses.some((status) => status?.waitsFor?.startsWith('a repair')) ? null : 'none says so';
  });
  await operator.faults.heal();
  await group.stop(group.members, 'SIGTERM');
  for (const { folder, id } of group.members) await rm(haltFileOf(storePathOf(folder, id)), { force: true });
  await operator.start(...group.members);
  await operator.converge();
  await removeAndStop(operator, host);
  await join(operator, [await group.newHost(host.id, host.address)]);
}

/**
 * Replaces the certificate authority in three rolling restarts. A group without TLS gets its first
 * certificates.
 */
export async function replaceAuthority(operator: Operator): Promise<void> {
  const { group, dice } = operator;
  const { settings } = group;
  const issuer = await makeAuthority(groupName, 100);
  const old = settings.tls?.issuer;
  await operator.stop(...group.strays);
  if (old === undefined) {
    await operator.stop(...group.members);
    settings.tls = { issuer, trusted: [issuer] };
    await operator.start(...group.members);
    return;
  }
  const trusted = [old, issuer];
  if (group.members.length > 1 && operator.errs('uses a new authority before the others trust it', 0.4)) {
    const host = pickMember(operator);
    await operator.stop(host);
    await group.start(host, { tls: { issuer, trusted } });
    await group.until(`${host.name} names the certificate`, async () => {
      const problems = (await host.status())?.links.map(({ problem }) => problem).join('; ') ?? '';
      return /certificate/u.test(problems) ? null : `its links have the problems: ${problems}`;
    });
    operator.refused('links: untrusted certificate', host.name);
    await operator.stop(host);
    await operator.start(host);
  }
  for (const tls of [
    { issuer: old, trusted },
    { issuer, trusted },
    { issuer, trusted: [issuer] },
  ]) {
    settings.tls = tls;
    await roll(operator, dice.shuffle(group.members));
  }
}

/** Restarts the hosts one by one with the current settings, and waits for `/ready` in between. */
async function roll(operator: Operator, hosts: readonly Host[]): Promise<void> {
  const { group, dice } = operator;
  for (const host of hosts) {
    if (dice.chance(0.3) && host === group.lastLeader) await transferLeadership(operator);
    await operator.stop(host);
    await operator.start(host);
    if (operator.errs('does not wait for readiness', 0.2)) continue;
    await group.until(`${host.name} is ready`, async () => ((await host.isReady()) ? null : 'it is not'));
  }
}
