/** Evaluates the formulas in docs/reference/verdicts.md and checks that they match the program. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { docs } from '../../../../tools/docs.js';
import { advise } from '../../../../src/lab/result/prediction/advice.js';

const page = readFileSync(new URL('reference/verdicts.md', docs), 'utf8');

for (const [d, W] of [
  [5, 20],
  [0.8, 1.3],
  [30, 0],
] as const) {
  test(`docs/reference/verdicts.md: its formulas give the advice for messages of ${d} ms and writes of ${W} ms`, (t) => {
    const advice = advise(
      { delayMs: d, writeMs: W, stalls: null },
      { nodes: 5, profile: 'standard', falseElectionsPerHour: 1, toleratedStallMs: 0, lostHeartbeats: 3 },
    );
    const { electionTimeoutMs: timeout, heartbeatMs, successorSlotMs: slot, retryJitterMs: jitter } = advice;
    // A 2:2 split of the four survivors leaves no majority. There are C(4, 2) = 6 such splits.
    const known = { d, W, n: 5, m: 2, C: () => 6, w: d, timeout, heartbeat: heartbeatMs, slot, jitter };
    const L = evaluate(/the cost of a failed round \(`(.*?)`\)/u, known);
    const says = (value: string): number =>
      evaluate(new RegExp(`^\\| ${value} .*?\`(.*?)\``, 'mu'), { ...known, L, min: Math.min });
    // The advice has two significant digits.
    const isNear = (formula: number, advised: number): void => {
      t.true(
        Math.abs(formula - advised) < (advised < 10 ? 0.1 : advised < 100 ? 1 : 10) + 1e-9,
        `${formula} by the page, ${advised} by the program`,
      );
    };
    isNear(says('election timeout'), timeout);
    isNear(says('heartbeat'), heartbeatMs);
    isNear(says('slot'), slot);
    isNear(says('retry jitter'), jitter);
    isNear(Math.max(jitter, says('election jitter')), advice.electionJitterMs);
    t.true(Math.abs(says('election latency') - advice.expected.meanMs) < 0.1);
  });
}

test('regression: the advice has two significant digits, and still tolerates the given stall', (t) => {
  for (const toleratedStallMs of [4.1, 37.3, 79.9, 1415.9, 23_456]) {
    const {
      expected: _,
      basis: __,
      ...times
    } = advise(
      { delayMs: toleratedStallMs / 77, writeMs: 0.13, stalls: null },
      { nodes: 5, profile: 'standard', falseElectionsPerHour: 1, toleratedStallMs, lostHeartbeats: 3 },
    );
    for (const ms of Object.values(times)) t.regex(String(ms), /^(?:\d\.\d|\d\d?0*)$/u);
    t.true(times.electionTimeoutMs - times.heartbeatMs >= toleratedStallMs);
    t.true(5 * times.heartbeatMs <= times.electionTimeoutMs);
  }
});

/** @param place a pattern whose capture group is the formula in the page */
function evaluate(place: RegExp, known: Readonly<Record<string, unknown>>): number {
  const [, formula = ''] = place.exec(page) ?? [];
  const script = formula
    .replaceAll(/(?<=\d)(?=[a-zA-Z(])/gu, '*')
    .replaceAll(
      /[·−^[\]]/gu,
      (sign) => ({ '·': '*', '−': '-', '^': '**', '[': '(', ']': ')' })[sign] ?? sign,
    );
  return Number(new Function(...Object.keys(known), `return ${script}`)(...Object.values(known)));
}
