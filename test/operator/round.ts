/** One round of the operator test: forms a group, and runs procedures on it that a seed chooses. */
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../src/base/errors.js';
import { makeAuthority } from '../../src/runtime/network/tls/certificates.js';
import { temporaryFolder } from '../cluster/support.js';
import { restoreBackup } from './backups.js';
import { Dice } from './dice.js';
import { describe, Group, groupName } from './group.js';
import type { Host } from './host.js';
import * as members from './members.js';
import { Operator } from './operator.js';
import * as recovery from './recovery.js';
import type { Tally } from './tally.js';
import * as upgrades from './upgrades.js';

type Procedure = (operator: Operator) => Promise<void>;

/** Each procedure with its weight. */
const procedures: ReadonlyMap<Procedure, number> = new Map<Procedure, number>([
  [members.restart, 1],
  [members.transferLeadership, 1],
  [members.add, 2],
  [members.remove, 3],
  [members.addAgain, 3],
  [members.move, 3],
  [members.replaceDisk, 8],
  [members.replaceFounder, 2],
  [recovery.addForeignFolder, 2],
  [restoreBackup, 2],
  [members.repeatOldChange, 2],
  [recovery.formAnew, 1],
  [recovery.recover, 3],
  [recovery.recoverFromBackup, 2],
  [upgrades.rollingRestart, 1],
  [upgrades.upgradeStateMachine, 1],
  [upgrades.replaceDivergent, 1],
  [upgrades.replaceAuthority, 1],
]);
const proceduresPerRound = 5;

export interface RoundOptions {
  readonly seed: number;
  readonly tally: Tally;
  /** The built checkout that the replicas run. Default: this one. */
  readonly build?: string | undefined;
  /** Default: the seed chooses them. */
  readonly procedures?: readonly Procedure[];
  /** Ends the round early, as a failure. */
  readonly signal?: AbortSignal;
}

export interface RoundResult {
  /** The names of the procedures that were begun. */
  readonly procedures: readonly string[];
  readonly steps: readonly string[];
  /** What went wrong, with the status of each replica. Null: the round has passed. */
  readonly failure: string | null;
}

/**
 * Leaves no process and no folder behind. The seed fixes the choices, but not the timing of the processes.
 */
export async function runRound(options: RoundOptions): Promise<RoundResult> {
  const { seed, tally, build = fileURLToPath(new URL('../../..', import.meta.url)) } = options;
  const dice = new Dice(seed);
  const issuer = dice.chance(0.3) ? await makeAuthority(groupName, 100) : null;
  const settings = {
    build,
    release: 1,
    electionTimeoutMs: dice.pick([300, 500]),
    snapshotAfter: dice.pick([50, 400, 10_000]),
    tls: issuer && { issuer, trusted: [issuer] },
  };
  const size = dice.pick([1, 2, 3, 3, 3, 3, 4, 5]);
  const weighted = [...procedures].flatMap(([procedure, weight]) => Array<Procedure>(weight).fill(procedure));
  const chosen = Array.from({ length: proceduresPerRound }, () => dice.pick(weighted));
  const form: Procedure = (operator) => members.form(operator, size);

  await using folder = await temporaryFolder();
  const group = new Group(folder.path, settings, tally);
  group.log(JSON.stringify({ ...settings, tls: issuer !== null }));
  options.signal?.addEventListener('abort', () => group.check('Interrupted'), { signal: group.signal });
  const begun: string[] = [];
  const operate = async (): Promise<void> => {
    const operator = new Operator(group);
    for (const procedure of [form, ...(options.procedures ?? chosen)]) {
      begun.push(procedure.name);
      group.log(`== ${procedure.name}`);
      const earlierStrays = group.strays;
      operator.dice = dice.fork();
      await procedure(operator);
      await operator.converge();
      tally.count('procedures', procedure.name);
      // A process that the operator forgot to stop runs through one more procedure.
      await group.stop(
        group.strays.filter((host) => earlierStrays.includes(host)),
        'SIGTERM',
      );
    }
  };
  try {
    await Promise.race([operate(), once(group.signal, 'abort')]);
    group.signal.throwIfAborted();
    return { procedures: begun, steps: group.steps, failure: null };
  } catch (error) {
    group.check(messageOf(error));
    const statuses = await Promise.all(group.hosts.filter((host) => host.isStarted).map(describeStatus));
    const failure = [messageOf(group.signal.reason), `Wanted: ${describe(group.members)}`, ...statuses];
    return { procedures: begun, steps: group.steps, failure: failure.join('\n') };
  } finally {
    await group.close();
  }
}

async function describeStatus(host: Host): Promise<string> {
  const title = `${describe([host])} (store ${host.store})`;
  const status = await host.status();
  if (status === null) return `${title}: no reply`;
  const { isLeading, leader, waitsFor, supervised, node, links } = status;
  const { role, term, leaderId, lastLogIndex, commitIndex, appliedIndex, configuration, peers } = node ?? {};
  const lines = [
    { isLeading, leader, waitsFor, lifecycle: supervised.lifecycle, failure: supervised.failure },
    { role, term, leaderId, lastLogIndex, commitIndex, appliedIndex, peers },
    { configuration },
    ...links.map(({ id, address, connected, problem }) => ({ id, address, connected, problem })),
  ];
  return [`${title}:`, ...lines.map((line) => `  ${JSON.stringify(line)}`)].join('\n');
}
