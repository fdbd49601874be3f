/** Tests the outputs of a command whose only case fails. */
import { readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readResult } from '../../../src/lab.js';
import { electorate } from '../../cli/electorate.js';
import { cellOf, electionOf, resultOf } from '../../report/fixture.js';
import { folderFor, needing, runnerOf } from './run-command.js';

const test = needing(process.execPath);
const adapter = relative('.', fileURLToPath(new URL('calibration/adapter.js', import.meta.url)));

for (const [command, options, service, rows] of [
  ['bench', '--elections 1', { atStart: 'crashes' }, 0],
  ['bench', '--elections 3', { secondLeader: 'crashes' }, 1],
  ['bench', '--elections 3 --contention none', { secondLeader: 'crashes' }, 1],
  ['stress', '--contention none', { atStart: 'crashes' }, 0],
] as const)
  test(`a failed ${command} ${options} keeps its page, CSV and reason, and spares the baseline`, async (t) => {
    const folder = folderFor(t);
    const read = (name: string): string => readFileSync(`${folder}/${name}`, 'utf8');
    const baseline = JSON.stringify(resultOf(command, [cellOf({}, [electionOf(140)])]));
    writeFileSync(`${folder}/a.json`, baseline);
    const { code, output } = await runnerOf(command)(
      t,
      `--system ${adapter} --election-timeout 500 ${options} --json ${folder}/a.json --report ${folder}/a.html --csv ${folder}/a.csv`,
      { CALIBRATION_SWITCHES: JSON.stringify(service), CALIBRATION_LOGS: folder },
    );
    t.is(code, 1, output);
    t.regex(output, /error: calibration: n\d exited unexpectedly/u);
    t.is(read('a.json'), baseline);
    t.regex(read('a.html'), /the database is locked/u);
    t.is(read('a.csv').trim().split('\n').length, 1 + rows);
    const saved = `${folder}/a.unfinished.json`;
    t.like(await readResult(saved), { complete: false, cells: [{ failure: { code: 'systemFailed' } }] });
    const again = await electorate(['report', saved]);
    t.is(again.code, 1);
    t.regex(again.stdout, /exited unexpectedly/u);
  });
