/** Tests `bench --system` with real servers and every way to exit. No test depends on how long an election takes. */
import { writeFileSync } from 'node:fs';
import { explain, readResult } from '../../../src/lab.js';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import { folderFor, needing, runnerOf } from './run-command.js';
import { pageTextOf } from '../../report/page-text.js';

const bench = runnerOf('bench');

for (const [system, program, faults] of [
  ['etcd', 'etcd', ['crash', 'hang', 'transfer']],
  ['electorate', process.execPath, ['kill', 'transfer']],
  ['examples/redis-lock.js', 'redis-server', ['kill']],
  ['examples/service/adapter.js', process.execPath, ['kill', 'hang']],
] as const)
  needing(program)(`${system} is measured, and figures that cannot be observed are omitted`, async (t) => {
    for (const fault of faults) {
      // The second election needs the faulted member to be restored.
      const count = fault === 'transfer' ? 1 : 2;
      const line = `--system ${system} --fault ${fault} --elections ${count} --election-timeout 300`;
      // etcd refuses to start if a setting is given both as a variable and as a flag.
      const { code, output, json } = await bench(t, line, { ETCD_NAME: 'other' });
      t.is(code, 0, output);
      t.regex(output, /Election latency: .* client write outage /u);
      t.notRegex(output, /split vote|thread|(?<!process )niceness|undefined|null|NaN/u);
      const result = await readResult(json);
      t.regex(pageTextOf(result), /Measured externally.* CPU time per election is \d/u);
      t.like(result.cells[0]?.summary, {
        electedMs: { count },
        outageMs: { count },
        phases: null,
        rounds: null,
        splitVotes: Number.NaN,
        ideal: null,
      });
      for (const cell of result.cells)
        for (const election of cell.elections) {
          t.not(election.winner, election.leader);
          t.regex(explain(election, cell).sentence, /^n\d was elected .* from outside the processes\.$/u);
        }
      t.deepEqual(
        compareCases([result], [result], 0).cells[0]?.figures.map(({ figure }) => figure),
        ['elected', 'elected', 'outage', 'outage', 'unelected', 'unanswered'],
      );
    }
  });

const stuck = '--system dist/test/lab/systems/sleepers.js --fault hang --election-timeout 10';

for (const [signal, expected] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGKILL', null],
] as const)
  needing('sh')(`${signal} while a member is suspended leaks nothing`, async (t) => {
    const { code, output, json } = await bench(t, stuck, { ETCD_NAME: 'leaked', NO_PROXY: 'leaked' }, signal);
    t.is(code, expected);
    t.regex(output, /PATH=/u);
    t.notRegex(output, /leaked/u);
    if (code !== null) t.is((await readResult(json)).cells[0]?.elections.length, 1);
  });

for (const [what, THEN, expected, words] of [
  ['a member that ends by itself', 'member dies', 1, /error: sleepers: n3 exited unexpectedly with SIGKILL/u],
  [
    'the end of the parent',
    'parent dies',
    1,
    /error: sleepers: the helper process that runs the members exited/u,
  ],
  ['a closed pipe', 'prints', 0, /stuck/u],
] as const)
  needing('sh')(`${what} ends the command, which keeps its results and leaks nothing`, async (t) => {
    const { code, output, json } = await bench(t, stuck, { THEN });
    t.is(code, expected);
    t.regex(output, words);
    t.is((await readResult(json)).cells[0]?.elections.length, 1);
  });

needing('sh')('a missing program and an unknown version of etcd are named', async (t) => {
  const PATH = folderFor(t);
  t.regex((await bench(t, '--system electorate,etcd', { PATH })).output, /no program `etcd` on the PATH/u);
  t.regex((await bench(t, stuck, { PATH })).output, /n1 can't be started: spawn sh ENOENT/u);
  writeFileSync(`${PATH}/etcd`, '#!/bin/sh\necho etcd Version: 2.3.8\n', { mode: 0o755 });
  t.regex((await bench(t, '--system etcd', { PATH })).output, /version '2\.3\.8' is not supported/u);
});

needing('sh')('regression: bench names the exits that no fault caused', async (t) => {
  const line = '--system dist/test/lab/systems/periodic-workers.js --fault hang --elections 4';
  const { code, output } = await bench(t, line, { THEN: 'n3 crashes' });
  t.is(code, 0, output);
  t.regex(output, /a member exited at least 1 time/u);
});
