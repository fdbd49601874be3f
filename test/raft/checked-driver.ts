/**
 * Steps a Raft core, and checks after every step that its invariants hold, that effects and state share no mutable
 * memory, and that no term, vote or entry is exposed before it is persisted.
 */
import assert from 'node:assert/strict';
import type { Effect, HardState, PersistEffect, SetTimerEffect } from '../../src/raft/effects.js';
import type { Input, TimerName } from '../../src/raft/inputs.js';
import { brokenInvariants } from '../../src/checks/oracles/node-invariants.js';
import { configurationInForce, lastIndexOf, type Entry, type LogPosition } from '../../src/raft/log.js';
import type { Message } from '../../src/raft/messages.js';
import type { RaftState } from '../../src/raft/state.js';
import { step } from '../../src/raft/step.js';
import type { Time } from '../../src/raft/time.js';
import { deepFreeze } from './setup.js';

export class CheckedDriver {
  readonly #state: RaftState;
  #events = 0;
  #durable: HardState;
  readonly #disk: { base: LogPosition; readonly entries: Entry[] };
  readonly #armed: Map<TimerName, SetTimerEffect> = new Map();

  constructor(state: RaftState) {
    this.#state = state;
    this.#durable = { currentTerm: state.currentTerm, votedFor: state.votedFor };
    this.#disk = { base: state.log.base, entries: [...state.log.entries] };
  }

  /** The timers that the core has set and not cleared. */
  get armed(): ReadonlyMap<TimerName, SetTimerEffect> {
    return this.#armed;
  }

  step(input: Input, time: Time): readonly Effect[] {
    const state = this.#state;
    const before = { term: state.currentTerm, commit: state.commitIndex, vote: state.votedFor };
    const effects = step(state, deepFreeze(input), deepFreeze(time));
    // Freezing makes any later write to an effect throw, which proves that effects share no mutable data with
    // the state.
    deepFreeze(effects);

    assert.deepEqual(brokenInvariants(state), []);
    assert.ok(state.currentTerm >= before.term, 'a term never goes back');
    assert.ok(state.commitIndex >= before.commit, 'a commit never goes back');
    if (state.currentTerm === before.term && before.vote !== null) assert.equal(state.votedFor, before.vote);
    assert.ok(effects.filter((effect) => effect.type === 'persist' && effect.hardState !== null).length <= 1);
    for (const effect of effects) this.#carryOut(effect, input.id);
    if (state.participating) {
      const { currentTerm, votedFor } = this.#durable;
      assert.deepEqual([currentTerm, votedFor], [state.currentTerm, state.votedFor]);
      assert.ok(state.isReplica || this.#durable.promiseMs === undefined, 'only a replica stores its lease');
      assert.deepEqual(this.#disk, { base: state.log.base, entries: state.log.entries });
    }
    for (const [timer, { armed, generation, deadlineMs }] of Object.entries(state.timers)) {
      const seen = this.#armed.get(timer as TimerName);
      assert.equal(seen !== undefined, armed, `${timer} is armed here and there`);
      if (seen !== undefined) assert.deepEqual([seen.generation, seen.deadlineMs], [generation, deadlineMs]);
    }
    return effects;
  }

  /** Acts as a minimal driver: makes writes durable and checks that messages expose only durable state. */
  #carryOut(effect: Effect, cause: number): void {
    switch (effect.type) {
      case 'persist':
        assert.ok(
          effect.hardState !== null ||
            effect.truncateFrom !== null ||
            effect.entries.length > 0 ||
            effect.base !== null,
        );
        if (effect.hardState !== null) this.#durable = effect.hardState;
        this.#write(effect);
        return;
      case 'send':
        return this.#checkSent(effect.message);
      case 'setTimer':
        assert.ok(Number.isFinite(effect.deadlineMs));
        if (effect.timer !== 'election')
          assert.equal(effect.clock, effect.timer === 'heartbeat' ? 'now' : 'running');
        this.#armed.set(effect.timer, effect);
        return;
      case 'clearTimer':
        assert.ok(this.#armed.delete(effect.timer), `${effect.timer} was armed`);
        return;
      case 'observe':
        this.#events += 1;
        assert.deepEqual([effect.id, effect.cause], [this.#events, cause]);
        if (effect.event.type === 'committed') assert.ok(lastIndexOf(this.#disk) >= effect.event.index);
        return;
      case 'reply':
        if (effect.outcome.type === 'committed') assert.ok(lastIndexOf(this.#disk) >= effect.outcome.index);
        return;
    }
  }

  #write({ truncateFrom, entries, base }: PersistEffect): void {
    const disk = this.#disk;
    if (truncateFrom !== null) disk.entries.length = truncateFrom - 1 - disk.base.index;
    disk.entries.push(...entries);
    if (base === null) return;
    disk.entries.splice(0, base.position.index - disk.base.index);
    disk.base = base.position;
  }

  #checkSent(message: Message): void {
    const state = this.#state;
    const { currentTerm, votedFor } = this.#durable;
    assert.ok(state.participating, 'who takes no part says nothing');
    assert.deepEqual(
      [message.group, message.from, message.incarnation],
      ['group', state.id, state.incarnation],
    );
    assert.notEqual(message.to, state.id);
    const { firstTerm = 0 } = configurationInForce(state.log).configuration;
    if (message.type === 'preVoteRequest') assert.equal(message.term, Math.max(currentTerm, firstTerm) + 1);
    // A candidate may request votes while its own vote is being persisted.
    else if (message.type === 'voteRequest') assert.equal(message.term, state.currentTerm);
    else assert.equal(message.term, currentTerm);
    switch (message.type) {
      case 'voteReply':
      case 'preVoteReply':
        assert.equal(message.granted, message.reason === null);
        if (message.type === 'preVoteReply' || !message.granted) return;
        return assert.deepEqual([votedFor, message.requestTerm], [message.to, currentTerm]);
      case 'appendEntriesReply':
        if (message.success) assert.ok(lastIndexOf(this.#disk) >= message.prevLogIndex + message.entryCount);
        return;
      case 'snapshotPartReply':
        if (message.installed) assert.ok(lastIndexOf(this.#disk) >= message.position.index);
        return;
      case 'snapshotPart':
      case 'appendEntries':
      case 'preVoteRequest':
      case 'voteRequest':
      case 'probe':
      case 'probeReply':
        return;
      case 'timeoutNow':
        return assert.equal(state.role, 'follower', 'whoever hands over leads no more');
    }
  }
}
