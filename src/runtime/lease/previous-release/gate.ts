/**
 * Keeps replicas of 3.0.0, which ignore claims, out of a group whose configuration has one. Only a node that has a
 * committed claim can be elected after it, so it is enough that 3.0.0 gets no log whose newest configuration has a claim:
 * not through a connection, and not through a data folder. While the group may have such a member, its leaders claim
 * nothing and rely on `follower-leases.ts`.
 *
 * The rules of a rolling upgrade from 3.0.0 are all in this folder. When it goes, so does whatever only it calls, and:
 *
 * - the option `allowRollback`, and the null of `Service.leaseMs` with the branches for it;
 * - the votes that the lease manager holds back, and the stored length of follower leases (`stored-lease.ts`).
 */
import type { NodeId } from '../../../raft/brands.js';
import { otherMembers } from '../../../raft/configuration.js';
import { isOlder, type ConfigurationInForce } from '../../../raft/log.js';
import { majorVersionOf, type Hello } from '../../network/hello.js';
import type { Refusal } from '../../network/refusal.js';

interface GateDeps {
  readonly id: NodeId;
  readonly allowRollback: boolean;
  /** Returns the last hello of a peer, if this process has met it. */
  helloOf(id: NodeId): Hello | undefined;
  /** Closes all connections of a peer. */
  disconnect(isChosen: (hello: Hello) => boolean, why: string): void;
  /** Records durably whether the data folder holds a claim, so that 3.0.0 does not open it. */
  markFolder(hasClaim: boolean): void;
}

export class PreviousReleaseGate {
  readonly #deps: GateDeps;
  /** The newest configuration in the node's log, which may not be durable yet. Null until the log has been read. */
  #members: ConfigurationInForce | null = null;
  #isMarked: boolean | null = null;

  constructor(deps: GateDeps) {
    this.#deps = deps;
  }

  /** Whether this replica makes a claim when it leads. A member that it has not met may run 3.0.0, unless the group is new. */
  get mayClaim(): boolean {
    const { id, allowRollback, helloOf } = this.#deps;
    if (allowRollback || this.#members === null) return false;
    const { configuration, position } = this.#members;
    if (configuration.claim !== undefined) return true;
    return otherMembers(configuration, id).every((member) => {
      const hello = helloOf(member);
      return hello === undefined ? position.index === 0 : !ignoresClaims(hello);
    });
  }

  /** Must be called before the node sends any message, because a message may carry or acknowledge a new claim. */
  beforeSend(members: ConfigurationInForce): void {
    if (members === this.#members) return;
    if (members.configuration.claim !== undefined) {
      this.#mark(true);
      this.#deps.disconnect(
        ignoresClaims,
        'the peer runs electorate 3.0.0, which this group has left behind',
      );
    }
    this.#members = members;
  }

  /** Must be called once a configuration is durable, and before the leader lease depends on it. */
  afterWrite(members: ConfigurationInForce): void {
    this.beforeSend(members);
    if (members.configuration.claim === undefined) this.#mark(false);
  }

  refuse(hello: Hello): Refusal | null {
    if (this.#members?.configuration.claim === undefined || !ignoresClaims(hello)) return null;
    // The peer's newer configuration has removed the claim, and this replica must be able to catch up with it.
    if (isOlder(this.#members.position, hello.configured)) return null;
    return {
      reason: 'otherVersion',
      detail: `${hello.id} runs electorate 3.0.0, which could start a second job in this group: upgrade ${hello.id}, or see "Roll back" in docs/upgrading.md`,
    };
  }

  #mark(hasClaim: boolean): void {
    if (this.#isMarked !== hasClaim) this.#deps.markFolder(hasClaim);
    this.#isMarked = hasClaim;
  }
}

function ignoresClaims(hello: Hello): boolean {
  return majorVersionOf(hello) < 4;
}
