/** The examples run unchanged, and acknowledged writes survive the leader crash in each of them. */
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { ReplicaProcess } from '../../bench/support/replica-process.js';
import { Cluster, ElectorateError, type StateMachine } from '../../src/index.js';
import { runExample, runProgram, writeProgram } from './program.js';
import { codeBlock, runScript } from './readme.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));

type Lock = StateMachine<{ lock: true } | { unlock: number }, { isGranted: boolean; token: number }>;
type Queue = Required<
  StateMachine<
    { add: string } | { take: { overdue: number[] } } | { done: number },
    { id: number; name: string; ticket: number } | undefined,
    null,
    { left: number }
  >
>;
const lockFile = pathToFileURL(`${root}examples/lock.js`);
const queueFile = pathToFileURL(`${root}examples/queue.js`);
const locks = (await import(lockFile.href)) as {
  lock(cluster: Cluster<Lock>, patienceMs: number): Promise<number>;
};
const queues = (await import(queueFile.href)) as {
  work(cluster: Cluster<Queue>, run: (name: string) => unknown, patienceMs: number): Promise<void>;
};

test.serial('the experiment of docs/benchmark.md prints a median for each case', async (t) => {
  t.regex(await runScript(codeBlock('experiment')), /^default [\d.]+ ms\nshort [\d.]+ ms\n$/u);
});

test.serial('the lock admits one holder at a time, and none whose lease has expired', async (t) => {
  const pattern =
    /token (\d+), [^]*leader n\d crashes\n.* (\d+)\n.*rejected: the account has seen token (\d+)\n$/u;
  const [first = 0, balance, last = 0] = await runExample('lock.js', pattern);
  t.is(balance, 20);
  t.true(last >= first + 20);
});

test.serial('the queue loses no job, though a worker dies', async (t) => {
  const pattern =
    /leader n\d crashes\n.* dies\n(?:Ben|Cleo) took over her job\n(\d+) jobs done, (\d+) left\n$/u;
  t.deepEqual(await runExample('queue.js', pattern), [200, 0]);
});

test.serial(
  'when the leading replica is killed, the scheduler continues on another with a higher token',
  async (t) => {
    const pattern =
      /leads with fencing token (\d+)\n(?:(?!.* leads ).*\n)+.* Killing [^]*leads with fencing token (\d+)\n.* job (\d+)\n[^]* Failover succeeded/u;
    const [first = 0, second = 0, next = 0] = await runExample('three-replicas.js', pattern);
    t.true(second > first);
    t.true(next > 5);
  },
);

test.serial('a value written to one replica of the store is read from another', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-test-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const children = await Promise.all(
    ['a', 'b', 'c'].map(async (id, at) => {
      const child = new ReplicaProcess([process.execPath, 'examples/key-value.js', id, folder], {
        cwd: root,
      });
      t.teardown(() => child.kill());
      await child.prints(`${id} is listening on http://127.0.0.1:${8000 + at}`);
      return child;
    }),
  );
  t.is((await fetch('http://127.0.0.1:8000/color', { method: 'PUT', body: 'red' })).status, 200);
  t.is(await (await fetch('http://127.0.0.1:8002/color')).text(), 'red\n');
  t.is((await fetch('http://127.0.0.1:8001/size')).status, 404);
  for (const child of children) child.signal('SIGTERM');
  await Promise.all(children.map((child) => child.ends()));
});

test.serial('the lock, the queue and the counter run in the simulation, also without `.js`', async (t) => {
  for (const [file, last] of [
    ['lock', /balance is 20\n.*rejected/u],
    ['queue', /200 jobs done, 0 left/u],
    ['counter', /value: 500/u],
  ] as const)
    t.regex((await runProgram(root, [process.execPath, `examples/${file}`, 'simulation'])).stdout, last);
});

test.serial(
  'the audited test has at most 20 lines with its class, and fails for a forgotten field',
  async (t) => {
    const [script = '', machine = ''] = ['tickets.test.js', 'tickets.js'].map((file) =>
      readFileSync(`${root}examples/simulation/${file}`, 'utf8'),
    );
    t.true((script + machine).trimEnd().split('\n').length <= 20);
    for (const [forgotten, output] of [
      ['', /pass 1/u],
      ['next: this.state.next, ', /fail 1[^]*this\.state\.next/u],
    ] as const) {
      const folder = writeProgram(t, {
        'package.json': '{ "type": "module" }',
        'tickets.test.js': script,
        'tickets.js': machine.replace(forgotten, ''),
      });
      t.regex((await runProgram(folder, [process.execPath, '--test', 'tickets.test.js'])).stdout, output);
    }
  },
);

/** Copies the example of the simulation into a project, with five seeds and a changed state machine. */
function simulationExample(t: ExecutionContext, change: (text: string) => string): string {
  const script = readFileSync(`${root}examples/simulation/random-faults.js`, 'utf8');
  const machine = readFileSync(`${root}examples/simulation/tickets.js`, 'utf8');
  t.true((script + machine).trimEnd().split('\n').length <= 50);
  return writeProgram(t, {
    'package.json': '{ "type": "module" }',
    'random-faults.js': script.replace('length: 50', 'length: 5'),
    'tickets.js': change(machine),
  });
}

test.serial('a correct state machine passes under random faults', async (t) => {
  const folder = simulationExample(t, (text) => text);
  const output = await runProgram(folder, [process.execPath, 'random-faults.js']);
  t.deepEqual(output, { stdout: 'Seeds passed: 5\n', stderr: '' });
});

test.serial(
  'a snapshot that forgets a field fails with a seed that repeats, and with its recording',
  async (t) => {
    const folder = simulationExample(t, (text) => text.replace('next: this.state.next, ', ''));
    const first = await runProgram(folder, [process.execPath, 'random-faults.js']);
    const [, seed = ''] =
      /^Seed (\d+) failed\. Its recording is in seed-\1\.html\./mu.exec(first.stderr) ?? [];
    t.regex(first.stderr, /AssertionError[^]*- +next: /u);
    t.is(first.stdout, '');
    t.regex(readFileSync(join(folder, `seed-${seed}.html`), 'utf8'), /installs the leader's snapshot/u);
    const again = await runProgram(folder, [process.execPath, 'random-faults.js', seed]);
    t.is(again.stderr.replaceAll(/node:\d+/gu, ''), first.stderr.replaceAll(/node:\d+/gu, ''));
  },
);

/**
 * Runs clients against an example's state machine while every node is replaced. Three times, the leader crashes and
 * restarts, and another node is replaced by a new one. Each client calls `turn` repeatedly. Calls with an unknown
 * outcome go to `unknown`.
 */
async function outlive<M>(
  example: string,
  turn: (cluster: Cluster<M>, client: string) => Promise<void>,
  unknown: () => void = () => undefined,
): Promise<Cluster<M>> {
  const stateMachine = pathToFileURL(`${root}examples/${example}`);
  const cluster = await Cluster.start<M>({
    nodes: 3,
    snapshotAfter: 100,
    stateMachine,
  });
  const isOver = new AbortController();
  const work = async (client: string): Promise<void> => {
    while (!isOver.signal.aborted) {
      await turn(cluster, client).catch((error: unknown) => {
        if (!(error instanceof ElectorateError) || error.code !== 'outcomeUnknown') throw error;
        unknown();
      });
    }
  };
  const working = Promise.all(['Anna', 'Ben', 'Cleo'].map(work));
  const replacing = (async () => {
    for (const [old, by] of [
      ['n1', 'n4'],
      ['n2', 'n5'],
      ['n3', 'n6'],
    ] as const) {
      const { id, term } = await cluster.waitForLeader();
      await cluster.crash(id);
      await cluster.waitForLeader({ afterTerm: term, timeoutMs: 60_000 });
      await cluster.restart(id);
      await cluster.replaceNode(old, by);
    }
  })().finally(() => isOver.abort());
  await Promise.all([replacing, working]);
  return cluster;
}

test.serial(
  'the counter survives the replacement of every node: each acknowledged increment counts once',
  async (t) => {
    let certain = 0;
    let perhaps = 0;
    const count = async (
      cluster: Cluster<Required<StateMachine<{ add: number }, number, null, number>>>,
    ): Promise<void> => {
      await cluster.propose({ add: 1 });
      certain += 1;
    };
    await using cluster = await outlive('counter.js', count, () => (perhaps += 1));
    const value = await cluster.read(null);
    t.true(
      certain > 0 && value >= certain && value <= certain + perhaps,
      `${certain} + ${perhaps}: ${value}`,
    );
  },
);

test.serial('the lock survives the replacement of every node: no token is issued twice', async (t) => {
  const tokens: number[] = [];
  await using cluster = await outlive<Lock>('lock.js', async (each) => {
    const token = await locks.lock(each, 50);
    tokens.push(token);
    await each.propose({ unlock: token });
  });
  t.true(tokens.length > 0);
  t.is(new Set(tokens).size, tokens.length);
  t.true((await locks.lock(cluster, 50)) > Math.max(...tokens));
});

test.serial(
  'the queue survives the replacement of every node: each accepted job is handed out once',
  async (t) => {
    const added: string[] = [];
    const taken: string[] = [];
    let lastJob = 0;
    await using cluster = await outlive<Queue>('queue.js', async (each) => {
      lastJob += 1;
      const name = `${lastJob}`;
      await each.propose({ add: name });
      added.push(name);
      const { result: job } = await each.propose({ take: { overdue: [] } });
      if (job === undefined) return;
      await each.propose({ done: job.id });
      taken.push(job.name);
    });
    await queues.work(cluster, (name) => taken.push(name), 0);
    t.true(added.length > 0);
    t.is(new Set(taken).size, taken.length);
    t.deepEqual(
      added.filter((name) => !taken.includes(name)),
      [],
    );
  },
);

/** Shifts the wall clock by one more step on each read, until the test ends. */
function upsetCalendar(t: ExecutionContext, stepMs: number): void {
  const { now } = Date;
  let shownMs = now();
  Date.now = () => (shownMs += stepMs);
  t.teardown(() => void (Date.now = now));
}

for (const [clocks, stepMs] of [
  ['ahead', 3_600_000],
  ['behind', -3_600_000],
] as const) {
  test.serial(
    `a dead holder loses the lock, and not early, to a client whose clock is ${clocks}`,
    async (t) => {
      await using cluster = await Cluster.start<Lock>({ nodes: 1, stateMachine: lockFile });
      const dead = await locks.lock(cluster, 300);
      upsetCalendar(t, stepMs);
      const beganMs = performance.now();
      const token = await locks.lock(cluster, 300);
      t.true(performance.now() - beganMs >= 300);
      t.true(token > dead);
      await cluster.propose({ unlock: dead });
      t.deepEqual((await cluster.propose({ lock: true })).result, { isGranted: false, token });
    },
  );

  test.serial(
    `a dead worker loses its job, and not early, to a worker whose clock is ${clocks}`,
    async (t) => {
      await using cluster = await Cluster.start<Queue>({ nodes: 1, stateMachine: queueFile });
      await cluster.propose({ add: 'job' });
      await t.throwsAsync(
        queues.work(cluster, () => Promise.reject(new Error('dies')), 300),
        { message: 'dies' },
      );
      upsetCalendar(t, stepMs);
      const beganMs = performance.now();
      const done: unknown[] = [];
      await queues.work(
        cluster,
        (name) => done.push({ name, isEarly: performance.now() - beganMs < 300 }),
        300,
      );
      t.deepEqual(done, [{ name: 'job', isEarly: false }]);
    },
  );
}

test.serial(
  'one worker takes an overdue job over, and a late `done` ends no later job of that name',
  async (t) => {
    await using cluster = await Cluster.start<Queue>({ nodes: 1, stateMachine: queueFile });
    await cluster.propose({ add: 'job' });
    const { id = 0, ticket = 0 } = (await cluster.propose({ take: { overdue: [] } })).result ?? {};
    t.is((await cluster.propose({ take: { overdue: [ticket] } })).result?.id, id);
    t.is((await cluster.propose({ take: { overdue: [ticket] } })).result, undefined);
    for (const command of [{ done: id }, { add: 'job' }, { done: id }]) await cluster.propose(command);
    t.like(await cluster.read(null), { left: 1 });
  },
);
