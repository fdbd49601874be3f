import test from 'ava';
import { validateAdvice } from '../../../src/lab/analysis/validate-advice.js';
import { adviseTimeouts } from '../../../src/lab/experiments/advise.js';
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
