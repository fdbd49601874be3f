/**
 * Shuts down the members that a recovery excluded. They may be a majority of the old group, and could elect a
 * second leader. Each member of the recovered group announces its generation to them, and a replica that
 * learns of a later generation stops.
 */
import { ElectorateError } from '../../base/errors.js';
import { refusedRedialMs } from '../../base/limits.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import type { Hello } from '../../runtime/network/hello.js';
import { trustingHost } from '../../runtime/network/tls/keyring.js';
import type { Refusal } from '../../runtime/network/refusal.js';
import { moveAside } from '../../base/text/folder-advice.js';
import { plainText } from '../../base/text/plain-text.js';
import type { NodeId } from '../../raft/brands.js';
import {
  isStoreExcluded,
  otherMembers,
  type Configuration,
  type Generation,
  type ExcludedMember,
} from '../../raft/configuration.js';
import { exchangeHello } from './discovery.js';
import type { ResolvedReplicaOptions } from '../options.js';

/**
 * Whether the node with this store must stop when the member with the store `caller` announces a generation.
 */
export function isLeftOut(
  { term, configuration }: Pick<NodeStatus, 'term' | 'configuration'>,
  store: string,
  announced: Generation,
  caller: string,
): boolean {
  if (!isLater(announced, configuration.generation)) return false;
  if (isStoreExcluded(announced, store)) return true;
  // The configuration alone does not prove exclusion: a new member replays old configurations first, and an
  // older log may hold one that lacks the generation. But every member of a generation has reached that
  // generation's first term.
  if (term >= announced.term) return false;
  // Require a store in common, because a newly formed group can have the same name and addresses.
  return Object.values(configuration.places ?? {}).some(
    (place) => place.store === caller || isStoreExcluded(announced, place.store),
  );
}

/**
 * Compares generations by term, so that the one with the higher fencing tokens survives. Generation numbers
 * cannot decide, because a backup knows nothing of later recoveries.
 */
function isLater(a: Generation, b: Generation | undefined): boolean {
  if (b === undefined) return true;
  return a.term === b.term ? a.survivor < b.survivor : a.term > b.term;
}

/** Explains to a member that a recovery excluded it from the group, and how it can rejoin. */
function leftOutText(id: NodeId, { number, survivor }: Generation): string {
  return plainText(
    `${id} was left out when the group was recovered from the folder of ${survivor} (generation ${number}). Its \`dataDir\` may hold ` +
      `writes that the recovery lost: ${moveAside(id)}, and add it with \`changeMembers\``,
  );
}

/** The parts of the replica's supervisor that this module uses. */
interface GenerationsDeps {
  /** Returns null while the local node is not participating. */
  hello(): Hello | null;
  configuration(): Configuration;
  nodeStatus(): Promise<NodeStatus | null>;
  /** Called when this replica must stop permanently. */
  onLeftOut(by: Generation, reason: string): void;
}

/** Announces and enforces recoveries. Runs in the supervisor thread until the signal aborts. */
export class Generations {
  readonly #options: ResolvedReplicaOptions;
  readonly #signal: AbortSignal;
  readonly #deps: GenerationsDeps;
  /**
   * The ids and addresses contacted in this round. It prevents an endless loop of two processes connecting
   * back to each other.
   */
  readonly #called = new Set<string>();

  constructor(options: ResolvedReplicaOptions, signal: AbortSignal, deps: GenerationsDeps) {
    this.#options = options;
    this.#signal = signal;
    this.#deps = deps;
    const timer = setInterval(() => this.#callLeftOut(), refusedRedialMs).unref();
    signal.addEventListener('abort', () => clearInterval(timer));
  }

  /**
   * Announces the generation to each excluded member, at its address at the time of the recovery and at its
   * address in `members`.
   */
  #callLeftOut(): void {
    const configuration = this.#deps.configuration();
    const { generation, places = {} } = configuration;
    if (generation === undefined) return;
    const { id: self, members } = this.#options;
    const taken = new Set([self, ...otherMembers(configuration, self)].map((id) => places[id]?.address));
    this.#called.clear();
    for (const { id, address: then } of generation.leftOut) {
      for (const address of [then, members[id] ?? then])
        if (!taken.has(address)) this.#announce({ id, address }, generation);
    }
  }

  /**
   * Checks a peer's hello for a generation mismatch. `refusal` is the result of the ordinary checks in
   * `refuse`.
   */
  validate(hello: Hello, refusal: Refusal | null): Refusal | null {
    if (refusal !== null && refusal.reason !== 'notAMember' && refusal.reason !== 'otherStore')
      return refusal;
    const { generation } = this.#deps.configuration();
    if (hello.generation !== undefined && isLater(hello.generation, generation)) {
      // If the node exits meanwhile, its next incarnation receives the announcement again.
      this.#stopIfLeftOut(hello.generation, hello.store).catch(() => {});
      // The peer wants no connection, and `notUp` is the only refusal that is not reported as an event.
      return { reason: 'notUp', detail: `${this.#options.id} has learned that the group was recovered` };
    }
    if (refusal === null || generation === undefined) return refusal;
    const isListed = isStoreExcluded(generation, hello.store);
    // Announce to the peer's current address too. It may have moved, or have been added after the end of the
    // recovered log.
    const { index, term } = hello.configured;
    if (isListed || (index > 0 && term < generation.term)) this.#announce(hello, generation);
    return isListed ? { reason: 'oldGeneration', detail: leftOutText(hello.id, generation) } : refusal;
  }

  /**
   * @throws {ElectorateError} `storeLost` if a recovery excluded the store, which may hold committed entries
   * that this group lacks.
   */
  checkAdded(id: NodeId, store: string): void {
    const { generation } = this.#deps.configuration();
    if (generation !== undefined && isStoreExcluded(generation, store))
      throw new ElectorateError('storeLost', leftOutText(id, generation), { details: { node: id } });
  }

  async #stopIfLeftOut(announced: Generation, caller: string): Promise<void> {
    const hello = this.#deps.hello();
    if (hello === null) return;
    const node = await this.#deps.nodeStatus();
    if (node !== null && !this.#signal.aborted && isLeftOut(node, hello.store, announced, caller))
      this.#deps.onLeftOut(announced, leftOutText(node.id, announced));
  }

  #announce({ id, address }: Pick<ExcludedMember, 'id' | 'address'>, generation: Generation): void {
    const hello = this.#deps.hello();
    const key = `${id} ${address}`;
    if (hello === null || this.#signal.aborted || this.#called.has(key)) return;
    this.#called.add(key);
    // No configuration lists this host any more, so trust it only for this handshake, whose response is
    // ignored. In the keyring, it could impersonate the member that now has the same id.
    const credentials = trustingHost(this.#options.credentials, address);
    void exchangeHello(
      { id, address },
      { ...hello, generation },
      { ...this.#options, credentials },
      this.#signal,
    );
  }
}
