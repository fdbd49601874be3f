/** Evaluates the formulas in docs/reference/stress.md and checks that they match the program. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { docs } from '../../../tools/docs.js';
import { advise } from '../../../src/lab/result/advice.js';

const page = readFileSync(new URL('reference/stress.md', docs), 'utf8');

for (const [d, W] of [
  [5, 20],
  [0.8, 1.3],
  [30, 0],
] as const) {
  test(`docs/reference/stress.md: its formulas give the advice for messages of ${d} ms and writes of ${W} ms`, (t) => {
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
    // The advice is in tenths of a millisecond.
    const isNear = (formula: number, advised: number): void => {
      t.true(Math.abs(formula - advised) < 0.1 + 1e-9, `${formula} by the page, ${advised} by the program`);
    };
    isNear(says('election timeout'), timeout);
    isNear(says('heartbeat'), heartbeatMs);
    isNear(says('slot'), slot);
    isNear(says('retry jitter'), jitter);
    isNear(Math.max(jitter, says('election jitter')), advice.electionJitterMs);
    isNear(says('election latency'), advice.expected.meanMs);
  });
}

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
