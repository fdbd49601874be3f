/** A table of pauses is read in the columns and units that it states, or refused. */
import test from 'ava';
import { UnreadablePauses } from '../../../src/lab/pause-file/unreadable.js';
import { readRows } from './pause-files.js';

for (const text of [
  'start_ms,durationUs\n10000,2000000',
  'ts_s,gc_pause_ms\n10,2000',
  'uptime (s),Stall time (s)\n10,2',
  'TIME IN SECONDS;LAG IN SECONDS\n10;2',
  'time,lagMilliSeconds\n10s,2000',
  'start_s,DURATION [µs]\n10,2000000',
  'start_s,ms\n10,2000',
  'time_s,pause\n10,2s',
  'time_s,lag,unit\n10,2,s',
  'start_s,duration,duration_unit\n10,2,s',
  'time_s,heap_mb,pause_s\n10,7,2',
  'job_start,start_s,duration_s,gc_duration\n7,10,2,7',
  'time_s,gc_ms,pause\n10,2000,Young',
  'n,ts_s,lag_s\n1,10,2',
  ',ts_s,lag_s\n17,10,2',
  '#,start_s,duration_s\n1,10,2',
  '# start_s,duration_s\n10,2',
  '# duration_ms start_s\n2000 10',
  'Time (s)   GC pause (s)\n10   2',
  'start_s duration unit\n10 2 s',
  'start_s duration\n10 2 seconds',
  '10 sec 2000 msec',
  'ts_s,lagµs\n10,2000000',
  'ts_s,lag:ms\n10,2000',
  'start_s,duration_ms,size\n10,2000,M',
  'start_s,stop_the_world_ms\n10,2000',
  '| start (s) | lag (s) |\n|---|--:|\n| 10 | 2 |',
  'start_s, cause, duration_ms\n10, "GC, young", 2000',
  'start_s,cause,duration_ms\n10,"two\n# lines",2000',
  'start_s,duration_ms,cause\n10,2000',
  'start_s,duration_ms\n10,"2,000.0"  ',
  '10s,2000ms,,',
  '# 5,80\n10s,2000ms',
  'last second\n# duration\tstart\n2s\t10s',
  '```csv\n10s,2000ms\n```',
  'GC pauses,\n,\n10s,2000ms',
  '# by hand, on Monday\n10s,2000ms',
  'Report,GC\nExported,2027-04-03\n\nstart_s,duration_ms\n10,2000',
  'Pauses in minutes\nstart_s,duration_s\n10,2',
  '# pauses in seconds\n10s,2 s',
])
  test(`the table ${JSON.stringify(text)} gives its pause`, (t) => {
    t.like(readRows(text), { startsMs: [10_000], lengthsMs: [2000] });
  });

for (const header of ['when,lag_ms', 'timestamp,time_ms', 'logged,time_ms', 'Zeit,duration_ms'])
  test(`the only column of dates under ${header} has the starts`, (t) => {
    t.like(readRows(`${header}\n1970-01-01T00:00:10Z,2000`), { startsMs: [10_000], lengthsMs: [2000] });
  });

for (const name of [
  'duration',
  'pause',
  'pauses',
  'durations',
  'pause_cs',
  'gc_seconds_max',
  'heap_mb',
  'lag_min',
  'requests/s',
  'bytes_per_second',
  'pause (>10 ms)',
  'gc_seconds{app="ms"}',
])
  test(`a bare length under ${name} is refused with the header to write`, (t) => {
    for (const start of ['10', '2027-04-03T10:15:00Z'])
      t.throws(() => readRows(`time_s,${name}\n${start},2`), {
        message: /line 2: the length "2" has no unit, and the name .* start_s,duration_ms/u,
      });
  });

for (const [header, cause] of [
  ['start,duration (\uFFFDs)', /is not UTF-8, so save/u],
  ['start_s,end_s', /is the end/u],
  ['start_s,stopTimeMs', /is the end/u],
  ['start_s,finish (s)', /is the end/u],
  ['start_s,stopped_at_s', /is the end/u],
  ['index,duration_ms', /none is called start/u],
  ['Zeit,Dauer', /none is called start/u],
  ['time,length,latency_ms', /several columns could be the length/u],
  ['start,duration,pause_s', /several columns could be the length/u],
  ['start,time,duration', /several columns could be the start/u],
] as const)
  test(`the header ${header} is refused with its columns and the header to write`, (t) => {
    const names = header.split(',');
    const text = `${header}\n${names.map((_, index) => 10 + index).join(',')}`;
    const { message } = t.throws(() => readRows(text), { instanceOf: UnreadablePauses, message: cause });
    for (const name of [...names, 'start_s,duration_ms']) t.true(message.includes(name), message);
  });

for (const [text, message] of [
  ['10,2', /line 1: the start "10" has no unit; .* start_s,duration_ms/u],
  ['id,start_s,duration_ms\n1,10,2\nTotal,10,2', /line 3: a row of totals/u],
  ['10s,2', /line 1: the length "2" has no unit; .* start_s,duration_ms/u],
  ['start,duration_ms\n10,2', /line 2: the start "10" has no unit/u],
  ['start,duration,unit\n10,2,s', /line 2: the start "10" has no unit/u],
  ['start_s,duration,unit\n10,2,s\n20,2,', /line 3: the length "2" has no unit/u],
  ['GC pauses in seconds\nstart_s,duration\n10,2', /line 3: the length "2" has no unit/u],
  ['start_s,duration,uom\n10,2,s', /line 2: the length "2" has no unit/u],
  ['10s,2s\n20s,2 # seconds', /line 2: the length "2" has no unit/u],
  ['date,time_ms,cpu_ms\n2027-04-03T10:15:00Z,2000,7', /several columns could be the length/u],
  ['start_s,duration_ms\n10,2\n20,', /line 3: the length "" .*; correct or delete the row/u],
  ['duration,start\n2 10', /line 2: the start/u],
  ['# GC pause time, start time\n80ms 10s', /line 1: .* nor a header that fits/u],
  ['time_s,lag\n10,2s\n20,2', /line 3: the length "2" has no unit/u],
  ['time_s,lag_ms,other_ms\n10,2,\n20,2,7', /several columns could be the length/u],
  ['start_s,duration,unit\n10,2,MB', /line 2: .* cannot have the unit "MB"/u],
  ['start,duration\ns,s\n10,2', /line 2: a row of units/u],
  ['start,duration\n2027-02-30T10:00:00Z,2', /line 2: the start/u],
  ['Dauer,Zeit\n# by hand\n2s,10s', /line 1: .* nor a header that fits/u],
  ['duration in us,t\n2 | 2027-04-03T10:15:00Z', /line 1: .* nor a header that fits/u],
  ['l0s 900ms\n20s 80ms', /none is called start|nor a header that fits/u],
  ['start,duration\n10,2,5', /line 2: the row has 3 columns instead of 2/u],
  ['start,duration\n2027-04-03T24:59:00Z,2', /line 2: the start .* is ambiguous or invalid/u],
  ['10,5s\t1.500ms\n20.5s\t80ms', /"1.500" is ambiguous/u],
] as const)
  test(`the table ${JSON.stringify(text)} is refused`, (t) => {
    t.throws(() => readRows(text), { instanceOf: UnreadablePauses, message });
  });

test("a start may name its zone after the offset, as Go's do", (t) => {
  t.like(readRows('1970-01-01 01:00:10.5 +0100 CET,2000ms'), { startsMs: [10_500], lengthsMs: [2000] });
});

test('an endless row is refused before it is split', (t) => {
  t.throws(() => readRows(`1s,80ms\n${'1,→'.repeat(1e6)}`), { message: /20,000 characters or more/u });
});

test('a decimal mark that one column shows clearly holds for the other', (t) => {
  t.deepEqual(readRows('10,5s\t1.500ms\n20s\t80ms').lengthsMs, [1500, 80]);
  t.deepEqual(readRows('10.5s;1,500ms\n20s;80ms').lengthsMs, [1500, 80]);
  t.deepEqual(readRows('1.000.000s\t1.500ms').lengthsMs, [1500]);
});

test('a table says how its starts and lengths were read', (t) => {
  t.like(readRows('10s,2ms').source, { lengthColumn: null, lengthUnit: 'ms' });
  const local = readRows('2027-04-03 10:15:00,2s\n2027-04-03 10:16:00,2ms');
  t.is(local.source.lengthUnit, null);
  t.is(local.fileTimeOf(0).clock, 'local');
});

for (const [what, rows, message] of [
  [
    'a later header in a comment',
    'start_s,duration_ms\n1,10\n# start_s,duration_s\n9,1.2',
    /line 3: .*another header/u,
  ],
  [
    'Unix milliseconds as seconds',
    'start_s,duration_ms\n1700000000000,80\n1700000005000,80',
    /line 2: .*unit/u,
  ],
  ['a damaged first row', '"Apr 3 10:15",900ms,x\n1s,10ms\n5s,10ms', /line 1: .*neither a row/u],
] as const)
  test(`regression: a table with ${what} is refused`, (t) => {
    t.throws(() => readRows(rows), { message });
  });

test('a table may repeat its header in a comment, and have comments about its columns', (t) => {
  const rows =
    'start_s,duration_ms\n1,10\n# start_s,duration_ms\n# the start, and the duration, look odd\n9,12';
  t.deepEqual(readRows(rows).lengthsMs, [10, 12]);
});
