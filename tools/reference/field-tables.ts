/** Decides what the table of each type shows: the flags of its own command, and no rows that another table has. */
import { optionLines } from '../../src/base/options/option-table.js';
import { measuring } from '../../src/cli/experiments.js';
import { up } from '../../src/cli/up.js';
import type { Field, Item } from './public-api.js';

/** A field, with its flag if the type's command has one. */
export interface Row extends Field {
  readonly flag?: string | undefined;
}

/** The fields of one type. */
export interface FieldTable {
  /** The command whose flags the rows show. */
  readonly command: string | undefined;
  readonly rows: readonly Row[];
  /** The names of the remaining fields, by the type whose table describes them. */
  readonly shared: ReadonlyMap<Item, readonly string[]>;
}

/** The command that takes each type of options as flags. */
const commands: Readonly<Record<string, string>> = {
  ClusterOptions: 'up',
  CellOptions: 'bench',
  StressOptions: 'stress',
  AblateOptions: 'ablate',
  AdviseOptions: 'advise',
  Figure16Options: 'figure-16',
  LongLinksOptions: 'wide-area',
};

/** A reader gets through fewer rows than this faster than through a link. */
const minSharedRows = 3;

/**
 * Returns the table of each item. A row that several items share stands in the first of them that is `preferred`, or
 * else in the one that declares it, or else in the first.
 */
export function fieldTables(items: readonly Item[], preferred: readonly Item[]): Map<Item, FieldTable> {
  const all = items.flatMap((item) => rowsOf(item).map((row) => ({ item, row })));
  const ranked = [
    ...all.filter(({ item }) => preferred.includes(item)),
    ...all.filter(({ item, row }) => item.symbol.declarations?.[0] === row.declaration?.parent),
    ...all,
  ];
  const homeOf = (row: Row): Item | undefined => ranked.find((other) => describes(other.row, row))?.item;
  return new Map(items.map((item) => [item, tableOf(item, homeOf)]));
}

function rowsOf({ name, fields }: Item): Row[] {
  const lines = optionLines([up, ...measuring].find(({ usage }) => usage === commands[name])?.options ?? {});
  return fields.map((field) => ({
    ...field,
    flag: lines.find(({ option }) => option === pathOf(field))?.spec.flag,
  }));
}

/** Whether `other` says all that `row` would. */
function describes(other: Row, { declaration, type, flag = other.flag }: Row): boolean {
  return (
    declaration !== undefined &&
    other.declaration === declaration &&
    other.type === type &&
    other.flag === flag
  );
}

function tableOf(item: Item, homeOf: (row: Row) => Item | undefined): FieldTable {
  const rows = rowsOf(item);
  const repeated = rows.filter((row) => (homeOf(row) ?? item) !== item);
  const linked = repeated.length < minSharedRows ? [] : repeated;
  const shared = new Map<Item, string[]>();
  for (const row of linked) {
    // The name of a group stands for its members.
    if (linked.some((group) => row.name.startsWith(`${pathOf(group)}.`))) continue;
    const home = homeOf(row) ?? item;
    shared.set(home, [...(shared.get(home) ?? []), row.name]);
  }
  return { command: commands[item.name], rows: rows.filter((row) => !linked.includes(row)), shared };
}

function pathOf({ name }: Field): string {
  return name.replace('?', '');
}
