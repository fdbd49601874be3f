import test from 'ava';
import { LastPauses, type LoadPause } from '../../../src/lab/contention/last-pauses.js';

function pause(fromMs: number, untilMs: number, changes: Partial<LoadPause> = {}): LoadPause {
  return { text: 'hog', target: ['n1'], turn: 0, dueMs: fromMs, fromMs, untilMs, isOver: true, ...changes };
}

/** The run ends at 1,000 ms. */
async function around(pauses: readonly LoadPause[]): Promise<LastPauses> {
  const last = new LastPauses(async () => pauses, 1000, 1000);
  await last.update();
  return last;
}

// prettier-ignore
for (const [title, pauses, fromMs, untilMs, counts] of [
  ['a pause that ends with the run', [pause(600, 1000)], 590, 1002, true],
  ['a pause that begins just before the end', [pause(999, 1400)], 990, 1402, true],
  ['a disk stall that stops the heartbeats after the end', [pause(900, 2000)], 1200, 1400, true],
  ['a pause that begins just after the end', [pause(1005, 1400)], 980, 1402, false],
  ['a pause that is due exactly at the end', [pause(998, 1398, { dueMs: 1000 })], 980, 1400, false],
  ['a pause right after the last one', [pause(910, 1000), pause(1010, 1100)], 999, 1101, false],
  ['the last pause, despite a short later one', [pause(900, 1400), pause(1100, 1110)], 890, 1402, true],
  ['a later pause, while a follower is still paused', [pause(900, 2000, { target: ['n2'] }), pause(1100, 1400)], 1090, 1402, false],
  ['a later pause, while the main thread is still blocked', [pause(900, 2000, { target: [] }), pause(1300, 1400)], 1190, 1402, false],
  ['a later pause, while the disk is still stalled', [pause(900, 2000, { text: 'disk:1100/2000' }), pause(1100, 1400)], 1090, 1402, false],
  ['a steady load in the run', [], 900, 1300, true],
  ['a steady load after the run', [], 1010, 1300, false],
] as const)
  test(`a silence from ${title} ${counts ? 'counts' : 'does not count'}`, async (t) => {
    t.is((await around(pauses)).includes({ fromMs, untilMs, leader: 'n1' }), counts);
  });

test('a pause after the run is no evidence that the load took effect', async (t) => {
  for (const [pauses, exerted] of [
    [[pause(1010, 1400)], false],
    [[pause(10, 400), pause(1010, 1400, { turn: 1 })], false],
    [[pause(10, 400), pause(1010, 1400)], true],
  ] as const)
    t.like((await around(pauses)).verify({ text: 'hog', exerted: true, evidence: '' }), { exerted });
});

test('regression: pauses in a random order need not reach every node within the run', async (t) => {
  const text = 'hog:400/~5000@all';
  const last = await around([pause(10, 400, { text }), pause(1010, 1400, { text, turn: 1 })]);
  t.like(last.verify({ text, exerted: true, evidence: '' }), { exerted: true });
});
