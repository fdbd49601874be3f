import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { createRandom } from '../../../src/raft/random.js';
import { drawInt } from '../../../src/checks/histories/faults.js';
import { checkLinearizability, type Operation } from '../../../src/checks/oracles/linearizability.js';
import { temporaryFolder } from '../../cluster/support.js';
import { Checkers, outcomeOf } from './checkers.js';
import { Clients } from './clients.js';
import type { Reply } from './group.js';
import { lockOperations, pick } from './history.js';
import { recordFigure8, recordSimulated } from './simulated.js';
import { Tally } from './tally.js';
import { testRequiring } from '../../support/requirements.js';

const withGo = testRequiring({ program: 'go' });
const folder = await temporaryFolder();
test.after.always(() => folder[Symbol.asyncDispose]());
let built: Checkers | undefined;
const checkers = (): Checkers => (built ??= new Checkers(folder.path));

function call(
  kind: Operation['kind'],
  value: string | null,
  at: number,
  more: Partial<Operation> = {},
): Operation {
  return { client: 'a', key: 'x', kind, value, calledAt: at, returnedAt: at + 1, ...more };
}

function cas(expected: string | null, value: string, at: number, done: boolean | 'open'): Operation {
  return call('cas', value, at, { expected, ...(done === 'open' ? { returnedAt: null } : { done }) });
}

function lock(...looks: (readonly [id: string, term: number])[]): Operation[] {
  return lockOperations(
    looks.map(([id, term], at) => ({ id, term, calledAt: 2 * at, returnedAt: 2 * at + 1 })),
  );
}

const staleRead = [call('write', '1', 0), call('write', '2', 2), call('read', '1', 4)];

for (const [title, verdict, operations] of [
  ['a stale read', 'Illegal', staleRead],
  ['one of two compare-and-sets wins', 'Ok', [cas(null, '1', 0, false), cas(null, '2', 0, true)]],
  ['both of two compare-and-sets win', 'Illegal', [cas(null, '1', 0, true), cas(null, '2', 0, true)]],
  ['a compare-and-set fails without a reason', 'Illegal', [cas(null, '1', 0, false)]],
  ['a failed compare-and-set writes', 'Illegal', [cas('0', '1', 0, false), call('read', '1', 2)]],
  [
    'an open call takes effect late',
    'Ok',
    [cas(null, '1', 0, 'open'), call('read', null, 2), call('read', '1', 4)],
  ],
  ['an open call never takes effect', 'Ok', [cas(null, '1', 0, 'open'), call('read', null, 2)]],
  ['an open compare-and-set does not compare', 'Illegal', [cas('0', '1', 0, 'open'), call('read', '1', 2)]],
  ['replicas lead in turn', 'Ok', lock(['a', 1], ['a', 1], ['b', 3], ['a', 4])],
  ['two replicas lead at once', 'Illegal', lock(['a', 1], ['b', 2], ['a', 1])],
  ['two replicas lead one term', 'Illegal', lock(['a', 1], ['b', 1])],
  ['a token falls', 'Illegal', lock(['a', 2], ['b', 1])],
] as const) {
  withGo(`${title}: ${verdict} for both checkers`, (t) => {
    t.deepEqual(checkers().judge(operations), { porcupine: verdict, own: verdict });
  });
}

withGo('the checkers agree on small random histories, with equal times and open calls', (t) => {
  const random = createRandom(1);
  const draw = (): Operation => {
    const at = drawInt(random, 6);
    return call(pick(random, ['read', 'write', 'cas'] as const), pick(random, ['1', '2']), at, {
      expected: pick(random, [null, '1', '2']),
      done: pick(random, [true, false]),
      returnedAt: pick(random, [null, at, at + 1, at + 3]),
    });
  };
  const seen = Array.from({ length: 100 }, () => checkers().judge(Array.from({ length: 5 }, draw)));
  t.deepEqual(
    new Set(seen.map(({ porcupine, own }) => `${porcupine} ${own}`)),
    new Set(['Ok Ok', 'Illegal Illegal']),
  );
});

withGo('checkers that run out of time say Unknown', (t) => {
  const concurrent = Array.from({ length: 40 }, (_, at) => call('write', `${at}`, 0));
  t.deepEqual(checkers().judge([...concurrent, call('read', 'never', 2)], 50), {
    porcupine: 'Unknown',
    own: 'Unknown',
  });
});

withGo('the picture shows the illegal key alone', (t) => {
  const file = join(folder.path, 'picture.html');
  checkers().draw([call('write', '1', 0, { key: 'y' }), ...staleRead], file);
  t.true(readFileSync(file, 'utf8').includes('a: read x 1'));
  t.false(readFileSync(file, 'utf8').includes('a: write y 1'));
});

test('a history passes only with two Ok verdicts, enough completed calls and no problems', (t) => {
  const history = recordFigure8(1);
  const ok = { porcupine: 'Ok', own: 'Ok' } as const;
  t.is(outcomeOf(history, ok), 'passed');
  t.is(outcomeOf({ ...history, givenUp: 'Waited 120 s' }, ok), 'undecided');
  for (const checker of ['porcupine', 'own']) {
    t.is(outcomeOf(history, { ...ok, [checker]: 'Unknown' }), 'undecided');
    t.is(outcomeOf(history, { ...ok, [checker]: 'Illegal' }), 'failed');
  }
  t.is(outcomeOf({ ...history, problems: ['n1 exited'] }, ok), 'failed');
  const operations = history.operations.filter(
    ({ kind, returnedAt }) => kind === 'read' || returnedAt === null,
  );
  t.is(outcomeOf({ ...history, operations }, ok), 'too few replies');
});

test('the final reads run concurrently, so that many keys on a slow machine do not look stuck', async (t) => {
  let calls = 0;
  const reply = async (): Promise<Reply> => {
    calls += 1;
    return { type: 'read', value: null };
  };
  const clients = new Clients({ ids: () => ['a', 'b'], call: reply }, createRandom(1), []);
  const before = calls;
  const reading = clients.readAll();
  t.is(calls - before, 6, 'three keys at two nodes');
  await reading;
  await clients.end();
});

test('a source is green only when a history has passed and none has failed', (t) => {
  const tally = new Tally();
  const colors = (['undecided', 'too few replies', 'passed', 'failed'] as const).map((outcome) => {
    tally.add({ operations: [], faults: [], problems: [] }, outcome);
    return tally.isGreen;
  });
  t.deepEqual(colors, [false, false, true, false]);
});

test('simulated clients win and lose compare-and-sets, and a seed repeats their history', (t) => {
  const { operations, problems } = recordSimulated(1);
  t.deepEqual(problems, []);
  t.true(operations.some(({ done }) => done === true) && operations.some(({ done }) => done === false));
  t.true(checkLinearizability(operations).linearizable);
  t.deepEqual(recordSimulated(1).operations, operations);
});

for (const [title, CI, flags, status, said] of [
  ['without Go the check says so', '', [], 0, /Nothing was judged.*needs Go/u],
  ['without Go the check fails in CI', 'true', [], 1, /Nothing was judged.*needs Go/u],
  ['a bad time is refused', '', ['--for', 'ever'], 1, /--for.*'ever'.*whole number/u],
] as const) {
  test(title, (t) => {
    const main = fileURLToPath(new URL('main.js', import.meta.url));
    const run = spawnSync(process.execPath, [main, ...flags], {
      env: { PATH: folder.path, CI },
      encoding: 'utf8',
    });
    t.is(run.status, status);
    t.regex(run.stderr, said);
  });
}
