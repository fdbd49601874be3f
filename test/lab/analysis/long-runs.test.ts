import test from 'ava';
import { BusyTime } from '../../../src/lab/analysis/busy-time.js';
import { LongestSpans, maxSlots } from '../../../src/lab/watch/longest-spans.js';

const hourMs = 3_600_000;

test('an hour of client writes is thinned out to a bounded list with each peak in its place', (t) => {
  const longest = new LongestSpans();
  for (let fromMs = 0; fromMs < hourMs; fromMs += 20)
    longest.add({ fromMs, untilMs: fromMs + (fromMs % 1_000_000 === 0 ? 90 : 2) });
  const { spans } = longest;
  t.true(spans.length > maxSlots / 2 && spans.length <= maxSlots);
  const peaks = spans.filter(({ fromMs, untilMs }) => untilMs - fromMs === 90);
  t.deepEqual(
    peaks.map(({ fromMs }) => fromMs),
    [0, 1_000_000, 2_000_000, 3_000_000],
  );
});

test('an hour of disk writes is summed up in a bounded list with the same busy time', (t) => {
  const busy = new BusyTime();
  for (let fromMs = 0; fromMs < hourMs; fromMs += 32) busy.add({ fromMs, untilMs: fromMs + 8 });
  busy.add({ fromMs: hourMs, untilMs: 2 * hourMs });
  const { slots } = busy;
  t.true(slots.length <= maxSlots);
  t.deepEqual([slots[0]?.share, slots.at(-2)?.share], [0.25, 1]);
  t.is(
    slots.reduce((sum, { fromMs, untilMs, share }) => sum + share * (untilMs - fromMs), 0),
    1.25 * hourMs,
  );
});
