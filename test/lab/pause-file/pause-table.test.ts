/** A table of pauses is read in the columns and units that it states, or refused. */
import test from 'ava';
import { readTable } from '../../../src/lab/pause-file/table.js';
import { UnreadablePauses } from '../../../src/lab/pause-file/unreadable.js';

for (const text of [
  'start_ms,durationUs\n10000,2000000',
  'ts,gc_pause_ms\n10,2000',
  'uptime,Stall time (s)\n10,2',
  'TIME;LAG IN SECONDS\n10;2',
  'time,lagMilliSeconds\n10,2000',
  'start,DURATION [µs]\n10,2000000',
  'start,ms\n10,2000',
  'time,pause\n10,2s',
  'time,lag,unit\n10,2,s',
  'start,duration,duration_unit\n10,2,s',
  'time,heap_mb,pause_s\n10,7,2',
  'job_start,start,duration_s,gc_duration\n7,10,2,7',
  'time,gc_ms,pause\n10,2000,Young',
  'n,ts,lag_s\n1,10,2',
  ',ts,lag_s\n17,10,2',
  '#,start,duration_s\n1,10,2',
  '# start,duration_s\n10,2',
  '# duration start\n2000 10',
  'Time (s)   GC pause (s)\n10   2',
  'start duration unit\n10 2 s',
  'start duration\n10 2 seconds',
  '10 sec 2000 msec',
  'ts,lagµs\n10,2000000',
  'ts,lag:ms\n10,2000',
  'start,duration,size\n10,2000,M',
  '| start | lag (s) |\n|---|--:|\n| 10 | 2 |',
  'start, cause, duration\n10, "GC, young", 2000',
  'start,duration,cause\n10,2000,"two\nlines"',
  'start,duration,cause\n10,2000',
  'start,duration\n10,"2,000.0"',
  '10,2000,,',
  '# 5,80\n10,2000',
  'last second\n# duration\tstart\n2s\t10s',
  '```csv\n10,2000\n```',
  'ts,lag_ms\n-,ms\n10,2000',
  'GC pauses,\n,\n10,2000',
  '# by hand, on Monday\n10,2000',
  '# ms-orders in us-east-1, sampled every 5 s\n10,2000',
  'Report,GC\nExported,2027-04-03\n\nstart,duration\n10,2000',
  'Pauses in minutes\nstart_s,duration_s\n10,2',
  '# pauses in seconds\n10s,2 s',
])
  test(`the table ${JSON.stringify(text)} gives its pause`, (t) => {
    t.like(readTable(text), { startsMs: [10_000], lengthsMs: [2000] });
  });

for (const header of ['when,lag_ms', 'timestamp,time_ms', 'logged,time_ms', 'Zeit,duration'])
  test(`the only column of dates under ${header} has the starts`, (t) => {
    t.like(readTable(`${header}\n1970-01-01T00:00:10Z,2000`), { startsMs: [10_000], lengthsMs: [2000] });
  });

for (const [header, cause] of [
  ['time,pause', /"pause" states no unit/u],
  ['time,pauses', /states no unit/u],
  ['start,durations', /states no unit/u],
  ['start,pause_cs', /states no unit/u],
  ['start,duration (\uFFFDs)', /is not UTF-8, so save/u],
  ['time,gc_seconds_max', /states no unit of time at its end/u],
  ['time,heap_mb', /states no unit/u],
  ['time,lag_min', /states no unit/u],
  ['time,requests/s', /states no unit/u],
  ['time,bytes_per_second', /states no unit/u],
  ['time,pause (>10 ms)', /states no unit/u],
  ['time,gc_seconds{app="ms"}', /states no unit/u],
  ['start_s,end_s', /is the end/u],
  ['start_s,stopTimeMs', /is the end/u],
  ['start_s,finish (s)', /is the end/u],
  ['start_s,stopped_at_s', /is the end/u],
  ['index,duration_ms', /no column is called start/u],
  ['Zeit,Dauer', /no column is called start/u],
  ['time,length,latency_ms', /several columns could be the length/u],
  ['start,duration,pause_s', /several columns could be the length/u],
  ['start,time,duration', /several columns could be the start/u],
] as const)
  test(`the header ${header} is refused with its columns and the header to write`, (t) => {
    const names = header.split(',');
    const text = `${header}\n${names.map((_, index) => 10 + index).join(',')}`;
    const { message } = t.throws(() => readTable(text), { instanceOf: UnreadablePauses, message: cause });
    for (const name of [...names, 'start_s,duration_ms']) t.true(message.includes(name), message);
  });

for (const [text, message] of [
  ['GC pauses in seconds\nstart,duration\n10,2', /may give a unit to bare numbers/u],
  ['GC pauses [min]\nstart,duration\n10,2', /may give a unit/u],
  ['Pauses on node1 seconds\nstart,duration\n10,2', /may give a unit/u],
  ['# gcPauseSec\n10,2', /may give a unit/u],
  ['start,duration,uom\n10,2,s', /"s" may give a unit/u],
  ['start,duration,\n10,2,ms\n20,2,s', /may give a unit/u],
  ['date,time_ms,cpu_ms\n2027-04-03T10:15:00Z,2000,7', /several columns could be the length/u],
  ['start,duration\n10,2\n20,', /line 3: the length "" .*; correct or delete the row/u],
  ['# in units of 10 ms\n10,2', /may give a unit/u],
  ['start duration # seconds\n10 2', /may give a unit/u],
  ['10,2\n# start,duration_s\n20,2', /may give a unit/u],
  ['10,2\n20,2 # seconds', /may give a unit/u],
  ['start,start_unit,duration\n10,ms,2', /"start_unit" may give a unit/u],
  ['duration,start\n2 10', /line 2: the start/u],
  ['# GC pause time, start time\n80 10', /line 1: .* nor a header that fits/u],
  ['time,lag\n10,2s\n20,2', /line 3: the length "2" has no unit/u],
  ['time,lag_ms,other\n10,2,\n20,2,7', /several columns could be the length/u],
  ['start,duration,unit\n10,2,MB', /line 2: .* cannot have the unit "MB"/u],
  ['start,duration\ns,s\n10,2', /line 2: the start "s"/u],
  ['start,duration\n2027-02-30T10:00:00Z,2', /line 2: the start/u],
  ['Dauer,Zeit\n# by hand\n2,10', /line 1: .* nor a header that fits/u],
  ['duration in us,t\n2 | 2027-04-03T10:15:00Z', /line 1: .* nor a header that fits/u],
  ['start,duration\n10,2,5', /line 2: the row has 3 columns instead of 2/u],
  ['start,duration\n2027-04-03T24:59:00Z,2', /line 2: the start .* is ambiguous or invalid/u],
  ['10,5\t1.500\n20.5\t80', /"1.500" is ambiguous/u],
] as const)
  test(`the table ${JSON.stringify(text)} is refused`, (t) => {
    t.throws(() => readTable(text), { instanceOf: UnreadablePauses, message });
  });

test("a start may name its zone after the offset, as Go's do", (t) => {
  t.like(readTable('1970-01-01 01:00:10.5 +0100 CET,2000'), { startsMs: [10_500], lengthsMs: [2000] });
});

test('an endless row is refused before it is split', (t) => {
  t.throws(() => readTable(`1,80\n${'1,→'.repeat(1e6)}`), { message: /20,000 characters or more/u });
});

test('a decimal mark that one column shows clearly holds for the other', (t) => {
  t.deepEqual(readTable('10,5\t1.500\n20\t80').lengthsMs, [1500, 80]);
  t.deepEqual(readTable('10.5;1,500\n20;80').lengthsMs, [1500, 80]);
  t.deepEqual(readTable('1.000.000\t1.500').lengthsMs, [1500]);
});

test('a table says how its starts and lengths were read', (t) => {
  t.like(readTable('10,2').source, { lengthColumn: null, lengthUnit: 'ms' });
  const local = readTable('2027-04-03 10:15:00,2s\n2027-04-03 10:16:00,2');
  t.is(local.source.lengthUnit, null);
  t.is(local.fileTimeOf(0).clock, 'local');
});
