/** Mutants of the grace after a long stall, and of the messages that a benchmark's fault leaves to their receiver. */
import type { MutantsByFile } from './mutant.js';

export const longStalls: MutantsByFile = {
  'raft/extensions/failure-detection.ts': [
    ['long stall: it renews no grace', 'resumedMs + graceMs / 2', 'resumedMs'],
    ['long stall: each one renews the grace', 'if (isFirst) state', 'if (isFirst || endMs > 0) state'],
    ['long stall: an overdue heartbeat gets a grace', 'overdueHeartbeats = 1.25', 'overdueHeartbeats = 125'],
    ['long stall: a short one counts too', 'stallMs > timeoutMs / 2', 'stallMs > timeoutMs / 20'],
    [
      'a backdated timer is armed in the past',
      'Math.max(fromMs + delayMs, turn.time.nowMs)',
      'fromMs + delayMs',
    ],
  ],
  'runtime/actor/mailbox.ts': [
    ['long stall: no input carries it', 'this.#longStallEndMs ??= endMs;', 'void endMs;'],
  ],
  'lab/core-simulator/driver.ts': [
    [
      'long stall: the core simulator keeps it to itself',
      'isLongStall(node.state, gapNs / 1e6)',
      'isLongStall(node.state, 0)',
    ],
  ],
  'runtime/actor/transport/direct-channel.ts': [
    [
      'unread heartbeats: a sealed gate takes new messages',
      'if (before < sealed) return',
      'if (before < Infinity) return',
    ],
  ],
};
