/** Runs `compare` in this process, and checks that each of its outputs has the verdict of `compare()`. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import * as fc from 'fast-check';
import { temporaryFolder } from '../cluster/support.js';
import { pairs, verdictOfScript } from '../lab/comparison/random-pairs.js';
import { replace } from '../support/replace.js';
import { seeded } from '../support/seeded.js';
import { inProcess } from './in-process.js';

test.serial('regression: compare exits as compare() decides, in every format', async (t) => {
  t.teardown(replace(process, { emitWarning: () => {} }));
  await using folder = await temporaryFolder();
  const page = join(folder.path, 'page.html');
  for (const pair of await fc.sample(pairs, seeded(60, 25))) {
    const args = ['compare'];
    for (const [at, result] of [...pair.a, ...pair.b].entries()) {
      const file = join(folder.path, `${at}.json`);
      await writeFile(file, JSON.stringify(result));
      args.push(file);
    }
    if (pair.percent !== null) args.push('--max-regression', String(pair.percent));
    const verdict = verdictOfScript(pair);
    const code = verdict === 'passed' ? 0 : 1;
    const json = await inProcess([...args, '--format', 'json', '--report', page]);
    t.is(json.code, code, json.stderr);
    const printed = JSON.parse(json.stdout);
    t.like(printed, { passed: verdict === 'passed', regressed: verdict === 'regressed' });
    const [opening] = printed.verdict.split(/[.(`]/u);
    t.true((await readFile(page, 'utf8')).replaceAll(/\s/gu, ' ').includes(opening), opening);
    for (const format of ['text', 'markdown'])
      t.is((await inProcess([...args, '--format', format])).code, code);
  }
});
