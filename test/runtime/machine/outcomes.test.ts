/** Two nodes compare the outcomes of their commands. */
import test from 'ava';
import { parseMessage } from '../../../src/runtime/actor/transport/parse-message.js';
import { digestOf } from '../../../src/runtime/machine/digest.js';
import { ResultPacker } from '../../../src/runtime/machine/large-result.js';
import { Outcomes, type Difference } from '../../../src/runtime/machine/outcomes.js';
import { writeResult } from '../../../src/runtime/machine/results.js';
import type { LargeResult, MachineResult } from '../../../src/runtime/machine/state-machine.js';
import { asTerm } from '../../../src/raft/brands.js';
import type { Message } from '../../../src/raft/messages.js';
import { createRandom, drawUint32 } from '../../../src/raft/random.js';
import { follower } from '../../raft/harness.js';
import { seedCount } from '../../support/seeded.js';

const heartbeat = follower({ id: 'n2', term: 1 }).peer('n1').appendEntries();
const answer = follower().peer('n2').appendReply(heartbeat);

/** The divergences that a leader and a follower report within a few heartbeats. */
function talk(leader: Outcomes, other: Outcomes, laterTerms = 0): Difference[] {
  const term = asTerm(heartbeat.term + laterTerms);
  return [1, 2, 3]
    .flatMap(() => [
      other.compare(leader.addTo({ ...heartbeat, term })),
      leader.compare(other.addTo({ ...answer, term })),
    ])
    .filter((each) => each !== null);
}

function having(results: readonly (MachineResult | LargeResult)[]): Outcomes {
  const outcomes = new Outcomes();
  for (const [at, result] of results.entries()) outcomes.note(at + 1, result);
  return outcomes;
}

test('the comparison covers results, their order and whether a command threw, but not error messages', (t) => {
  const long = 'x'.repeat(10_000);
  for (const [ours, theirs] of [
    [['1'], ['2']],
    [[null], [{ error: '' }]],
    [
      ['1', '2'],
      ['2', '1'],
    ],
    [[long], [`${long}x`]],
  ] as const)
    t.is(talk(having(ours), having(theirs)).length, 2);
  t.deepEqual(talk(having([{ error: 'no' }]), having([{ error: 'No.' }])), []);
});

test('an early difference is still found after the buffers have grown', (t) => {
  const later = Array.from({ length: 1_000 }, String);
  t.is(talk(having(['1', ...later]), having(['2', ...later])).length, 2);
});

test('results that are not strict JSON are compared', (t) => {
  const ours = writeResult({ n: 1n });
  t.is(talk(having([ours]), having([writeResult({ n: 2n })])).length, 2);
  t.is(talk(having([ours]), having([{ error: 'no' }])).length, 2);
  t.deepEqual(talk(having([ours]), having([ours])), []);
});

class User {
  name = 'Ann';
}

for (const [what, value] of [
  ['a field that is undefined', { name: 'Ann', email: undefined }],
  ['an instance of a class', new User()],
  ['an object with a `$type`', [{ $type: 'Object', value: { $type: 'post' }, email: undefined }]],
  ['a long value', { text: 'abcdefg'.repeat(100_000), email: undefined }],
] as const)
  test(`regression: ${what} equals its copy from a snapshot`, (t) => {
    const original = writeResult(value);
    const restored = writeResult(JSON.parse(JSON.stringify(value)));
    t.not(original, restored);
    t.deepEqual(talk(having([original]), having([restored])), []);
    t.deepEqual(talk(having([new ResultPacker().pack(original, 1)]), having([restored])), []);
  });

for (const [what, rest] of [
  ['strict JSON', { tags: ['a,b', { c: '"}\\' }, []] }],
  ['an extended result', { at: new Date(0) }],
  ['an object with a `$type`', { $type: 'user', at: new Date(0) }],
  ['a long value', { text: 'abcdefg'.repeat(100_000) }],
] as const)
  test(`regression: a snapshot may change the order of the keys in ${what}`, (t) => {
    const original = writeResult([{ email: 'ann@example.com', ...rest }]);
    // The field was undefined at the time of the snapshot.
    const restored = writeResult([{ ...rest, email: 'ann@example.com' }]);
    t.deepEqual(talk(having([original]), having([restored])), []);
    t.deepEqual(talk(having([new ResultPacker().pack(original, 1)]), having([restored])), []);
  });

test('values that differ in more than the order of their keys are told apart', (t) => {
  const digits = [0, 1, 2, 3];
  const values = digits.flatMap((a) =>
    digits.flatMap((b) => [
      { a, b },
      { a: `${a}`, b },
      { a: [a, b] },
      { a: [[a], b] },
      { a: { a, b } },
      { a: { a }, b },
      [{ a }, { b }],
      [{ b: a }, { a: b }],
      `{"a":${a},"b":${b}}`,
      `{"b":${b},"a":${a}}`,
    ]),
  );
  const hashes = values.map((value) => digestOf(1, writeResult(value)));
  t.is(new Set(hashes).size, values.length);
});

test('the hash of a result is the one that 3.0.0 computes', (t) => {
  const extended = writeResult({ at: 1n });
  const results = ['{"a":1}', `"${'abcdefg'.repeat(100)}"`, extended, { error: 'no' }, null];
  t.deepEqual(
    results.map((result) => digestOf(7, result)),
    [724_658, 531_662, 202_994, 1_039_337, 0],
  );
});

test('a difference is found again in a later term, in which the other node may lead', (t) => {
  const a = having(['1']);
  const b = having(['2']);
  t.is(talk(a, b).length, 2);
  t.deepEqual(talk(a, b), []);
  t.is(talk(a, b, 1).length, 2);
});

test('after more entries than are retained, both nodes report the diverging entry once; until then idle heartbeats carry nothing', (t) => {
  const many = Array.from({ length: 300_000 }, (_, at) => String(at));
  const a = having(many);
  const b = having(many);
  t.deepEqual(talk(a, b), []);
  t.is(a.addTo(heartbeat), heartbeat);
  const found = [300_001, 300_002].flatMap((index) => {
    a.note(index, 'true');
    b.note(index, 'false');
    return talk(a, b);
  });
  t.deepEqual(
    found,
    ['n2', 'n1'].map((peer) => ({ peer, firstIndex: 300_001, lastIndex: 300_001 })),
  );
});

test('snapshots, restarts, and lost, late or repeated messages cause no false alarm', (t) => {
  const random = createRandom(1);
  const draw = (below: number): number => drawUint32(random) % below;
  const [a, b] = [heartbeat, answer].map((message) => ({
    message,
    outcomes: new Outcomes(),
    index: 0,
    incarnation: 1,
    sent: [] as Message[],
  }));
  if (a === undefined || b === undefined) return t.fail();
  let checksums = 0;
  const steps = seedCount(50_000, 5_000);
  for (let step = 0; step < steps; step += 1) {
    const [own, other] = draw(2) === 0 ? [a, b] : [b, a];
    if (draw(300) === 0)
      Object.assign(own, {
        outcomes: new Outcomes(),
        index: Math.max(0, own.index - draw(30)),
        incarnation: own.incarnation + 1,
      });
    if (draw(30) === 0) own.index = Math.max(own.index, other.index);
    own.index += 1;
    own.outcomes.note(own.index, String(own.index % 7));
    own.sent.push(own.outcomes.addTo({ ...own.message, incarnation: own.incarnation }));
    const message = other.sent.at(-1 - draw(8)) ?? other.message;
    if (message.outcomes?.told) checksums += 1;
    if (own.outcomes.compare(message) !== null) return t.fail(`at step ${step}`);
  }
  t.true(checksums > steps / 5);
});

test('a message with a malformed comparison is rejected', (t) => {
  for (const outcomes of [
    null,
    {},
    { asked: [2, 1], told: null },
    { asked: null, told: [1, 2] },
    { asked: ['1', 2], told: null },
  ])
    t.like(parseMessage({ ...heartbeat, outcomes }, new Set(['n1'])), { reason: 'malformed' });
});

test('a replaced disk is compared from scratch, even with the same incarnation as its predecessor', (t) => {
  const leader = having(['1']);
  const differencesWith = (fromStore: string): number => {
    const other = having(['2']);
    return [1, 2, 3].filter(() => {
      other.compare(leader.addTo(heartbeat));
      return leader.compare({ ...other.addTo(answer), fromStore }) !== null;
    }).length;
  };
  t.deepEqual(['old', 'old', 'new'].map(differencesWith), [1, 0, 1]);
});
