import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { readResult, writeReport, type ReportOptions, type Result } from '../../../src/lab.js';
import { inProcess } from '../../cli/in-process.js';
import { folderOf } from '../../cli/support.js';
import { cellOf, electionOf, resultOf, simulatedBench, unwon } from '../fixture.js';
import { testRequiring } from '../../support/requirements.js';

const result = await simulatedBench(3, { seed: 1 });

function pathsIn(folder: string): Record<'html' | 'svg' | 'csv' | 'json', string> {
  const stem = join(folder, 'a');
  return { html: `${stem}.html`, svg: stem, csv: `${stem}.csv`, json: `${stem}.json` };
}

async function filesIn(folder: string): Promise<Record<string, string>> {
  const names = (await readdir(folder, { recursive: true })).filter((name) =>
    /\.(?:html|svg|csv|json)$/u.test(name),
  );
  return Object.fromEntries(
    await Promise.all(names.map(async (name) => [name, await readFile(join(folder, name), 'utf8')] as const)),
  );
}

test.serial('writeReport writes the files of the command, and resolves with its text', async (t) => {
  const ofCommand = await folderOf(t);
  const ofScript = await folderOf(t);
  const { html, svg, csv, json } = pathsIn(ofCommand);
  await writeReport(result, { json });
  const { stdout } = await inProcess(['report', json, '--report', html, '--svg', svg, '--csv', csv]);
  const text = await writeReport(await readResult(json), pathsIn(ofScript));
  t.is(text, stdout.slice(0, stdout.indexOf('\nCSV: ')));
  t.deepEqual(
    { ...(await filesIn(ofScript)), 'a.json': '' },
    { ...(await filesIn(ofCommand)), 'a.json': '' },
  );
  t.deepEqual(await readResult(pathsIn(ofScript).json), await readResult(json));
});

test('a saved result keeps its names, gives the same report and replaces its own file', async (t) => {
  const { json } = pathsIn(await folderOf(t));
  const lost = electionOf(1, { ...unwon, outcome: 'nobody' });
  const sweep = resultOf(
    'bench',
    [3, 5].map((nodes) => cellOf({ cluster: { nodes } }, [electionOf(140), lost])),
  );
  const text = await writeReport(sweep, { json });
  const read = await readResult(json);
  t.like(read.cells, [{ cell: { name: '' } }, { cell: { name: '' } }]);
  const annotated = { notes: 'long '.repeat(200), ...read };
  t.is(await writeReport(annotated, { json }), text);
  t.is(await writeReport(read, { json }), text);
});

test('an incomplete result replaces no earlier output, even with force', async (t) => {
  const folder = await folderOf(t);
  await writeReport(result, pathsIn(folder));
  const before = await filesIn(folder);
  t.regex(
    await writeReport({ ...result, complete: false }, { ...pathsIn(folder), force: true }),
    /Ended early/u,
  );
  t.like(await filesIn(folder), before);
  t.is((await readdir(folder)).filter((name) => name.startsWith('a.unfinished')).length, 4);
});

test('a wrong argument is refused before anything is written', async (t) => {
  const folder = await folderOf(t);
  const paths = pathsIn(folder);
  const foreign = join(folder, 'notes.csv');
  await writeFile(foreign, 'mine');
  for (const [options, message] of [
    [paths.html, /object of options/u],
    [{ ...paths, report: 'a.html' }, /`report`.*use `html`/u],
    [{ ...paths, html: true }, /`html` to be a path, got true/u],
    [{ ...paths, svg: '' }, /`svg` to be a path/u],
    [{ ...paths, force: 'yes' }, /`force`/u],
    [{ ...paths, csv: paths.html }, /`csv` to differ from `html`/u],
  ] as const)
    await t.throwsAsync(writeReport(result, options as ReportOptions), { code: 'invalidOption', message });
  for (const wrong of [undefined, null, 'a.json', result.cells, Promise.resolve(result)] as unknown[])
    await t.throwsAsync(writeReport(wrong as Result, paths), { code: 'invalidOption', message: /`result`/u });
  const cut = { ...result, cells: [{}] } as unknown as Result;
  await t.throwsAsync(writeReport(cut, paths), { code: 'resultUnreadable' });
  t.deepEqual(await readdir(folder), ['notes.csv']);
  await writeReport(result, { csv: foreign, force: true });
  t.regex(await readFile(foreign, 'utf8'), /^case,/u);
});

testRequiring('/dev/full')('a failed write rejects after the other files have been written', async (t) => {
  const folder = await folderOf(t);
  await t.throwsAsync(writeReport(result, { json: '/dev/full', csv: pathsIn(folder).csv }), {
    code: 'resultUnwritable',
    message: /ENOSPC/u,
  });
  t.deepEqual(await readdir(folder), ['a.csv']);
});

test('a file: URL is a path, and any other URL is refused', async (t) => {
  const folder = await folderOf(t);
  const csv = join(folder, 'a b.csv');
  const json = join(folder, 'a b.json');
  await writeReport(result, { csv: pathToFileURL(csv), json: pathToFileURL(json).href });
  t.deepEqual((await readdir(folder)).toSorted(), ['a b.csv', 'a b.json']);
  for (const html of [new URL('data:,a'), 'file:///a%2Fb'])
    await t.throwsAsync(writeReport(result, { html }), { code: 'invalidOption', message: /`html`/u });
});

for (const [option, name] of Object.entries({
  html: 'a.html',
  csv: 'a.csv',
  json: 'a.json',
  svg: join('a', 'latency-by-phase.svg'),
}))
  test(`regression: a foreign file at \`${option}\` stays, and the other outputs are written`, async (t) => {
    const folder = await folderOf(t);
    await mkdir(join(folder, 'a'));
    await writeFile(join(folder, name), 'mine');
    const message = new RegExp(`${option}\` to be a new file`, 'u');
    await t.throwsAsync(writeReport(result, pathsIn(folder)), { code: 'invalidOption', message });
    t.is((await filesIn(folder))[name], 'mine');
    t.deepEqual((await readdir(folder)).toSorted(), ['a', 'a.csv', 'a.html', 'a.json']);
    await writeReport(result, { ...pathsIn(folder), force: true });
    t.not((await filesIn(folder))[name], 'mine');
  });

test('regression: charts are written beside an unrelated picture', async (t) => {
  const svg = await folderOf(t);
  await writeFile(join(svg, 'logo.svg'), '<svg/>');
  for (const complete of [false, true]) {
    await writeReport({ ...result, complete }, { svg });
    const { 'logo.svg': logo, ...charts } = await filesIn(svg);
    t.is(logo, '<svg/>');
    t.notDeepEqual(charts, {});
  }
});

test('regression: color codes in the name of a case reach no page, chart or CSV', async (t) => {
  const folder = await folderOf(t);
  const { html, svg, csv } = pathsIn(folder);
  const cells = ['\u001B[31mred', 'plain'].map((name) => cellOf({ name }, [electionOf(140)]));
  const text = await writeReport(resultOf('bench', cells), { html, svg, csv });
  t.regex(text, /␛\[31mred/u);
  for (const written of Object.values(await filesIn(folder))) t.false(written.includes('\u001B'));
});
