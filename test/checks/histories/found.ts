/**
 * Histories that once showed a bug or a rare state. Their plans are kept as files, because the plan of a seed changes
 * whenever the generator does.
 */
import { readFileSync } from 'node:fs';
import type { HistoryPlan } from '../../../src/checks/histories/history-plan.js';

export function foundPlan(name: string): HistoryPlan {
  const text = readFileSync(
    new URL(`../../../../test/checks/histories/found/${name}.json`, import.meta.url),
    'utf8',
  );
  return JSON.parse(text, (key, value: unknown) => {
    if (key === 'clockRates') return new Map(value as [string, number][]);
    return value === 'Infinity' ? Infinity : value;
  }) as HistoryPlan;
}
