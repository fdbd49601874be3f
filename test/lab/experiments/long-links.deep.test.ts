import test from 'ava';
import { measureDynatune, measureWideArea, type Result } from '../../../src/lab.js';
import { reportOf } from '../../../src/report/report.js';
import { renderText } from '../../../src/report/render/text.js';

const textOf = (result: Result): string => renderText(reportOf(result), { columns: 1000 });

function rowsOf(result: Result): readonly (readonly string[])[] {
  return reportOf(result).blocks.find((block) => block.type === 'table')?.rows ?? [];
}

/** Runs the experiment and aborts it, as Ctrl-C does, after this many elections. Each case has 30. */
function endedAfter(measure: typeof measureWideArea, elections: number): Promise<Result> {
  const ending = new AbortController();
  let seen = 0;
  const onElection = (): void => {
    seen += 1;
    if (seen === elections) ending.abort();
  };
  return measure({ elections: 30, seed: 1 }, { signal: ending.signal, onElection });
}

test('§9.4, §9.5 wide area: with the same rules each median is near the published one, and all rules help where votes split or logs differ', async (t) => {
  const result = await measureWideArea({ elections: 200, seed: 1 });
  const rows = rowsOf(result);
  t.deepEqual(rows[0], ['1 failed', 'dissertation', '423', '562', '1005', '475']);
  for (const [at, publishedMs] of [423, 469, 502, 598].entries()) {
    const [theirs, same = 0, all = Infinity] = rows.slice(3 * at).map((row) => Number(row[2]));
    t.is(theirs, publishedMs);
    t.true(Math.abs(same / publishedMs - 1) < 0.06, `${same} against ${publishedMs}`);
    if (at > 0) t.true(all < publishedMs);
  }
  t.is(rows[1]?.[4], '', '200 elections bear no p99');
  t.regex(textOf(result), /median is within [1-6] % .* p90 within [2-5]\d %, in the 4 settings\./u);
});

test('Dynatune’s setting: each mean follows from its timeouts, and the changes are reported beside the published ones', async (t) => {
  const result = await measureDynatune({ elections: 40, seed: 1 });
  // The first of four draws from 1000 to 2000 ms; the timeout; heartbeat / 2 + 7 × 50 ms. Then two round trips.
  for (const [at, detectionMs] of [1200, 1000, 365].entries()) {
    const [, detection, , outage] = rowsOf(result)[at] ?? [];
    t.true(Math.abs(Number(detection) / detectionMs - 1) < 0.05, detection);
    t.true(Math.abs(Number(outage) / (detectionMs + 200) - 1) < 0.05, outage);
  }
  t.regex(textOf(result), /detection −(69|70|71) %, outage −(59|60|61) %; Dynatune reports −80 % and −45 %/u);
});

test('an aborted wide-area run compares only the settings that have enough elections', async (t) => {
  t.regex(textOf(await endedAfter(measureWideArea, 29)), /too few elections to compare/u);
  const result = await endedAfter(measureWideArea, 61);
  t.regex(textOf(result), /in 1 of 4 settings; the rest have too few elections/u);
  t.is(rowsOf(result).length, 5);
});

test('an aborted run of Dynatune’s setting reports no change for a side with too few elections', async (t) => {
  const one = await endedAfter(measureDynatune, 1);
  const most = await endedAfter(measureDynatune, 61);
  t.regex(textOf(one), /Not measured: fixed and adaptive/u);
  for (const result of [one, most]) t.regex(textOf(result), /too few elections to compare/u);
  t.deepEqual(
    rowsOf(most).map((row) => row[2] !== ''),
    [false, true, false, true],
  );
});
