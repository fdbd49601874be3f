/**
 * Finds out whether a refused or refusing peer belongs to a second group of the same name. A handshake cannot tell such
 * a peer from a removed member, so the peer is asked for its configuration. The finding changes only messages: a
 * replica cannot know which group the operator wants to keep.
 */
import { maxNodes, refusedRedialMs } from '../../base/limits.js';
import { areSeparateGroups } from '../../runtime/network/admission.js';
import type { Hello } from '../../runtime/network/hello.js';
import type { LinkStatus } from '../../runtime/network/link-status.js';
import type { Refusal } from '../../runtime/network/refusal.js';
import { isLoopback, parseAddress } from '../../base/options/address.js';
import type { NodeId } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import { introductionOf } from '../joining/discovery.js';
import type { ResolvedReplicaOptions } from '../options.js';
import { describeTwoGroups } from './two-groups.js';

/** A peer that may belong to another group. */
interface Suspect {
  readonly id: NodeId;
  readonly address: string;
  isAsked: boolean;
  /** Null until the peer's reply has confirmed the suspicion. */
  finding: { readonly store: string; readonly problem: string } | null;
}

/** Runs in the supervisor thread until the signal aborts. */
export class OtherGroupDetector {
  readonly #options: ResolvedReplicaOptions;
  readonly #configuration: () => Configuration;
  /** The suspects by address. Each is asked again and again, until it is gone or turns out to be of this group. */
  readonly #suspects = new Map<string, Suspect>();

  constructor(options: ResolvedReplicaOptions, signal: AbortSignal, configuration: () => Configuration) {
    this.#options = options;
    this.#configuration = configuration;
    const timer = setInterval(() => {
      for (const suspect of this.#suspects.values()) if (!suspect.isAsked) void this.#ask(suspect);
    }, refusedRedialMs).unref();
    signal.addEventListener('abort', () => clearInterval(timer));
  }

  /** Describes both groups, or is undefined while no other group is known. */
  get problem(): string | undefined {
    return this.#suspects.values().find(({ finding }) => finding !== null)?.finding?.problem;
  }

  /** Takes this replica's verdict on a hello, and corrects its text if the peer is of another group. */
  refusing(hello: Hello, refusal: Refusal | null): Refusal | null {
    if (refusal === null || !concernsMembership(refusal)) return refusal;
    const finding = this.#suspect(hello)?.finding;
    return finding?.store === hello.store ? { ...refusal, detail: finding.problem } : refusal;
  }

  /** Takes a peer's refusal of this replica, and returns the text to report. */
  refusedBy(link: LinkStatus, refusal: Refusal): string {
    // With host certificates, a group that does not list this replica refuses its name first.
    if (!concernsMembership(refusal) && refusal.reason !== 'otherName') return refusal.detail;
    return this.#suspect(link)?.finding?.problem ?? refusal.detail;
  }

  #suspect({ id, address }: Pick<Hello, 'id' | 'address'>): Suspect | undefined {
    // The peer chooses its address, and without TLS no request may leave the machine.
    const parsed = parseAddress(address);
    const mayAsk = parsed !== null && (this.#options.credentials !== null || isLoopback(parsed));
    if (mayAsk && !this.#suspects.has(address) && this.#suspects.size < maxNodes)
      this.#suspects.set(address, { id, address, isAsked: false, finding: null });
    return this.#suspects.get(address);
  }

  async #ask(suspect: Suspect): Promise<void> {
    suspect.isAsked = true;
    const reply = await introductionOf(suspect.id, suspect.address, this.#options).catch(() => null);
    suspect.isAsked = false;
    const { id, members } = this.#options;
    const own = { id, address: members[id] ?? '', configuration: this.#configuration() };
    const configuration = reply?.configuration ?? reply?.founding ?? null;
    if (reply === null || configuration === null || !areSeparateGroups(configuration, own.configuration)) {
      this.#suspects.delete(suspect.address);
      return;
    }
    const problem = describeTwoGroups(own, { ...suspect, configuration });
    suspect.finding = { store: reply.store, problem };
  }
}

function concernsMembership({ reason }: Refusal): boolean {
  return reason === 'notAMember' || reason === 'otherStore';
}
