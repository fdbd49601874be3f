/** Renders result-format.md: every field that a result can have. */
import { contents, paragraphs, renderItem, type Locate } from './markdown.js';
import type { Field, Item } from './public-api.js';

const mainTypes = [
  'Result',
  'CellResult',
  'CellSummary',
  'Election',
  'Run',
  'Throughput',
  'StressVerdict',
  'Advice',
];

/** @param types `Result` and the types that it consists of. */
export function resultPage(types: readonly Item[], locate: Locate): string {
  return paragraphs([
    '`--json` writes a [Result](#result), and the experiments of `electorate/lab` return one. Each field links to ' +
      'its type. The median election latency of the first case, for example, is `cells[0].summary.electedMs.p50`.',
    'A `cell` is a benchmark case. A name that ends in `Ms` is in milliseconds, and `?` marks a field that may be ' +
      'absent. The declaration of each type says when a field is null or absent, and has further details.',
    contents(mainTypes),
    ...types.map((item) => renderItem({ ...item, fields: item.fields.map(abridged) }, locate, '##')),
  ]);
}

/** Keeps the first sentence of a field's comment, which has the meaning and the unit, and any list of values. */
function abridged(field: Field): Field {
  const [lead = '', ...values] = field.doc.text.split(/(?=\n- )/u);
  const [sentence] = lead.split(/(?<=\.)\s+(?=[A-Z`])/u);
  return { ...field, doc: { ...field.doc, text: [sentence, ...values].join('') } };
}
