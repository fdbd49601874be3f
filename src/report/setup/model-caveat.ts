/** Says which figures of a model may not hold for its library. Every view of a result calls this. */
import { counted, listed } from '../../base/text/format.js';
import { designOf } from '../../base/options/designs.js';
import { whyOutsideModel } from '../../lab/result/cases/model-scope.js';
import type { CellResult } from '../../lab/result/format/result.js';

type Measured = Pick<CellResult, 'cell' | 'hasOlderHosts'>;

/**
 * Returns one sentence if some of these cases ran a model outside its scope, and otherwise nothing.
 * @param side The side of a comparison to which the sentence is limited.
 */
export function modelCaveat(cells: readonly Measured[], side?: 'first' | 'second'): string[] {
  const outside = cells.filter((each) => whyOutsideModel(each) !== null);
  const designs = [...new Set(outside.map(({ cell }) => designOf(cell.cluster)))];
  if (designs.length === 0) return [];
  const subjects = designs.map((design) => {
    const own = cells.filter(({ cell }) => cell.cluster?.design === design);
    const inside = own.filter((each) => !outside.includes(each));
    return (
      design +
      describeCases(
        own.filter((each) => outside.includes(each)),
        inside,
      )
    );
  });
  const where = side === undefined ? '' : ` in the ${side} result`;
  const [condition, ...others] = new Set(outside.flatMap((each) => whyOutsideModel(each) ?? []));
  const conditions =
    others.length > 1
      ? `${condition} or ${others.length} other conditions`
      : [condition, ...others].join(' or ');
  const [library, model] = designs.length === 1 ? ['library', 'model does'] : ['libraries', 'models do'];
  return [
    `The figures of ${listed(subjects)}${where} may not hold for the ${library}: the ${model} not cover ${conditions}.`,
  ];
}

/** With more settings, the sentence only counts the cases. */
const maxNamed = 4;

/** Names the settings that tell the affected cases of one design from its other cases, if it has any. */
function describeCases(outside: readonly Measured[], inside: readonly Measured[]): string {
  if (inside.length === 0) return '';
  const sound = new Set(inside.flatMap(({ cell }) => cell.name.split(', ')));
  const settings = outside.map(
    ({ cell }) => cell.name.split(', ').find((part) => !sound.has(part)) ?? cell.name,
  );
  const names = [...new Set(settings)];
  return names.length > maxNamed || names.includes('')
    ? ` in ${outside.length} of ${counted(outside.length + inside.length, 'case')}`
    : ` (${names.join('; ')})`;
}
