/** Reading a file of pauses as people save it, and refusing what is ambiguous. */
import { tmpdir } from 'node:os';
import test, { type ExecutionContext } from 'ava';
import * as fc from 'fast-check';
import { describePauseFile, type ReadPauseFile } from '../../../src/lab/load/pause-file.js';
import { checkLoads } from '../../../src/lab/load/check.js';
import { PauseFileReader } from '../../../src/lab/pause-file/read.js';
import { savedVariants } from '../../support/saved-variants.js';
import { seeded } from '../../support/seeded.js';
import { pauseFile } from './pause-files.js';

function load(contention: string): ReadPauseFile {
  return new PauseFileReader().filesOf(checkLoads(contention, 2))[0] as ReadPauseFile;
}

function read(t: ExecutionContext, content: string | Buffer): ReadPauseFile {
  return load(`hog:${pauseFile(t, content)}@all`);
}

/** Returns the start of each pause since the first, and its length. */
function pausesOf({ startsMs, lengthsMs }: ReadPauseFile): number[][] {
  return [...startsMs].map((ms, at) => [Math.round(ms - Number(startsMs[0])), Number(lengthsMs[at])]);
}

const header = 'start_s,duration_ms\n';
const plain = `${header}10,80\n12.5,1500\n20,20.5\n`;
const headless = '10s,80ms\n12.5s,1500ms\n20s,20.5ms\n';
const expected = [
  [0, 80],
  [2500, 1500],
  [10_000, 20.5],
];

for (const [form, text] of Object.entries({
  'no header': headless,
  'a title, comments and empty rows': `Pauses of 2 nodes in 2027\n\n# by hand\nstart_s,duration_ms\n10,80\n,\n# later\n12.5,1500 # full GC\n20,20.5`,
  'semicolons and decimal commas': 'start_s;duration_ms\n10;80\n12,5;1500\n20;20,5',
  'grouped thousands': 'start_s;duration_ms\n10;80\n12,5;1.500\n20;20,5',
  'no-break spaces': plain.replaceAll('\n', '\u00A0\n\u00A0'),
  tabs: plain.replaceAll(',', '\t'),
  'aligned columns': 'start_s  duration_ms\n  10      80\n  12.5  1500\n  20      20.5',
  quotes: '"start_s","duration_ms"\n"10","80"\n"12.5","1500"\n"20","20.5"',
  'units in the values': '10s 80 ms\n12500ms 1.5s\n20s 20500µs',
  'units in the header': 'start_ms,Duration (s)\n10000,0.08\n12500,1.5\n20000,0.0205',
  'a column of units': 'start_s,duration,unit\n10,80,ms\n12.5,1.5,s\n20,20.5,ms',
  'the length first': 'pauseMs,timestampSec\n80,10\n1500,12.5\n20.5,20',
  'further columns':
    'id,host,start_s,cause,duration_ms\n1,a,10,"GC, young",80\n2,a,12.5,GC #3,1500\n3,b,20,,20.5',
  'rows out of order': 'start_s,duration_ms\n20,20.5\n10,80\n12.5,1500',
  'overlapping and empty pauses': 'start_s,duration_ms\n10,80\n10.01,20\n12.5,1000\n13,1000\n15,0\n20,20.5',
  'two joined files': 'start_s,duration_ms\n10,80\nstart_s,duration_ms\n12.5,1500\n20,20.5',
  'Unix times': 'start_s,duration_ms\n1800000010,80\n1800000012.5,1500\n1800000020,20.5',
  'timestamps in several zones':
    'start_s,duration_ms\n2027-04-03T23:59:55Z,80\n2027-04-04T01:59:57.500+02:00,1500\n2027-04-03T19:00:05-0500,20.5',
  'timestamps with a space':
    'start duration_ms\n2027-04-03 10:15:00 80\n2027-04-03 10:15:02.5 1500\n2027-04-03 10:15:10 20.5',
}))
  test(`a file of pauses may have ${form}`, (t) => {
    const file = read(t, text);
    t.deepEqual(pausesOf(file), expected);
    t.is(file.digest, read(t, plain).digest);
  });

test('a file of pauses is read however an editor or a shell has saved it', (t) => {
  for (const [variant, save] of Object.entries(savedVariants))
    for (const text of [plain, headless]) t.deepEqual(pausesOf(read(t, save(text))), expected, variant);
});

test('a file of pauses lasts from its first pause to the end of its last, plus its mean rest', (t) => {
  const file = { ...read(t, 'start_s,duration_ms\n100,100\n101,100\n104,300'), name: 'pauses.csv' };
  t.is(file.durationMs, 4300 + (900 + 2900) / 2);
  t.is(
    describePauseFile(file),
    '3 pauses in 6.2 s from pauses.csv ("duration_ms" in ms); the longest lasted 300 ms, at 104 s',
  );
});

test('the pauses of a file cover exactly the times that its rows cover', async (t) => {
  const row = fc.tuple(fc.integer({ min: 0, max: 60 }), fc.integer({ min: 1, max: 9 }));
  await fc.assert(
    fc.property(fc.array(row, { maxLength: 12 }), (drawn) => {
      const rows = [...drawn, [0, 1], [99, 1]];
      const pauses = pausesOf(read(t, rows.map(([start, ms]) => `${start}ms,${ms}ms`).join('\n')));
      for (let ms = 0; ms < 100; ms += 1) {
        const covers = ([start = 0, length = 0]: readonly number[]) => start <= ms && ms < start + length;
        t.is(pauses.filter(covers).length, Number(rows.some(covers)));
      }
    }),
    seeded(200),
  );
});

for (const [what, text, message] of [
  ['one column', 'duration\n80\n90', /line 2: "80" is not a start and a length/u],
  [
    'a date in a local format',
    'start,duration\n03/04/2027,80\n03/05/2027,90',
    /line 2: .*"03\/04\/2027" is ambiguous/u,
  ],
  ['a negative length', 'start_s,duration_ms\n1,80\n2,-5', /line 3: the length "-5" is negative/u],
  ['a mistyped length', 'start_s,duration_ms\n1,80\n# note\n2,9o\n3,80', /line 4: the length "9o"/u],
  ['a mistyped first row', '1,8o\n2,80\n3,80', /line 1: "1,8o" is neither a row/u],
  ['a mistyped first start', 'l2.5,900\n20,80\n30,80', /line 1: "l2.5,900" is neither a row/u],
  [
    'the error of a spreadsheet',
    'start_s,duration_ms\n1,80\n#VALUE!,5000\n3,80',
    /line 3: the start "#VALUE!"/u,
  ],
  ['a missing length', 'start_s,duration_ms\n1,80\n2,80\n3,', /line 4: the length "" is not a time/u],
  ['further columns without a header', '1,80,3\n2,90,4', /line 1: "1,80,3" is not a start and a length/u],
  ['ends in place of lengths', 'start,end\n1,2\n5,6', /"end" is the end of a pause/u],
  ['an unknown unit', 'start_s,duration (ticks)\n1,2\n5,6', /has no unit/u],
  ['thousands or a decimal comma', '1s\t1,500ms\n5s\t80ms', /"1,500" is ambiguous; write 1500 or 1.500/u],
  [
    'two forms of starts',
    'start_s,duration_ms\n2027-04-03T10:15:00Z,80\n12,80',
    /line 3: .*has another form than the first start/u,
  ],
  ['an open quotation mark', 'start_s,duration_ms\n1,80\n2,"80\n3,80', /line 3: a quotation mark/u],
  ['no content', '', /lists no pause/u],
  ['only a header', 'start,duration_ms\n', /lists no pause/u],
  ['one pause', 'start_s,duration_ms\n5,6000', /one pause has no rate.* hog:6000\/~1h@all/u],
  ['over a week', 'start_s,duration_ms\n0,80\n700000,80', /span 9 days/u],
  ['binary content', 'PK\u0003\u0004\u0014\0\0\0\b\0abcdefghijklmnopqrstuvwxyz', /not text/u],
] as const)
  test(`a file of pauses with ${what} is refused with the cause`, (t) => {
    t.throws(() => read(t, text), { code: 'invalidOption', message });
  });

test('a load that names no readable file gets an error about loads or about its path', (t) => {
  for (const text of ['hog:40o/2000', 'hog:4o0/2000@all', 'stop:missing.csv@all'])
    t.throws(() => load(text), { code: 'invalidOption', message: /a duration and a longer period/u });
  t.throws(() => load(`hog:${tmpdir()}@all`), { message: /not a regular file/u });
});

test('the name of a file of pauses may have a space, a plus sign and an at sign', (t) => {
  const path = pauseFile(t, plain, 'gc+io a@b.csv');
  t.is(load(`hog:${path}@n1+disk:20/100@n2`).name, path);
});
