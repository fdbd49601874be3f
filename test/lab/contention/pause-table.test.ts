/** A table of pauses is read in the right columns and units, or refused. */
import test from 'ava';
import { lineAt, parseRows } from '../../../src/lab/contention/pause-file/rows.js';
import { UnreadablePauses } from '../../../src/lab/contention/pause-file/unreadable.js';

/** Returns a table whose only pause begins at 10 and lasts 2, with this name for the lengths. */
function tableWithLengthName(name: string): string {
  return `Time,"${name.replaceAll('"', '""')}"\n10,2\n`;
}

for (const [name, unit] of [
  ['jvm_gc_pause_seconds_max{application="ms-orders"}', 's'],
  ['loop_lag_max_ms{region="us-east-1"}', 'ms'],
  ['loop_lag{unit="s",app="ms-orders"}', 's'],
  ['histogram_quantile(0.99, sum by (le, ms) (rate(wal_fsync_duration_seconds_bucket[5m])))', 's'],
  ['rate(gc_seconds_sum[1m]) / rate(gc_seconds_count[1m])', 's'],
  ['pause_seconds ms-orders', 's'],
  ['us-east-1 pause', 'ms'],
  ['Pause (ms), last 24 hours', 'ms'],
  ['pause_ms_min', 'ms'],
  ['pause_s_max', 's'],
  ['pause_k8s', 'ms'],
  ['latency_s3', 'ms'],
  ['instance:pause:max5m', 'ms'],
  ['Blocked on (s)', 's'],
  ['duration_seconds{unit="ms-orders.service"}', 's'],
  ['label_replace(pause_seconds, "zone", "us", "", "")', 's'],
  ['pause ms/s', 'ms'],
  ['Dauer/s', 's'],
  ['pause (>10 ms)', 'ms'],
  ['durationMilliSeconds', 'ms'],
  ['DURATIONus', 'µs'],
  ['99% latency', 'ms'],
  ['pause node-d', 'ms'],
  ['pause node-s', 'ms'],
  ['Node 1 seconds', 's'],
  ['duration_h', 'h'],
  ['Duur in seconden', 's'],
] as const)
  test(`the lengths in a column named ${name} are in ${unit}`, (t) => {
    t.like(parseRows(tableWithLengthName(name)), { lengthColumn: name, lengthUnit: unit });
  });

for (const [form, text] of Object.entries({
  'the length of a queue': 'timestamp,stall_s,queue_length\n10,2,7',
  'the heap at the start': 'Timestamp,Heap at start,Pause (s)\n10,7,2',
  'an offset in bytes': 'TIME,OFFSET_b,LATENCY_s\n10,7,2',
  'rivals of the exact names': 'job_start,start,duration_s,gc_duration\n7,10,2,7',
  'a column that only names the kind of pause': 'time,gc_duration,pause\n10,2000,Young',
  'a number sign as the name of a column': '#,start,duration_s\n1,10,2',
  'a column named after the unit of the lengths': 'start,duration,duration_unit\n10,2,s',
  'aligned names of several words': 'Time (s)   GC pause (s)\n10   2',
  'another delimiter in its header': 'duration_s,start\n2 10',
  'a rule below its header': '| Zeit | Dauer (s) |\n|---|--:|\n| 10 | 2 |',
  'other units in its title': '# 3 pause(s) over 1 s in us-east-1, heap in MB\n# Duration (h): 24\n10,2000',
  'facts about the recording': 'Duration: 24 h, Start: Monday\n10,2000',
  'a title of two words': 'Last hour\n10 2000',
  'plurals and file names in its title': '# pauses of node(s) in US west, from gc_pauses_us.log\n10,2000',
  'a title with a comma': 'GC log, heap size\n10,2000',
  'a title above a header in another dialect': 'GC log, second run\n# start;latency (s)\n10,2',
  'a unit for each column in a comment': '# Units: seconds and milliseconds\n10,2000',
  'aligned names and row numbers': '#   start   GC pause (s)\n1   10   2',
  'a title that passes for a header': 'Pauses, last hour\n10,2000',
  'a comment that confirms the default units': '# times in seconds, durations in ms\n10,2000',
  'a period in words in its title': '# pauses, sampled every five seconds\n10,2000',
  'a threshold and a period in its title': 'Pauses above 20 ms in 24 h\n# sampled every 5 s\n10,2000',
  'a unit for one kind of times': '# all safepoint times in ms\n10,2000',
  'a comment on the starts after its header': 'start,duration # start in seconds\n10,2000',
  'a comment on both columns after its header': 'start,duration # start and duration in seconds\n10,2',
  'a title of two words and a unit': '# Safepoint times (ms)\n10,2000',
  'aligned names that would join across a gap': 'GC pause   time   load\n2000   10   7',
  'starts named id': 'id,duration\n10,2000',
  'Spanish names in the opposite order': 'Duración (ms);Inicio (s)\n2000;10',
  'a header that overrides its title': 'Pauses in minutes\nstart,duration_s\n10,2',
  'values that override a doubtful unit': '# pauses in seconds\ntime,max(lag[5m])\n10,2 s',
}))
  test(`a table with ${form} gives its pause`, (t) => {
    t.like(parseRows(text), { startsMs: [10_000], lengthsMs: [2000] });
  });

for (const [form, text, line, message] of [
  ['sizes in place of lengths', 'time,heap_mb\n10,2', 1, /"heap_mb" has no known unit of time/u],
  ['shares in place of lengths', 'time,GC %\n10,2', 1, /"GC %" has no known unit of time/u],
  ['a count in place of lengths', 'time,gc_seconds_count\n10,2', 1, /has no known unit of time/u],
  [
    'an offset in bytes but no start',
    'PID,OFFSET_b,LATENCY_us\n1,10,2',
    1,
    /"OFFSET_b" has no known unit of time/u,
  ],
  ['a rate in place of lengths', 'time,requests/s\n10,2', 1, /has no known unit of time/u],
  ['one unit for both columns', '# start and duration in ms\n10,2', 1, /starts in ms/u],
  ['one unit for all times', '# all times in ms\n10,2', 1, /starts in ms/u],
  ['one unit for all values', 'All values are in ms\nstart,duration\n10,2', 1, /starts in ms/u],
  ['a letter that may be no unit', 'time,pause orders-d\n10,2', 1, /has no known unit/u],
  ['a letter for a name', 't,d\n10,2', 1, /"d" has no known unit/u],
  ['an unclear order of its columns', '# GC pause time, start time\n10 2\n20 3', 1, /which column/u],
  ['a title that names the lengths', '# Stall time (s)\n10,2', 1, /lengths in s/u],
  ['a unit in a comment after its header', 'start duration # seconds\n10 2', 1, /lengths in seconds/u],
  ['a range but no unit', 'time,lag_5m\n10,2', 1, /"lag_5m" has no known unit/u],
  ['a scaled metric', 'time,pause_seconds * 1000\n10,2', 1, /has no known unit/u],
  ['a length beside a latency', 'ts,length,latency_ms\n10,7,2', 1, /both "length" and "latency_ms"/u],
  ['two kinds of duration', 'ts,request_duration,pause\n10,7,2', 1, /both "request_duration" and "pause"/u],
  ['an unknown value at the start', 'time,Foo at start,pause\n10,7,2', 1, /both "Foo at start" and "time"/u],
  ['a unit in a commented header', '# t,dt_s\n10,2', 1, /"# t,dt_s" gives the lengths in s.*duration_s/u],
  ['a size in a commented header', '# t heap_mb\n10 2', 1, /gives the lengths in mb/u],
  ['a unit in its title', 'Node 1\nGC pauses in seconds\nstart,duration\n10,2', 2, /lengths in seconds/u],
  ['a unit of the starts in a comment', '# timestamps are in ms\n10,2', 1, /starts in ms/u],
  ['a comment of units below its header', 'start,duration\n# s,us\n10,2', 2, /lengths in us/u],
  ['another unit in a later comment', '10,2\n# start,duration_s\n20,2', 2, /lengths in s/u],
  ['a column with the unit of the starts', 'start,start_unit,duration\n10,ms,2', 1, /"start_unit"/u],
  ['lines of a GC log', '[0.1s][info][gc] GC(0) Pause Young 2M->1M(8M) 2.3ms', 1, /is no such row/u],
] as const)
  test(`a table with ${form} is refused`, (t) => {
    const error = t.throws(() => parseRows(text), { instanceOf: UnreadablePauses, message });
    t.is(lineAt(text, Number(error.offset)), line);
  });

test('the rising column has the starts if a comment in another dialect names the lengths first', (t) => {
  const pauses = { startsMs: [10_000, 20_000], lengthsMs: [80, 30] };
  t.like(parseRows('# GC pause time, start time\n10 80\n20 30'), pauses);
  t.like(parseRows('# GC pause time, start time\n80 10\n30 20'), pauses);
});

test('a decimal mark that one column shows clearly holds for the other', (t) => {
  t.deepEqual(parseRows('10,5\t1.500\n20\t80').lengthsMs, [1500, 80]);
  t.deepEqual(parseRows('10.5;1,500\n20;80').lengthsMs, [1500, 80]);
  t.deepEqual(parseRows('900\t20,5\n1.500\t80').startsMs, [900_000, 1_500_000]);
  t.deepEqual(parseRows('1.000.000\t1.500').lengthsMs, [1500]);
});

test('a table says how its starts and lengths were read', (t) => {
  t.like(parseRows('10,2'), { lengthColumn: null, lengthUnit: 'ms', clock: 'elapsed' });
  t.like(parseRows('2027-04-03 10:15:00,2s\n2027-04-03 10:16:00,2'), { lengthUnit: null, clock: 'local' });
  t.like(parseRows('2027-04-03T10:15:00+02:00,2m'), { lengthUnit: 'min', clock: 'utc' });
});

test('a table of many megabytes keeps every row, also with line breaks in its fields', (t) => {
  const row = `10,2,"${'a few words\n'.repeat(90)}"\n# note\n`;
  t.is(parseRows(`start,duration,cause\n${row.repeat(9000)}`).lengthsMs.length, 9000);
});
