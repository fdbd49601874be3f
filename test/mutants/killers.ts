/**
 * `killers.json` has the test that last killed each mutant. It only decides the order of the tests, so a missing or
 * outdated entry costs time and changes no verdict.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { mutants } from './all.js';
import type { Broken } from './broken-copies.js';
import { suiteOf } from './suites.js';
import type { Attempt } from './verdict.js';

/** By source file and name of the mutant: the test file, a colon and a space, and the title of the test. */
export type Killers = Record<string, Record<string, string>>;

const path = new URL('../../../test/mutants/killers.json', import.meta.url);

/** Reads `killers.json`. */
export function readKillers(): Killers {
  return JSON.parse(readFileSync(path, 'utf8'));
}

/** Writes `killers.json`, in the order of the mutants and without those that no longer exist. */
export function writeKillers(killers: Killers): void {
  const sorted = Object.entries(mutants).map(([file, list]) => [
    file,
    Object.fromEntries(list.map(([name]) => [name, killers[file]?.[name]])),
  ]);
  writeFileSync(path, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
}

/** Returns the whole suite of a mutant, after its last killer and beginning with the files that kill most of its neighbors. */
export function attemptsFor({ file, name }: Pick<Broken, 'file' | 'name'>, killers: Killers): Attempt[] {
  const entries = killers[file] ?? {};
  const kills = (test: string): number =>
    Object.values(entries).filter((entry) => entry.startsWith(`${test}: `)).length;
  const { quick, others } = suiteOf(file);
  const byKills = (tests: readonly string[]): string[] => tests.toSorted((a, b) => kills(b) - kills(a));
  const tests = [...byKills(quick), ...byKills(others)];
  const last = entries[name] ?? '';
  return [
    ...tests
      .filter((test) => last.startsWith(`${test}: `))
      .map((test) => ({ file: test, title: last.slice(`${test}: `.length) })),
    ...tests.map((test) => ({ file: test, title: null })),
  ];
}
