/** Mutants of the state machine host and client sessions. */
import type { MutantsByFile } from './mutant.js';

export const machine: MutantsByFile = {
  'runtime/machine/sessions.ts': [
    ['§6.3 a command is applied again', 'if (known !== undefined) return fromCached(known);', ''],
    [
      '§6.3 a command is applied again when its result is gone',
      'if (number < session.unanswered) return { expired: true };',
      '',
    ],
    ['§6.3 results are kept for ever', 'session.results.delete(answered);', ''],
    [
      '§6.3 an expired session looks new',
      'return { expired: true };\n    if (id',
      'return apply();\n    if (id',
    ],
    [
      '§6.3 the session that was opened first expires, however often it is used',
      '    this.#sessions.delete(id);\n      this.#sessions.set(id, session);\n',
      '',
    ],
    ['§6.3 sessions never expire', 'this.#sessions.size <= limit', 'true'],
  ],
  'runtime/machine/machine-thread.ts': [
    ['a used instance is restored', "next.needsNewInstance === true && this.#instance === 'used'", 'false'],
    ['a stuck query is retried at the next leader', 'json === running', 'false'],
  ],
  'runtime/machine/machine-parent.ts': [
    ['a thread is terminated before its safe point', 'await this.reachSafePoint();', ''],
  ],
  'runtime/machine/safe-point.ts': [
    [
      'a call starts after the safe point was requested',
      'Atomics.load(this.#init.isRequested, 0) === 1',
      'false',
    ],
    ['an asynchronous call is a safe point', 'await this.#settled;', ''],
  ],
  'runtime/machine/call-watch.ts': [
    ['a queue of quick calls counts as stuck', 'count !== this.#count', 'false'],
  ],
  'runtime/actor/apply/outcome-comparison.ts': [
    ['a diverged follower keeps serving', 'this.#repair.halt(message, difference);', ''],
    ['a leader halts for a diverged follower', 'if (!isLeaderChecksum) return;', ''],
    ['a deposed leader halts a follower', '!isFromLeader(message)', 'false'],
    ['a diverged leader halts its followers', "if (message.type === 'appendEntries') return message;", ''],
  ],
  'runtime/actor/apply/divergence-repair.ts': [
    ['repair: a replay counts whatever its results', 'own === checksum', 'own !== null'],
    ['repair: the leader need not cover the difference', 'firstIndex > divergence.firstIndex || ', ''],
    ['repair: a snapshot with the difference is replayed', 'base >= divergence.firstIndex', 'false'],
    ['repair: later commands are not compared', ', applier.commitIndex, message.leaderCommit)', ')'],
    ['repair: a former leader confirms a replay', 'if (this.#leader !== leader) return;', ''],
    ['repair: a node replays again and again', 'this.#settled.add(leader.key);', ''],
    [
      'repair: the difference of a replay is forgotten',
      'halt.update(withRefutation(divergence, this.#refutationOf(range)));',
      '',
    ],
    ['repair: a node replays under the leader that has halted it', 'this.#settled.add(key);', ''],
    ['repair: any leader confirms refuted results', 'canConfirm(divergence, range.peer, outcomes)', 'true'],
    ['repair: a difference is not narrowed', 'return firstHalfOf(bisection.difference);', 'return null;'],
  ],
  'runtime/actor/apply/replay.ts': [
    ['repair: a replay keeps the old instance', 'await machine.reset?.();', '{}'],
  ],
  'runtime/actor/apply/divergence-halt.ts': [
    ['a restart ends the halt of a diverged node', 'this.#deps.store.recordDivergence(divergence);', ''],
    ['a refused record of a halt is given up', 'void this.#record(divergence)', '{}'],
    ['repair: the record outlasts the halt', 'this.#deps.store.clearDivergence();', ''],
  ],
  'runtime/machine/digest.ts': [['a value differs from its restored copy', 'plainJsonOf(text)', 'text']],
  'runtime/machine/outcomes.ts': [
    [
      'different outcomes are not noticed',
      'outcomes.values !== this.#checksum(firstIndex, lastIndex)',
      'false',
    ],
    ['a former leader ignores a known difference', 'term > peer.differedInTerm', 'false'],
    ['outcomes are compared across a snapshot', 'index === this.#lastIndex + 1', 'true'],
  ],
  'runtime/machine/state-machine-host.ts': [
    [
      'a snapshot drops the sign of zero',
      'snapshotToJson(state)',
      "snapshotToJson(state).replaceAll(/-0\\b/gu, '0')",
    ],
    ['an async restore is not awaited', 'await this.#machine?.restore(', 'void this.#machine?.restore('],
    ['an unknown command is skipped', "error.code === 'unknownCommand'", 'false'],
    ['§6.3 a snapshot forgets the sessions', 'JSON.stringify(this.#sessions.write())', "'[]'"],
  ],
};
