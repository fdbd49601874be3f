/**
 * Creates worlds that start with a leader's last heartbeats, after which it crashes. Nothing else about that
 * leader needs simulating, which allows tens of thousands of elections per second.
 */
import { drawDelayNs } from '../../base/options/delay.js';
import { asLogIndex, asNodeId, asTerm, type NodeId, type Term } from '../../raft/brands.js';
import type { Configuration } from '../../raft/configuration.js';
import type { Entry } from '../../raft/log.js';
import { createRandom, drawBetween } from '../../raft/random.js';
import type { AppendEntries } from '../../raft/messages.js';
import { isLongLink, linkOf } from '../../raft/extensions/distances.js';
import { heartbeatSamples } from '../../raft/extensions/round-trips.js';
import { internId } from './intern.js';
import type { WorldObserver } from './observer.js';
import { World } from './world.js';
import type { InitialDisk, WorldOptions } from './world-options.js';
import { detectionTimeout } from '../../raft/extensions/slots.js';

interface LostLeaderOptions extends Pick<
  WorldOptions,
  'core' | 'linkDelay' | 'storeDelay' | 'termStoreDelay'
> {
  /** The voters, with the leader first: a count or their ids. At least 3. */
  readonly voters: number | readonly NodeId[];
  readonly mailbox?: WorldOptions['mailbox'];
  /**
   * With `different`, each survivor has one more entry than the previous one, so that those with short logs
   * cannot win. Defaults to `equal`.
   */
  readonly logs?: 'equal' | 'different';
  /**
   * The delay between the leader's crash and the exit notice at its peers, if the rule `exitNotice` is on.
   * Defaults to 0.
   */
  readonly exitNoticeDelayMs?: number;
}

export class LostLeader {
  readonly id: NodeId;
  /** The term of the crashed leader. */
  readonly term: Term = asTerm(1);
  readonly survivors: readonly NodeId[];
  /** The entries that the leader had committed. */
  readonly committed: readonly Entry[];
  readonly #options: LostLeaderOptions;
  readonly #configuration: Configuration;
  readonly #disks: ReadonlyMap<NodeId, InitialDisk>;
  readonly #learnt: Learnt;

  constructor(options: LostLeaderOptions) {
    const { voters } = options;
    const names =
      typeof voters === 'number' ? Array.from({ length: voters }, (_, at) => `n${at + 1}`) : voters;
    const ids = names.map(internId);
    this.id = ids[0] ?? asNodeId('n1');
    this.#options = options;
    this.#learnt = learnLinks(options);
    this.#configuration = { voters: ids, oldVoters: null, learners: [] };
    this.survivors = ids.slice(1);
    // All disks share these entry objects, because the simulation compares entries by identity.
    const entries = ids.map((_, at) => this.#entryAt(at + 1));
    this.committed = entries.slice(0, 1);
    const hardState = { currentTerm: this.term, votedFor: this.id };
    this.#disks = new Map(
      ids.map((id, at) => [
        id,
        { hardState, entries: entries.slice(0, options.logs === 'different' ? at + 1 : 1) },
      ]),
    );
  }

  /**
   * Returns a world in which the leader has just crashed. The same seed gives the same world.
   * @param observer sees every step, from the start of the nodes
   */
  crash(seed: number, observer: WorldObserver = {}): World {
    const { core, linkDelay, storeDelay, termStoreDelay = storeDelay, exitNoticeDelayMs = 0 } = this.#options;
    const world = new World(
      {
        seed,
        configuration: this.#configuration,
        core,
        linkDelay,
        storeDelay,
        termStoreDelay,
        // Without the rule, send no exit notice, because a notice would drop the leader's last messages in
        // flight.
        exitNoticeDelayMs: core.rules.exitNotice ? exitNoticeDelayMs : never,
        mailbox: this.#options.mailbox ?? { control: 1024, data: 1024 },
        disks: this.#disks,
      },
      observer,
    );
    if (core.rules.exitNotice) {
      // Send an earlier heartbeat, because followers ignore an exit notice for a leader that they do not
      // follow yet.
      this.#sendHeartbeats(world);
      world.run(core.heartbeatMs);
    }
    if (core.rules.repeatingTimer) this.#drawTimerPhases(world);
    this.#sendHeartbeats(world);
    world.run(drawBetween(world.random, 0, core.heartbeatMs));
    world.crash(this.id);
    return world;
  }

  /** Puts the repeating timer of each survivor at a random phase, as in a cluster that has run for long. */
  #drawTimerPhases(world: World): void {
    // A timer repeats only on a node that follows a leader.
    this.#sendHeartbeats(world);
    const states = this.survivors.map((id) => world.node(id).state);
    world.run(this.#options.core.electionTimeoutMs, () => states.every(({ leaderId }) => leaderId !== null));
    for (const state of states) {
      const longestMs = detectionTimeout(state) + state.options.electionJitterMs;
      // A moment falls into a long period more often than into a short one, which rejection sampling reproduces.
      let leftMs: number;
      do leftMs = drawBetween(world.random, 0, longestMs);
      while (leftMs > detectionTimeout(state));
      if (state.leaderId !== null) world.setElectionTimer(state.id, leftMs);
    }
  }

  /** Sends a heartbeat to all survivors, ranked by longest log as a leader would rank them. */
  #sendHeartbeats(world: World): void {
    const { core, logs } = this.#options;
    const index = asLogIndex(1);
    const last = this.survivors.length - 1;
    for (const [at, to] of this.survivors.entries()) {
      world.inject({
        type: 'appendEntries',
        group: world.node(to).state.group,
        from: this.id,
        to,
        incarnation: 1,
        term: this.term,
        prevLog: { term: this.term, index },
        entries: [],
        leaderCommit: index,
        successorWaitMs: core.rules.rankedSuccessors
          ? this.#learnt.slotMs * (logs === 'different' ? last - at : at)
          : null,
        electionTimeoutMs: null,
        sent: { nowMs: world.nowMs, runningMs: world.nowMs },
        ...this.#learnt.fields,
      });
    }
  }

  #entryAt(index: number): Entry {
    const configuration = this.#configuration;
    return {
      index: asLogIndex(index),
      term: this.term,
      payload:
        index === 1 ? { type: 'configuration', configuration } : { type: 'command', json: String(index) },
    };
  }
}

/** What a leader has learnt from its heartbeats, and sends to its successors. */
interface Learnt {
  readonly slotMs: number;
  readonly fields: Pick<AppendEntries, 'longLinks'>;
}

function learnLinks({ core, linkDelay }: LostLeaderOptions): Learnt {
  const random = createRandom(0);
  const drawRoundTrip = (): number => (drawDelayNs(linkDelay, random) + drawDelayNs(linkDelay, random)) / 1e6;
  const samplesMs = Array.from({ length: heartbeatSamples }, drawRoundTrip);
  if (!isLongLink(core, samplesMs)) return { slotMs: core.successorSlotMs, fields: {} };
  const { leaderMs, jitterMs } = linkOf(samplesMs);
  return {
    slotMs: core.successorSlotMs + Math.min(core.electionTimeoutMs, leaderMs / 2 + 2 * jitterMs),
    fields: { longLinks: { quorumMs: leaderMs + jitterMs } },
  };
}

/** A delay in ms that is longer than any election. */
const never = 1e9;
