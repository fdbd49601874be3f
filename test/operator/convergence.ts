/**
 * Whether a group works: the wanted stores are its voters, one of them leads, all follow, and nothing is
 * lost.
 */
import type { ReplicaStatus } from '../../src/index.js';
import type { Configuration } from '../../src/raft/configuration.js';
import type { Group } from './group.js';
import { checkRead } from './history.js';
import type { Host } from './host.js';
import { within } from './waiting.js';

const callTimeoutMs = 10_000;

/** The configuration of the replica that leads the current history. Null: no replica does. */
export async function leadersConfiguration(group: Group): Promise<Configuration | null> {
  const status = await group.lastLeader?.status();
  return status?.isLeading === true ? (status.node?.configuration ?? null) : null;
}

export function hasWantedVoters({ members }: Group, configuration: Configuration): boolean {
  const { voters, oldVoters, learners, places } = configuration;
  return (
    oldVoters === null &&
    learners.length === 0 &&
    voters.length === members.length &&
    members.every(({ id, store }) => voters.some((voter) => voter === id) && places?.[id]?.store === store)
  );
}

/** Returns why the group does not work yet, or null. A safety violation ends the round. */
export async function findObstacle(group: Group): Promise<string | null> {
  return (await checkStatuses(group)) ?? (await checkContents(group)) ?? (await checkStatuses(group));
}

async function checkStatuses(group: Group): Promise<string | null> {
  const statuses = await Promise.all(group.members.map((host) => host.status()));
  const leader = statuses.find((status) => status?.isLeading);
  if (leader === undefined || leader === null) return 'no member leads';
  const obstacles = group.members.flatMap((host, at) => {
    const obstacle = checkStatus(group, statuses[at] ?? null, leader);
    return obstacle === null ? [] : [`${host.name} ${obstacle}`];
  });
  return obstacles[0] ?? null;
}

function checkStatus(group: Group, status: ReplicaStatus | null, leader: ReplicaStatus): string | null {
  if (status === null) return 'does not reply';
  const { id, node, waitsFor, links } = status;
  if (waitsFor !== null) return `waits for ${waitsFor}`;
  if (node?.participating !== true) return 'takes no part';
  if (node.leaderId !== leader.id || node.term !== leader.node?.term) return `does not follow ${leader.id}`;
  if (!hasWantedVoters(group, node.configuration)) return 'has other members than the operator wants';
  const connected = new Set<string>([id, ...links.filter((link) => link.connected).map((link) => link.id)]);
  const missing = group.members.find((other) => !connected.has(other.id));
  return missing === undefined ? null : `is not connected to ${missing.name}`;
}

async function checkContents(group: Group): Promise<string | null> {
  const obstacles = await Promise.all(group.members.map((host) => checkService(group, host)));
  return obstacles.find((obstacle) => obstacle !== null) ?? (await checkStateMachines(group));
}

/** The service on this host is ready, can write, and reads all acknowledged writes. */
async function checkService(group: Group, host: Host): Promise<string | null> {
  const written = await within(callTimeoutMs, host.call('write', {}));
  if (written === null || written.error !== undefined)
    return `${host.name} cannot write: ${written?.error?.message ?? 'no reply'}`;
  const { acknowledged } = group.history;
  const read = await within(callTimeoutMs, host.call('read'));
  if (read === null || read.error !== undefined)
    return `${host.name} cannot read: ${read?.error?.message ?? 'no reply'}`;
  group.check(checkRead(read.value, acknowledged));
  return (await host.isReady()) === true ? null : `${host.name} is not ready`;
}

/** Every member applies a probe, and has the same state at that point. */
async function checkStateMachines(group: Group): Promise<string | null> {
  const { members, lastLeader } = group;
  const probe = lastLeader && (await within(callTimeoutMs, lastLeader.call('write', { isProbe: true })));
  if (probe === null || probe.error !== undefined) return 'the leader does not commit a probe';
  const { value, index, position } = probe.value;
  const deadlineMs = performance.now() + callTimeoutMs;
  await group.until('the probe is applied', async () => {
    const statuses = await Promise.all(members.map((host) => host.status()));
    const isApplied = statuses.every((status) => (status?.node?.appliedIndex ?? 0) > index);
    return isApplied || performance.now() > deadlineMs ? null : 'not yet';
  });
  // A member that got the probe within a snapshot has no digest either. The next attempt sends another probe.
  const behind = members.find((host) => !host.digests.has(value));
  if (behind !== undefined) return `${behind.name} does not apply new entries`;
  const digests = members.map((host) => host.digests.get(value));
  if (new Set(digests).size > 1)
    group.check(`The state machines differ at ${position}: ${digests.join(' ')}`);
  const { peers = [] } = (await lastLeader?.status())?.node ?? {};
  for (const host of members)
    if (peers.some(({ id, matchIndex }) => id === host.id && matchIndex >= index))
      host.heldPosition = position;
  return null;
}
