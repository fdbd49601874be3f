/** `--rule`, from the command line to the result file. */
import { join } from 'node:path';
import test from 'ava';
import { readResult } from '../../src/lab/result/files/read.js';
import { temporaryFolder } from '../cluster/support.js';
import { inProcess } from './in-process.js';

test.serial('--rule sets some rules and sweeps others', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'rules.json');
  const rules = '--rule slowLeaderHandover=off,on,early-loss=off --rule exitNotice=on';
  await inProcess([...`bench --engine simulation --elections 2 ${rules} --json`.split(' '), file]);
  t.like(
    (await readResult(file)).cells.map(({ cell }) => cell),
    [false, true].map((slowLeaderHandover) => ({
      name: `slow leader handover ${slowLeaderHandover ? 'on' : 'off'}`,
      varied: { slowLeaderHandover },
      cluster: { rules: { slowLeaderHandover, earlyLoss: false, exitNotice: true } },
    })),
  );
});
