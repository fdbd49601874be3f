/** The group of an adapter as the measurements use it. Every poll passes through it, so that no claim is overlooked. */
import { sharedNowMs } from '../../base/time/clock.js';
import { Claims } from './claims.js';
import { LostLeaders } from './lost-leaders.js';
import type { System, SystemGroup, SystemSettings, SystemWithoutWrites } from './system.js';

/** An adapter of either kind. */
export type Adapter = System | SystemWithoutWrites;

/** What an adapter's `start` returns. */
export type AdapterGroup = Omit<SystemGroup, 'write'> & Partial<Pick<SystemGroup, 'write'>>;

export interface Group extends Required<Pick<SystemGroup, 'leads' | 'write' | 'transfer' | 'stop'>> {
  /** Which members take writes. With `none`, `write` does nothing. */
  readonly writes: 'all' | 'leader' | 'none';
  readonly claims: Claims;
  readonly lostLeaders: LostLeaders;
  /** Whether `leads` has returned an object, such as a whole reply, in place of a boolean. */
  hasObjectReplies: boolean;
  /** Resolves with whatever the adapter counts, or with undefined. */
  leaderships(signal: AbortSignal): Promise<unknown>;
}

/** Says which members take writes. */
export function writesOf({ writes }: Adapter): Group['writes'] {
  return writes ?? 'all';
}

/** @param runningPidOf Returns the id of a member's process, or null while that is down or suspended. */
export function groupOf(
  system: Adapter,
  own: AdapterGroup,
  { ids, electionTimeoutMs }: SystemSettings,
  runningPidOf: (id: string) => number | null,
): Group {
  const writes = writesOf(system);
  const claims = new Claims(electionTimeoutMs);
  const claimedBy = new Map<string, number>();
  const group: Group = {
    writes,
    claims,
    lostLeaders: new LostLeaders(ids.length),
    hasObjectReplies: false,
    async leads(id, signal) {
      const askedMs = sharedNowMs();
      const reply: unknown = await own.leads(id, signal);
      const leads = Boolean(reply);
      group.hasObjectReplies ||= leads && typeof reply === 'object';
      const pid = runningPidOf(id);
      // A claim ends with its process, which may never have said no.
      if (!leads || (pid !== null && pid !== claimedBy.get(id))) claims.deny(id);
      // A yes for a member that cannot run comes from a cache.
      if (leads && pid !== null) {
        claimedBy.set(id, pid);
        claims.claim(id, askedMs, sharedNowMs());
      }
      // An adapter may turn a poll that got no reply into a no.
      if (pid !== null && !signal.aborted)
        group.lostLeaders.record(id, { leads, pid, askedMs, repliedMs: sharedNowMs() });
      return leads;
    },
    write: async (id, signal) => (writes === 'none' ? undefined : await own.write?.(id, signal)),
    transfer: async (leader, to, signal) => await own.transfer?.(leader, to, signal),
    leaderships: async (signal) => await own.leaderships?.(signal),
    stop: () => own.stop?.(),
  };
  return group;
}
