/**
 * `pack`, `unpack` and the parser spell out each field, for speed. The compiler demands every field in the samples
 * below, and the tests then name the file that has forgotten one.
 */
import test from 'ava';
import { pack, unpack, type Sent } from '../../../../src/runtime/actor/transport/packed.js';
import { parseMessage } from '../../../../src/runtime/actor/transport/parse-message.js';
import { flattenMessage } from '../../../../src/base/flat-entries.js';
import type { Snapshot } from '../../../../src/raft/log.js';
import type { Message } from '../../../../src/raft/messages.js';
import { baseAt } from '../../storage/stores.js';

/** Without brands, and with no field omitted or null at any depth. The tests of the store cover a `Snapshot`. */
type WithEveryField<T> = T extends number
  ? number
  : T extends string
    ? string
    : T extends boolean | Uint8Array | Snapshot
      ? T
      : { [Key in keyof T]-?: WithEveryField<NonNullable<T[Key]>> };

const common = {
  group: 'g',
  from: 'n2',
  to: 'n1',
  incarnation: 1,
  term: 2,
  fromStore: 'a',
  toStore: 'b',
  writeMs: 1,
  outcomes: { asked: [1, 2], told: [1, 2, 3], values: 5 },
} as const;
const position = { term: 1, index: 1 };
const round = { incarnation: 1, counter: 1 };
const sent = { nowMs: 1, runningMs: 1 };
const gap = { gapMs: 1, ageMs: 1 };
const ticket = { session: 1, number: 1, unanswered: 1 };
const entries = [{ term: 1, index: 2, payload: { type: 'command', json: '1', ticket } }];
const request = { ...common, round, lastLog: position, isStaged: true };
const refusal = { ...common, round, requestTerm: 2, granted: false, reason: 'staleLog' };

const fieldsByType: { [Each in Message as Each['type']]: WithEveryField<Omit<Each, 'type'>> } = {
  preVoteRequest: request,
  preVoteReply: { ...refusal, missing: { base: position, entries } },
  voteRequest: { ...request, token: { leaderId: 'n3', term: 1, counter: 1 } },
  voteReply: refusal,
  timeoutNow: { ...common, counter: 1, isProvisional: true },
  probe: { ...common, probedMs: 1 },
  probeReply: { ...common, probedMs: 1 },
  appendEntries: {
    ...common,
    prevLog: position,
    entries,
    leaderCommit: 1,
    successorWaitMs: 1,
    electionTimeoutMs: 1,
    sent,
    longLinks: { quorumMs: 1 },
    survey: ['n3'],
  },
  appendEntriesReply: {
    ...common,
    requestTerm: 2,
    prevLogIndex: 1,
    entryCount: 1,
    sent,
    success: false,
    hint: position,
    report: { electionTimeoutMs: 1, heard: gap, answered: gap },
    backlogMs: 1,
    promiseMs: 1,
    stoppedTerm: 26,
    isWilling: true,
    isHalted: true,
    isUnfit: true,
    wasSlow: true,
    delayMs: 1,
    unapplied: 1,
    roundTrips: [['n3', 1]],
  },
  snapshotPart: { ...common, snapshot: { ...baseAt(1, 1), bytes: 1 }, offset: 0, data: new Uint8Array(1) },
  snapshotPartReply: { ...common, position, receivedBytes: 1, installed: true },
};

const { missing: _missing, ...packedRefusal } = fieldsByType.preVoteReply;
const samples = [...Object.entries(fieldsByType), ['preVoteReply', packedRefusal] as const].map(
  ([type, fields]) => ({ type, ...fields }) as unknown as Message,
);

/** Replaces each innermost value, except for the `type` of an object. */
function mapValues<T>(value: T, change: (path: string, value: unknown) => unknown, path = ''): T {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || path === '.snapshot')
    return (path.endsWith('.type') ? value : change(path.slice(1), value)) as T;
  const pairs = Object.entries(value).map(([key, part]) => [key, mapValues(part, change, `${path}.${key}`)]);
  return Array.isArray(value) ? (pairs.map(([, part]) => part) as T) : Object.fromEntries(pairs);
}

function verdictOn(message: Message): string {
  const parsed = parseMessage(flattenMessage(message), new Set(['n2']));
  return 'detail' in parsed ? parsed.detail : 'accepted';
}

test('every field of every message crosses a direct channel in its own position', (t) => {
  for (const sample of samples) {
    // Each value becomes its own path, so that two swapped positions show even if their values are equal.
    const before: Sent = mapValues({ message: { ...sample, dropped: 1 }, sentMs: 1 }, (path) => path);
    const after = unpack(structuredClone(pack(before)), before.message);
    t.deepEqual(
      // JSON leaves out the fields that are undefined.
      JSON.parse(JSON.stringify(after)),
      before,
      `pack and unpack in src/runtime/actor/transport/packed.ts must agree on each field of ${sample.type}`,
    );
  }
});

test('the parser checks every field of every message, at any depth', (t) => {
  for (const sample of samples) {
    t.is(verdictOn(sample), 'accepted');
    mapValues(sample, (wrongPath) => {
      const wrong = mapValues(sample, (path, value) => (path === wrongPath ? Number.NaN : value));
      t.true(
        verdictOn(wrong).startsWith(`Expected \`${wrongPath.split('.')[0]}\` `),
        `src/runtime/actor/transport/parse-message.ts must check \`${wrongPath}\` of ${sample.type}`,
      );
    });
  }
});

test('the parser accepts a field that a later release has added', (t) => {
  for (const sample of samples) t.is(verdictOn(Object.assign({ mood: 'calm' }, sample)), 'accepted');
});
