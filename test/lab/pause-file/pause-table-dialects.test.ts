/** Known pauses in random dialects: the reader returns those pauses or refuses, and never returns others. */
import test from 'ava';
import * as fc from 'fast-check';
import { UnreadablePauses } from '../../../src/lab/pause-file/unreadable.js';
import { seeded } from '../../support/seeded.js';
import { readRows } from './pause-files.js';

interface Column {
  readonly name: string;
  readonly values: readonly string[];
}

const epochMs = Date.UTC(2027, 3, 3);
const unitsMs = { us: 0.001, ms: 1, s: 1000, seconds: 1000 };
const unitForms = ['NAME_UNIT', 'NAME (UNIT)', 'NAME [UNIT]', 'NAME in UNIT'];
const decoys = [
  'queue_length',
  'Heap at start',
  'Widgets at start',
  'OFFSET_b',
  'length',
  'heap_mb',
  'CPU %',
  'request_duration_ms',
  'pause_count',
  '#',
];

const dialects = fc.record({
  pauses: fc.array(
    fc.record({ restMs: fc.integer({ min: 1, max: 99_999 }), lengthMs: fc.integer({ min: 1, max: 5000 }) }),
    { minLength: 1, maxLength: 5 },
  ),
  title: fc.constantFrom(
    '',
    'Pauses of the last 24 hours',
    '# ms-orders in us-east-1, sampled every 5 s',
    '# Run duration (min): 90',
    'GC log, second run',
  ),
  delimiter: fc.constantFrom(',', ';', '\t', ' | ', '   '),
  headerDelimiter: fc.option(fc.constantFrom(',', ';', '\t', '  '), { freq: 2 }),
  headerPrefix: fc.constantFrom('', '', '# '),
  decimalMark: fc.constantFrom('.', ','),
  startName: fc.constantFrom('start', 'Time', 'timestamp', 't'),
  startUnit: fc.constantFrom('iso', 'none', 'ms', 's'),
  lengthName: fc.constantFrom('duration', 'GC pause', 'stall', 'latency', 'loop_lag'),
  lengthUnit: fc.constantFrom('none', 'us', 'ms', 's', 'seconds'),
  unitForm: fc.constantFrom(...unitForms),
  label: fc.constantFrom('', '', '{app="ms-orders"}', '{region="us-east-1"}[5m]'),
  decoys: fc.subarray(decoys, { maxLength: 2 }),
  rotation: fc.nat(3),
  isLengthFirst: fc.boolean(),
});

type Dialect = typeof dialects extends fc.Arbitrary<infer Drawn> ? Drawn : never;

test('a table in a random dialect gives its own pauses or is refused, and many are read', async (t) => {
  const parameters = seeded(10_000, 1000);
  let readCount = 0;
  await fc.assert(
    fc.property(dialects, (dialect) => {
      // The first pause shows the decimal mark, without which a value such as 1.500 has two meanings.
      const startsMs = [250];
      const lengthsMs = [20.5];
      for (const { restMs, lengthMs } of dialect.pauses) {
        startsMs.push(Number(startsMs.at(-1)) + Math.ceil(Number(lengthsMs.at(-1))) + restMs);
        lengthsMs.push(lengthMs);
      }
      const text = writeTable(dialect, startsMs, lengthsMs);
      const rows = readOrNull(text);
      if (rows === null) return;
      readCount += 1;
      const originMs = rows.fileTimeOf(0).clock === 'elapsed' ? 0 : epochMs;
      const readStartsMs = Array.from(rows.startsMs, (ms) => Math.round(ms - originMs));
      const readLengthsMs = Array.from(rows.lengthsMs, (ms) => Number(ms.toFixed(3)));
      if (`${readStartsMs} ${readLengthsMs}` !== `${startsMs} ${lengthsMs}`)
        throw new Error(`Read starts ${readStartsMs} and lengths ${readLengthsMs} from:\n${text}`);
    }),
    parameters,
  );
  t.true(readCount > parameters.numRuns / 20, `${readCount} of ${parameters.numRuns} tables were read`);
});

function writeTable(dialect: Dialect, startsMs: readonly number[], lengthsMs: readonly number[]): string {
  const lengths = lengthColumn(dialect, lengthsMs);
  const columns = [startColumn(dialect, startsMs), lengths];
  if (dialect.isLengthFirst) columns.reverse();
  for (const name of dialect.decoys) columns.push({ name, values: startsMs.map((_, row) => `${row + 1}`) });
  if (dialect.decoys.length > 0) columns.push(...columns.splice(0, dialect.rotation));
  const names = columns.map(({ name }) => name);
  const headerDelimiter = dialect.decoys.length === 0 ? dialect.headerDelimiter : null;
  const lines = [
    dialect.title,
    dialect.headerPrefix + joinFields(names, headerDelimiter ?? dialect.delimiter),
  ];
  for (const row of startsMs.keys()) {
    const fields = columns.map(({ values }) => String(values[row]));
    lines.push(joinFields(fields, dialect.delimiter));
  }
  return lines.join('\n');
}

function startColumn(dialect: Dialect, startsMs: readonly number[]): Column {
  const { startName, startUnit } = dialect;
  if (startUnit === 'iso')
    return { name: startName, values: startsMs.map((ms) => new Date(epochMs + ms).toISOString()) };
  if (startUnit === 'none') return { name: startName, values: writeNumbers(dialect, startsMs, 1) };
  const name = dialect.unitForm.replace('NAME', startName).replace('UNIT', startUnit);
  return { name, values: writeNumbers(dialect, startsMs, unitsMs[startUnit]) };
}

function lengthColumn(dialect: Dialect, lengthsMs: readonly number[]): Column {
  const { lengthName, lengthUnit, label } = dialect;
  if (lengthUnit === 'none')
    return { name: lengthName + label, values: writeNumbers(dialect, lengthsMs, 1000) };
  const name = dialect.unitForm.replace('NAME', lengthName).replace('UNIT', lengthUnit);
  return { name: name + label, values: writeNumbers(dialect, lengthsMs, unitsMs[lengthUnit]) };
}

function writeNumbers({ decimalMark }: Dialect, valuesMs: readonly number[], unitMs: number): string[] {
  return valuesMs.map((ms) => `${Number((ms / unitMs).toFixed(6))}`.replace('.', decimalMark));
}

function joinFields(fields: readonly string[], delimiter: string): string {
  const quotedFields = fields.map((field) => {
    const needsQuotes = delimiter === ',' && /[,"]/u.test(field);
    return needsQuotes ? `"${field.replaceAll('"', '""')}"` : field;
  });
  return quotedFields.join(delimiter);
}

function readOrNull(text: string): ReturnType<typeof readRows> | null {
  try {
    return readRows(text);
  } catch (error) {
    if (error instanceof UnreadablePauses) return null;
    throw error;
  }
}
