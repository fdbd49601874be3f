/** Validates the list of loads of a stress test. Each load becomes one case. */
import { refuseOption } from '../../base/options/option-table.js';
import { canonicalContention } from './loads.js';
import { checkLoads } from './check.js';

/**
 * Returns the loads, with the control `none` first.
 * @throws {ElectorateError} `invalidOption` if a load is invalid or listed twice.
 */
export function readScenarios(given: readonly string[], cores: number): string[] {
  refuseBareLevels(
    'contentions',
    given.flatMap((text) => text.split(',')).map((text) => text.trim()),
  );
  const texts = ['none', ...given.map((text) => text.trim()).filter((text) => text !== 'none')];
  for (const text of texts) checkLoads(text, cores);
  const canonical = texts.map((contention) => canonicalContention({ contention }));
  const twice = texts.find((_, at) => canonical.indexOf(canonical[at] ?? '') !== at);
  // The load is the case's name, so it must be unique.
  if (twice !== undefined)
    refuseOption('contentions', texts, `to have no duplicates (\`${twice}\` appears twice)`);
  return texts;
}

/** Refuses a list of levels after one kind, such as `burners:1,2,4`, and spells out what was meant. */
export function refuseBareLevels(option: string, texts: readonly string[]): void {
  const groups: { readonly prefix: string; readonly levels: string[] }[] = [];
  for (const text of texts) {
    const last = groups.at(-1);
    if (/^\d/u.test(text) && last !== undefined && last.prefix !== '') last.levels.push(text);
    else {
      const prefix = /^(?:.*\+)?[a-z]+:/iu.exec(text)?.[0] ?? '';
      groups.push({ prefix, levels: [text.slice(prefix.length)] });
    }
  }
  if (groups.length === texts.length) return;
  const meant = groups.flatMap(({ prefix, levels }) => {
    const needed = /hog:$/iu.test(prefix) ? '@current-leader' : /starve:$/iu.test(prefix) ? '@all' : '';
    const target = /@[^+,]*/u.exec(levels.join(','))?.[0] ?? needed;
    return levels.map((level) => prefix + (level.includes('@') ? level : level.replace(/(?=\+)|$/u, target)));
  });
  refuseOption(option, texts.join(','), `to name the kind before each level (write ${meant.join(',')})`);
}
