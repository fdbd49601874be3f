/** Tests and pages cite the pitfalls of the protocol by number: each has its entry in docs/protocol.md. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';

const project = fileURLToPath(new URL('../../', import.meta.url));
const page = readFileSync(join(project, 'docs/protocol.md'), 'utf8');

test('docs/protocol.md lists the pitfalls, each once and in order', (t) => {
  const entries = entriesOf(page);
  t.true(entries.length > 20);
  t.deepEqual(
    entries,
    entries.map((_, index) => index + 1),
  );
});

test('every pitfall that is cited has an entry in docs/protocol.md', (t) => {
  const entries = new Set(entriesOf(page));
  const cited = ['src', 'test', 'docs', 'bench', 'workers'].flatMap(citationsIn);
  t.true(cited.length > 50);
  t.deepEqual(
    cited.filter(({ number }) => !entries.has(number)),
    [],
  );
});

test('a citation is found when it names several, or when a comment breaks its line', (t) => {
  t.deepEqual(
    numbersIn('(pitfalls 8 and 9), pitfalls 1, 2: a\n  // line that breaks (pitfall\n  // 21)'),
    [8, 9, 1, 2, 21],
  );
});

function entriesOf(text: string): number[] {
  return [...text.matchAll(/^- \*\*Pitfall (\d+):/gmu)].map(([, number]) => Number(number));
}

function citationsIn(folder: string): { readonly path: string; readonly number: number }[] {
  return readdirSync(join(project, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(?:ts|js|md|txt)$/u.test(name))
    .map((name) => join(folder, name))
    .flatMap((path) =>
      numbersIn(readFileSync(join(project, path), 'utf8')).map((number) => ({ path, number })),
    );
}

function numbersIn(text: string): number[] {
  const citations = text.matchAll(/\bpitfalls?[\s/*]+(\d+(?:(?:, | and )\d+)*)/giu);
  return [...citations].flatMap(([, numbers = '']) => numbers.split(/\D+/u).map(Number));
}
