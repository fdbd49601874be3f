/** Three replicas of one group that share a process, each with its own threads and store. */
import { join } from 'node:path';
import type { Mandate } from '../../src/replica/mandate.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Replica } from '../../src/replica/replica.js';
import { temporaryFolder, eventually } from '../cluster/support.js';
import { freePorts } from '../runtime/network/support.js';

const map = new URL('../../src/machine/map.js', import.meta.url);

/**
 * With these options no lease expires during a stall of the machine, so only the test replaces a leader. The timeout is
 * no longer than that needs, because a restarted replica waits for it before it votes, and so does the stop of a leader
 * whose peers are gone.
 */
export const steady = {
  electionTimeoutMs: 4_000,
  heartbeatMs: 100,
  electionJitterMs: 300,
  voteTimeoutMs: 500,
} as const;

/** A group of replicas that are not yet started. */
export class Group implements AsyncDisposable {
  readonly members: Readonly<Record<string, string>>;
  readonly path: string;
  readonly running: Map<string, Replica> = new Map<string, Replica>();
  readonly #folder: AsyncDisposable;
  readonly #options: Partial<ReplicaOptions>;

  private constructor(
    ports: readonly number[],
    folder: Awaited<ReturnType<typeof temporaryFolder>>,
    options: Partial<ReplicaOptions>,
  ) {
    this.members = Object.fromEntries(
      ports.map((port, at) => [String.fromCharCode(97 + at), `127.0.0.1:${port}`]),
    );
    this.path = folder.path;
    this.#folder = folder;
    this.#options = options;
  }

  /** @param options The options of every replica, unless its start overrides them. */
  static async create(options: Partial<ReplicaOptions> = {}): Promise<Group> {
    return new Group(await freePorts(3), await temporaryFolder(), options);
  }

  async start(id: string, more: Partial<ReplicaOptions> = {}): Promise<Replica> {
    const { members } = this;
    const options = {
      id,
      group: 'g',
      members,
      dataDir: join(this.path, id),
      stopOnSigterm: false,
      stateMachine: map,
    };
    const replica = await Replica.start({ ...options, ...this.#options, ...more });
    this.running.set(id, replica);
    return replica;
  }

  /** Forms a group of one replica, and restarts that replica with `members`, so that the group may grow. */
  async found(
    id: string,
    members: Readonly<Record<string, string>>,
    more: Partial<ReplicaOptions> = {},
  ): Promise<Replica> {
    const lone = await this.start(id, { ...more, members: { [id]: members[id] ?? '' } });
    await lone.waitForLeader();
    await lone.stop();
    return await this.start(id, { ...more, members });
  }

  async startAll(more: Partial<ReplicaOptions> = {}): Promise<Replica[]> {
    return await Promise.all(Object.keys(this.members).map((id) => this.start(id, more)));
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.running.values()].map((replica) => replica.stop()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopAll();
    await this.#folder[Symbol.asyncDispose]();
  }
}

/**
 * Resolves with the leader and its mandate once all replicas are connected and follow it. Until then, a competing
 * candidate's term may depose the first leader.
 */
export async function settledMandate(replicas: readonly Replica[]): ReturnType<typeof nextMandate> {
  await nextMandate(replicas);
  await eventually(async () => {
    const statuses = await Promise.all(replicas.map((replica) => replica.status()));
    const leader = statuses.find(({ isLeading }) => isLeading)?.node;
    return statuses.every(
      ({ node, links }) =>
        node !== null &&
        node.leaderId === leader?.id &&
        node.term === leader.term &&
        node.commitIndex === leader.commitIndex &&
        links.every(({ connected }) => connected),
    );
  });
  return await nextMandate(replicas);
}

/** Resolves with the next replica that gets the leader lease, and its mandate. */
export async function nextMandate(
  replicas: readonly Replica[],
): Promise<{ replica: Replica; mandate: Mandate }> {
  const end = new AbortController();
  const waits = replicas.map(async (replica) => {
    // This loop keeps the replica willing after the wait.
    void replica.lead(() => {}).catch(() => {});
    for await (const mandate of replica.leadership({ signal: end.signal })) return { replica, mandate };
    throw new Error('It was stopped');
  });
  try {
    return await Promise.any(waits);
  } finally {
    end.abort();
    await Promise.allSettled(waits);
  }
}

/** Resolves with the term of a write that all have applied. */
export async function writeToAll(replicas: readonly Replica[]): Promise<number> {
  const { replica } = await nextMandate(replicas);
  const { index, term } = await replica.propose({ set: 'x', to: 1 });
  for (const each of replicas)
    await eventually(async () => ((await each.status()).node?.appliedIndex ?? 0) >= index);
  return term;
}

/** A generous limit for one call. */
export const timeout = (): { signal: AbortSignal } => ({ signal: AbortSignal.timeout(60_000) });

/** Resolves once `replica` has committed a new write of `writer`. */
export async function follows(replica: Replica, writer: Replica): Promise<void> {
  const { index } = await writer.propose({ set: 'key', to: 1 }, timeout());
  await eventually(async () => ((await replica.status()).node?.commitIndex ?? 0) >= index);
}
