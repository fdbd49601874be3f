/** The flags and units of other tools lead to ours. */
import test from 'ava';
import { inProcess } from './in-process.js';

for (const [line, flag] of [
  ['bench --trials 5', '--elections'],
  ['bench --nodes 3 --iterations=5', '--elections'],
  ['stress --samples 5', '--runs'],
  ['simulate --trials 5', '--seeds'],
  ['bench --timeout 300', '--election-timeout'],
  ['figure-16 --timeout 300', '--ranges'],
  ['bench --disk-delay 5', '--store-delay'],
  ['bench --fsync-latency 5', '--store-delay'],
  ['bench --network-delay 5', '--link-delay'],
  ['simulate --design vanilla', '--profile'],
  ['up --servers 3', '--nodes'],
  ['advise --size 3', '--nodes'],
  ['bench --hartbeat 5 --trials 5', '--heartbeat'],
  ['status localhost:1 --timeout 5', undefined],
] as const)
  test.serial(`regression: \`${line}\` suggests ${flag ?? 'nothing'}`, async (t) => {
    const { code, stderr } = await inProcess(line.split(' '));
    t.deepEqual([code, /Did you mean (.*)\?/su.exec(stderr)?.[1]], [2, flag]);
  });

for (const [command, contention, amounts] of [
  ['stress', 'quota:1', ['1']],
  ['stress', 'quota:1@all,burners:1+quota:1,quota:1.5/200', ['1', '1.5']],
  ['bench', 'quota:2,quota:4', ['2', '4']],
  ['advise', 'quota:1+burners:1', ['1']],
  ['stress', 'quota:1%,quota:10,quota:1000m,quota:1.5%', []],
] as const)
  test.serial(
    `regression: ${command} explains ${amounts.length} of the quotas in ${contention}`,
    async (t) => {
      // The invalid size ends the command before it starts a load.
      const { stderr } = await inProcess([command, '--contention', contention, '--nodes', '0']);
      t.deepEqual([...(stderr.match(/(?<=means )\S+(?= % of a CPU)/gu) ?? [])], [...amounts]);
    },
  );
