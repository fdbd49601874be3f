import test from 'ava';
import { validateAdvice } from '../../../src/lab/analysis/validate-advice.js';
import { adviseTimeouts } from '../../../src/lab/experiments/advise.js';
import { costsOf, toleratedStallsOf } from '../../../src/lab/experiments/advise-basis.js';
import { resolveAdviseOptions, type AdviseOptions } from '../../../src/lab/experiments/advise-options.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { cellOf, electionOf, needlessOf, runOf } from '../../report/fixture.js';

test('advise refuses a contention that is invalid or could not influence the advice', async (t) => {
  for (const [options, message] of [
    [{ contention: 'burners:2', loopLagMs: 50 }, /loopLagMs/u],
    [{ contention: 'burners:2', hosts: ['127.0.0.1:1'] }, /hosts/u],
    [{ contention: 'hog:10/20@follower' }, /@follower/u],
    [{ contention: 'disk:20', flushMs: 1 }, /flushMs/u],
    [{ contention: 'flushes:2', store: 'memory' }, /memory/u],
    [{ contention: 'burners:1,burners:2' }, /one case/u],
    [{ contention: 'hog:10/20@n9' }, /n9/u],
  ] as const) {
    const error = await t.throwsAsync(adviseTimeouts(options), { code: 'invalidOption', message });
    t.regex(error.message, /contention/u);
  }
});

test('advice does not hold if its timeouts cause more false elections than were accepted', (t) => {
  const tried = cellOf({}, [electionOf(100)]);
  const of = cellOf({ contention: 'burners:2' }, [needlessOf('runQueue')], [runOf()]);
  const [strict, lenient] = [1, 600].map((perHour) =>
    validateAdvice(
      { meanMs: 100, p99Ms: 100, splitVotes: 0 },
      tried,
      { message: [], write: [] },
      { of, perHour },
    ),
  );
  t.deepEqual([strict?.holds, lenient?.holds], [false, true]);
  t.regex(strict?.reasons.join() ?? '', /1 false election in 20 s/u);
});

test('advise takes the designs that are profiles, and says where the settings of a library are', (t) => {
  for (const design of ['standard', 'vanilla'] as const)
    for (const options of [{ design }, { profile: design }, { design, profile: design }])
      t.like(resolveAdviseOptions(options), { profile: design, wishes: { profile: design } });
  for (const [options, message] of [
    [{ design: 'vanilla', profile: 'standard' }, /`profile` to be left out/u],
    [{ design: 'etcd' }, /`design`.* etcd under "Settings for other/u],
    [{ design: 'sofajraft' }, /Settings for other/u],
    [{ profile: 'hashicorp' }, /`profile`.*Settings for other/u],
    [{ design: 'lease-only' }, /no library/u],
    [{ design: 'paxos' }, /`design`.*paxos/u],
  ] as const)
    t.throws(() => resolveAdviseOptions(options as AdviseOptions), { code: 'invalidOption', message });
});

for (const [contention, longestWriteMs, toleratedMs, falseElectionsPerHour = 1] of [
  ['disk:2000/3000@current-leader', 2010, 2010],
  ['disk:2000/3000', 5, 2000],
  ['disk:2000/3000@n1+burners:1', 5, 2000],
  ['disk:300@current-leader', 310, 310],
  ['flushes:2', 700, 700],
  ['hog:850/60000@current-leader', 5, 850],
  ['hog:850/60000@current-leader', 5, 0, 100],
  ['stop:400/60000', 5, 400],
  ['hog:850/2000@follower+main:3000/5000+quota:50/100', 900, 0],
  ['none', 0, 0],
] as const)
  test(`regression: advice under ${contention} tolerates ${toleratedMs} ms, although no thread stalled`, (t) => {
    const settings = resolveAdviseOptions({ contention, falseElectionsPerHour });
    const isOfDisk = /^(?:disk|flushes)/u.test(contention);
    t.deepEqual(toleratedStallsOf([cellOf({ contention }, [], [runOf({ longestWriteMs })])], settings), {
      toleratedStallMs: isOfDisk ? 0 : toleratedMs,
      toleratedWriteMs: isOfDisk ? toleratedMs : 0,
    });
  });

/** Returns a step in which one write took 1900 ms. */
function withSlowWrite(threadStallMs: number): CellResult {
  const run = runOf({ longestWriteMs: 1900, longestStall: { thread: 'n1', ms: threadStallMs } });
  const elections = [electionOf(2000), needlessOf('runQueue')];
  const step = cellOf({ contention: 'disk:2000/3000', fault: 'crash' }, elections, [run]);
  return { ...step, costs: { ...step.costs, candidateWrite: [1, 2], voterWrite: [3, 1900] } };
}

test('regression: one stalled write does not become the usual behavior of every simulated disk', (t) => {
  t.deepEqual(costsOf(resolveAdviseOptions({}), [withSlowWrite(5)]).write, [1, 2, 3]);
});

test('regression: refuted advice names the disk, unless a paused thread explains the slow write', (t) => {
  const [disk = '', thread = ''] = [5, 1900].map(withSlowWrite).map((of) => {
    const predicted = { meanMs: 100, p99Ms: 100, splitVotes: 0 };
    return validateAdvice(predicted, of, { message: [], write: [2] }, { of, perHour: 1 }).reasons.join(' ');
  });
  t.regex(disk, /A disk stalled for 1900 ms.*The disk delayed elections/u);
  t.notRegex(thread, /disk/u);
});
