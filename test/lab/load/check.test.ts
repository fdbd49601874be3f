/** Tests the syntax of a contention, and its canonical text. */
import test from 'ava';
import { checkNodes, checkLoads } from '../../../src/lab/load/check.js';
import { canonicalText } from '../../../src/lab/load/load.js';
import { kinds } from '../../../src/lab/load/kinds.js';
import { stressCells } from '../../../src/lab/experiments/stress.js';
import { asNodeId } from '../../../src/raft/brands.js';

function shortest(text: string): string {
  return checkLoads(text, 2)
    .map((load) => canonicalText(load))
    .join('+');
}

test('each load has a canonical text, which is the same on every machine', (t) => {
  for (const [text, words] of [
    ['none', ''],
    ['burners:2.0x@nice0', 'burners:2x'],
    ['burners:1@nice-5', 'burners:1@nice-5'],
    ['processes:2x@nice19', 'processes:2x@nice19'],
    ['hog:0.5/~2@n2:n3', 'hog:0.5/~2@n2:n3'],
    ['quota:50/100', 'quota:50'],
    ['Quota:50%', 'quota:50'],
    ['quota:50/20@pod', 'quota:50/20@pod'],
    ['freeze:400/~2000', 'freeze:400/~2000'],
    ['starve:2x@leader+spawns:4x', 'starve:2x@leader+spawns:4x'],
    ['realtime:5/100+flushes:2', 'realtime:5/100+flushes:2'],
    ['stop:400/~2000', 'stop:400/~2000'],
    ['memory:50@follower', 'memory:50@follower'],
    ['quota:10%/100@all+burners:1x@leader', 'quota:10@all+burners:1x@leader'],
    ['stop:1/2@n1:n2+burners:1@nicer', 'stop:1/2@n1:n2+burners:1@nicer'],
    ['disk:20@all', 'disk:20'],
    ['quota:50+burners:2 + burners:1@nice5', 'quota:50+burners:2+burners:1@nice5'],
    ['disk:5+disk:100/500', 'disk:5+disk:100/500'],
    ['hog:10/100@leader+hog:40/100@follower', 'hog:10/100@leader+hog:40/100@follower'],
  ] as const) {
    t.is(shortest(text), words);
    if (words !== '') t.is(shortest(words), words);
  }
  for (const { forms } of Object.values(kinds)) for (const form of forms) t.notThrows(() => shortest(form));
});

test('an invalid contention is rejected with the rule that it breaks', (t) => {
  const refusals: readonly (readonly [rule: RegExp, ...texts: string[]])[] = [
    [/`none` or like/, '', 'burner:4', 'toString:4', 'none+burners:1', 'burners:2+'],
    [
      /count from 1 to 1024/,
      'burners',
      'burners:0',
      'burners:-1',
      'burners:1.5',
      'burners:0x',
      'burners:513x',
      'burners:1e1',
    ],
    [/add @current-leader .* or @all/, 'stop:gc.log', 'hog:pauses.csv', 'disk:./a@b/c.csv'],
    [/@nice-20 \(highest\)/, 'burners:1@nice20', 'processes:1@nice-21', 'processes:1@leader'],
    [/name a target|@leader/, 'hog:100/500', 'hog:1/2@', 'hog:1/2@n1:n1', 'hog:1/2@../n1'],
    [
      /a duration and a longer period/,
      'hog:100@leader',
      'hog:500/500@leader',
      'hog:0/500@leader',
      'hog:1/2/3@leader',
      'hog:1/~~2@leader',
    ],
    [
      /a duration and a longer period/,
      'stop:2000/400',
      'stop:1/86400001',
      'stop:1s/1000',
      'stop:1/2x',
      'disk:20/20',
    ],
    [/from 1 to 200 percent/, 'quota:0.5', 'quota:201'],
    [/1 to 1000 ms/, 'quota:50/0.5', 'quota:50/2000', 'quota:50/100/3'],
    [/at least 1 ms of each period/, 'quota:5/10'],
    [/whole process/, 'freeze:1/2@all', 'main:1/2@leader', 'flood:1x@n1'],
    [/above 0 and up to/, 'memory:0', 'disk:0'],
    [/multiple of the mailbox capacity/, 'flood:1', 'flood:0x', 'flood:11x'],
    [
      /at most once per target/,
      'hog:1/2@leader+hog:2/4@n1',
      'hog:1/2@n1:n2+hog:2/4@n2',
      'quota:50+quota:20',
      'stop:1/2+stop:2/4',
    ],
    [/at most once per target/, 'memory:1+memory:2@leader', 'disk:20+disk:5@n1', 'burners:2+burners:3'],
  ];
  for (const [rule, ...texts] of refusals) {
    for (const text of texts) {
      const error = t.throws(() => checkLoads(text, 2), { code: 'invalidOption' }, text);
      t.regex(error?.message ?? '', rule);
      t.regex(error?.message ?? '', /^Expected `contention` to /);
    }
  }
});

function check(text: string, ...ids: string[]): void {
  checkNodes(text, ids.map(asNodeId));
}

test('nodes are checked against the cluster', (t) => {
  t.notThrows(() => check('hog:1/2@n3:n1+memory:1@follower+disk:1+burners:1', 'n1', 'n2', 'n3'));
  t.throws(() => check('disk:1+hog:1/2@n2:n4', 'n1', 'n2'), { message: /not `n4`/ });
  t.throws(() => check('memory:1@follower', 'n1'), { message: /@follower in a single-node cluster/ });
});

test('the pool contention takes a count and no target', (t) => {
  t.is(shortest('pool:16x'), 'pool:16x');
  t.throws(() => checkLoads('pool:0', 2), { message: /count from 1 to 1024/u });
  t.throws(() => checkLoads('pool:32@leader', 2), { message: /no @target/u });
});

test('a quota accepts the millicores of Kubernetes', (t) => {
  t.is(shortest('quota:100m@all'), 'quota:10@all');
  t.is(shortest('quota:1255m/50'), 'quota:125.5/50');
  for (const text of ['quota:9m', 'quota:2001m', 'quota:m', 'quota:10%m'])
    t.throws(() => checkLoads(text, 2), { message: /from 10m to 2000m/u });
});

test('the default scenarios of stress are valid on any number of CPUs', (t) => {
  for (const cores of [1, 257, 1024])
    for (const { contention } of stressCells({})) t.notThrows(() => checkLoads(contention ?? '', cores));
});
