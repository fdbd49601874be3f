/** A hash of a history that covers each step's node, time, input type and resulting state. */
import type { Role } from '../../raft/events.js';
import type { Input } from '../../raft/inputs.js';
import { lastIndexOf } from '../../raft/log.js';
import type { WorldObserver } from '../../lab/core-simulator/observer.js';

const kinds: Readonly<Record<Input['type'], number>> = {
  start: 0,
  message: 1,
  timer: 2,
  propose: 3,
  storeFailed: 4,
  peerExited: 5,
  transfer: 6,
  read: 7,
  snapshotTaken: 8,
  snapshotInstalled: 9,
  changeMembers: 10,
  service: 11,
  halted: 12,
  resumed: 13,
  snapshotDiscarded: 14,
  campaign: 15,
};
const roles: Readonly<Record<Role, number>> = { follower: 0, candidate: 1, leader: 2 };

/**
 * Two 32-bit multiply-and-xor hashes, based on FNV-1a. They are cheap and give the same result on every
 * JavaScript engine.
 */
export class TraceHash {
  #a = 0x811c_9dc5;
  #b = 0x9e37_79b9;

  observer(): WorldObserver {
    return {
      stepped: ({ index, state }, input, time, effects) => {
        const ns = Math.round(time.nowMs * 1e6);
        this.#mix(ns | 0);
        this.#mix((ns / 0x1_0000_0000) | 0);
        this.#mix((index << 8) | (kinds[input.type] << 4) | roles[state.role]);
        this.#mix((state.currentTerm << 12) ^ (state.commitIndex << 6) ^ lastIndexOf(state.log));
        // The random generator's state covers every timeout that was drawn.
        this.#mix(state.random.a ^ effects.length);
      },
    };
  }

  digest(): string {
    return [this.#a, this.#b].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
  }

  #mix(word: number): void {
    this.#a = Math.imul(this.#a ^ word, 0x0100_0193);
    this.#b = Math.imul((this.#b << 13) | (this.#b >>> 19), 0x85eb_ca6b) ^ word;
  }
}
