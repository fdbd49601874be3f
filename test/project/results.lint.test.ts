/** docs/results.md is one measurement of one release, and the README repeats its figures unchanged. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found = '']) => found);
const boldFiguresOf = (text: string): string[] => all(text, /\*\*(\d[\d,.]*)[^*]*\*\*/gu);
const versionsIn = (text: string): string[] => all(text, /(?:electorate|version) (\d+\.\d+\.\d+)/giu);
const rowsOf = (text: string): string[] => all(text.replaceAll(/ +/gu, ' '), /^(\|.*\| \**\d.*)$/gmu);

/** Returns the text up to the next heading, by the anchor of its own. */
function sectionsOf(page: string): Map<string, string> {
  const texts = page.split(/^#+ /mu);
  return new Map(
    texts.map((text) => [text.slice(0, text.indexOf('\n')).toLowerCase().replaceAll(' ', '-'), text]),
  );
}

const readme = read('README.md');
const results = read('docs/results.md');
const headlines = sectionsOf(readme).get('results') ?? '';

test('the results, their chart and the README name the one version that was measured', (t) => {
  t.is(versionsIn(results).length, 1);
  for (const text of [headlines, read('docs/images/election-latency-by-load.svg')])
    t.deepEqual(versionsIn(text), versionsIn(results));
});

test('each result in the README has the bold figures of the section that it links to', (t) => {
  const items = all(headlines, /^- (.*)/gmu);
  t.true(items.length > 2);
  for (const item of items) {
    const [anchor = ''] = all(item, /results\.md#([\w-]+)/gu);
    const section = sectionsOf(results).get(anchor) ?? '';
    t.notDeepEqual(boldFiguresOf(item), [], item);
    t.deepEqual(boldFiguresOf(item), boldFiguresOf(section), item);
    t.notRegex(item.replaceAll(/\*\*.*?\*\*/gu, ''), /\d (?:ms|s|%|MB|writes)/u, 'every figure is bold');
  }
});

test("each row of the README's comparison is a row of the results", (t) => {
  t.true(rowsOf(headlines).length > 2);
  for (const text of [headlines, results])
    t.regex(text, /\| electorate +\| etcd\/raft +\| hashicorp\/raft +\|/u);
  for (const row of rowsOf(headlines)) t.true(rowsOf(results).includes(row), row);
});

test('the output of each command in the README is that of its guide', (t) => {
  const guides = samplesOf(read('docs/benchmark.md') + read('docs/stress.md'));
  const samples = samplesOf(readme);
  t.is(samples.size, 2);
  for (const [command, output] of samples) {
    const lines = guides.get(command)?.split('\n') ?? [];
    for (const line of output.split('\n')) t.true(lines.includes(line), `${command}: ${line}`);
  }
});

/** Returns the output that a page shows for each command. A sentence that ends with a colon may stand between them. */
function samplesOf(page: string): Map<string, string> {
  const samples = page.matchAll(/```sh\n(npx [^`]+)\n```\n\n(?:.*:\n\n)?```\n([^`]+)\n```/gu);
  return new Map([...samples].map(([, command = '', output = '']) => [command, output]));
}

function measure(...words: string[]) {
  const program = fileURLToPath(new URL('../../bench/results.js', import.meta.url));
  return spawnSync(process.execPath, [program, ...words], { encoding: 'utf8', timeout: 60_000 });
}

test('bench/results.js repeats each section of the results, and no command needs a shell', (t) => {
  const { stdout } = measure('--list');
  t.is(all(stdout, /^(\S+)/gmu).length, all(results, /^## (.*)/gmu).length + 1);
  t.regex(stdout, /^guides\n.* bench .*--fail-above .* stress .*adapter\.js /msu);
  t.notRegex(stdout, /npm run build/u, 'no part needs an edit of the source');
  const commands = all(stdout, /^ +(.*)/gmu);
  for (const command of all(results, /^((?:npx|node) .*)/gmu))
    t.is(commands.filter((each) => each === command).length, 1, command);
  for (const command of commands) t.regex(command, /^[\w ,.:=/@%-]+$/u);
});

test('bench/results.js lists one part alone, and refuses an unknown part before it measures', (t) => {
  t.regex(measure('--list', 'write-throughput').stdout, /^write-throughput\n(?: {2}npx .* --writes .*\n)+$/u);
  const { status, stdout, stderr } = measure('write-throughput', 'typo');
  t.deepEqual([status, stdout], [2, '']);
  t.regex(stderr, /write-throughput, .*got typo/u);
});
