/** A rule that is given as an option or as a flag is refused with the place where it belongs. */
import test from 'ava';
import { Cluster, Replica } from '../../../src/index.js';
import { ablate, runExperiment, stress } from '../../../src/lab.js';
import { standardRules } from '../../../src/raft/options.js';
import { inProcess } from '../../cli/in-process.js';

const replica = { id: 'a', group: 'g', members: { a: '127.0.0.1:1' }, dataDir: 'unused' };
const calls: readonly (readonly [where: string, place: string, call: (rule: object) => Promise<unknown>])[] =
  [
    ['a cluster', 'rules', (rule) => Cluster.start(rule)],
    ['a replica', 'rules', (rule) => Replica.start({ ...replica, ...rule })],
    ['a case', 'cluster.rules', (rule) => runExperiment('bench', [rule])],
    ['the cluster of a case', 'rules', (cluster) => runExperiment('bench', [{ cluster }])],
    ['an ablation', 'cluster.rules', (rule) => ablate(rule)],
    ['a stress test', 'cluster.rules', (rule) => stress(rule)],
    ['the cluster of a stress test', 'rules', (cluster) => stress({ cluster })],
  ];

for (const [where, place, call] of calls)
  test(`regression: a rule among the options of ${where} gets a hint of \`${place}\``, async (t) => {
    for (const rule of Object.keys(standardRules))
      await t.throwsAsync(call({ [rule]: false }), {
        code: 'invalidOption',
        message: new RegExp(
          `^Expected \`${rule}\` to be inside \`${place}\`, as in .*rules: . ${rule}:`,
          'u',
        ),
      });
  });

test('regression: a misplaced rule gets its hint in any letter case', async (t) => {
  await t.throwsAsync(Cluster.start({ prevote: false } as object), { message: /rules: . preVote:/u });
});

for (const [line, message] of [
  ['bench --pre-vote off', /unknown option.*--rule preVote=on/su],
  ['stress --nodes 3 --preVote=off', /--rule preVote=on/u],
  ['bench --exit-notice on --no-lease', /--rule lease=on/u],
  ['up --rules.quorumCheck off', /quorumCheck is one of the `rules`/u],
  ['bench --zzz lease', /^error: unknown option '--zzz'\n$/u],
  ['bench --rule prevot=on', /\(did you mean preVote\?\)/u],
  ['stress --rule quorum-chek=off', /\(did you mean quorumCheck\?\)/u],
  ['bench --rule zzz=off', /\w, got 'zzz=off'/u],
] as const)
  test.serial(`regression: \`${line}\` names the rule that it may mean, if there is one`, async (t) => {
    const { code, stderr } = await inProcess(line.split(' '));
    t.regex(stderr, message);
    t.is(code, 2);
  });
