/** Every way in which a replica gives up leadership without a fault, and a group that goes through one of them. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ReplicaOptions } from '../../../src/replica/options.js';
import type { Replica } from '../../../src/replica/replica.js';
import type { Mandate } from '../../../src/replica/mandate.js';
import { eventually } from '../../cluster/support.js';
import type { Group } from '../group.js';

/** A group whose replica a runs the job. Only a and b are willing. */
export interface Scene {
  readonly a: Replica;
  readonly b: Replica;
  readonly c: Replica;
  /** The members without a. */
  readonly others: Readonly<Record<string, string>>;
  /** The mandate of the job. */
  readonly mandate: Mandate;
  startJob(replica: Replica): void;
}

interface Way {
  readonly options?: Partial<ReplicaOptions>;
  /** What the state machine of a does with the command `'trouble'`. */
  readonly trouble?: string;
  begin(scene: Scene): unknown;
}

export const removalByItself: Way = { begin: ({ a, others }) => a.changeMembers(others) };
export const removalByFollower: Way = { begin: ({ b, others }) => b.changeMembers(others) };

export const ways: Readonly<Record<string, Way>> = {
  'stop()': { begin: ({ a }) => a.stop() },
  'transferLeadership()': { begin: ({ a }) => a.transferLeadership('b') },
  'its removal by itself': removalByItself,
  'its removal by a follower': removalByFollower,
  'its removal and a further change': {
    async begin({ b, others }) {
      await b.changeMembers(others);
      await b.changeMembers(others);
    },
  },
  'its removal during stop()': {
    begin: ({ a, b, others }) => Promise.all([a.stop(), b.changeMembers(others)]),
  },
  'a preferred replica': { options: { priorities: { c: 1 } }, begin: ({ c, startJob }) => startJob(c) },
  'the failure of another job': {
    begin: ({ a }) => a.lead(() => Promise.reject(new Error('failed'))).catch(() => {}),
  },
  'a faster replica': {
    options: { rules: { slowLeaderHandover: true } },
    trouble: 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)',
    async begin({ b, mandate }) {
      while (!mandate.signal.aborted) await b.propose('trouble');
    },
  },
  'a halted state machine': {
    trouble: "throw Object.assign(new Error('unknown'), { code: 'unknownCommand' })",
    begin: ({ b }) => b.propose('trouble'),
  },
};

type Form = (replica: Replica, job: (mandate: Mandate) => Promise<void>) => Promise<void>;

/** The two forms of a job. */
export const forms: Readonly<Record<'lead' | 'a loop', Form>> = {
  lead: (replica, job) => replica.lead(job),
  'a loop': async (replica, job) => {
    for await (const mandate of replica.leadership()) await job(mandate);
  },
};

/**
 * Makes replica a run the job, and then give up leadership. Resolves when the next job has started.
 *
 * @param finish What the job of a does after its signal has aborted.
 */
export async function handOver(
  group: Group,
  way: Way,
  form: Form,
  finish: (mandate: Mandate, follower: Replica, leader: Replica) => Promise<void>,
): Promise<{
  /** Whether a lost its lease or its leadership in another way than by a transfer. */
  readonly wasDisturbed: boolean;
  readonly next: string;
  readonly overlaps: boolean;
}> {
  const [a, b, c] = (await Promise.all(
    ['a', 'b', 'c'].map(async (id) => {
      const stateMachine = join(group.path, `${id}.mjs`);
      const trouble = id === 'a' ? way.trouble : undefined;
      const apply = `apply(command) { if (command === 'trouble') { ${trouble ?? ''} } return 0; }`;
      await writeFile(
        stateMachine,
        `export default class { ${apply} snapshot() { return 0; } restore() {} }`,
      );
      return await group.start(id, { ...way.options, stateMachine });
    }),
  )) as [Replica, Replica, Replica];

  let first: Mandate | null = null;
  let isRunning = false;
  const successors: { next: string; overlaps: boolean }[] = [];
  const job = async ({ id }: Replica, mandate: Mandate): Promise<void> => {
    if (first !== null) successors.push({ next: id, overlaps: isRunning });
    if (first !== null || id !== 'a') return;
    first = mandate;
    isRunning = true;
    if (!mandate.signal.aborted) await once(mandate.signal, 'abort');
    await finish(mandate, b, a);
    isRunning = false;
  };
  const startJob = (replica: Replica): void => void form(replica, (mandate) => job(replica, mandate));

  await Promise.all([a, b, c].map((replica) => replica.propose('first')));
  startJob(a);
  await eventually(async () => {
    const { id } = await a.waitForLeader();
    if (id !== 'a')
      await group.running
        .get(id)
        ?.transferLeadership('a')
        .catch(() => {});
    return first !== null;
  });
  startJob(b);
  await Promise.all([a, b, c].map((replica) => replica.propose('second')));
  const mandate = first as unknown as Mandate;
  const { signal } = mandate;
  const { a: _, ...others } = group.members;
  let wasDisturbed = signal.aborted;
  a.subscribe((event) => {
    if (event.type === 'steppedDown' && event.node === 'a' && event.reason !== 'handedOver')
      wasDisturbed = true;
  });
  try {
    await way.begin({ a, b, c, others, mandate, startJob });
  } catch (error) {
    if (!wasDisturbed) throw error;
  }
  await eventually(async () => successors.length > 0);
  wasDisturbed ||= signal.reason?.details.reason !== 'handedOver';
  const [successor] = successors;
  assert(successor !== undefined);
  return { wasDisturbed, ...successor };
}
