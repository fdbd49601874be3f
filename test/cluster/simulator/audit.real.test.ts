/** The option `audit` names planted bugs, and passes correct classes. It waits in real time for late work. */
import test from 'ava';
import { Cluster, type ClusterOptions, type ElectorateError, type StateMachine } from '../../../src/index.js';
import { simulated, Watch } from '../support.js';

type AnyCluster = Cluster<Required<StateMachine<unknown, unknown, unknown, unknown>>>;
/** Pairs of a text in the bank and its replacement. */
type Edits = Readonly<Record<string, string>>;

const bank = `
import { randomUUID } from 'node:crypto';
import { setInterval as every, setTimeout as sleep } from 'node:timers/promises';
import { setTimeout as later } from 'node:timers';
import v8 from 'node:v8';
import zlib from 'node:zlib';
let counter = 0;
const shared = new Map();
export default class {
  #accounts = new Map(); #nextId = 1; #fees = 0;
  apply(command) { return this[command.op](command); }
  open({ name }) { this.#accounts.set(name, { id: this.#nextId++, balance: 0 }); }
  pay({ name, untilMs }) {
    const account = this.#accounts.get(name);
    if (!account) throw Object.assign(new Error('no account'), { code: 'UNKNOWN' });
    account.balance += 10;
    this.#fees += 1;
    return { paid: true };
  }
  reward() { return { name: [...this.#accounts.keys()].sort()[0] }; }
  query() { return { fees: this.#fees }; }
  snapshot() { return (this.save()); }
  save() { return { accounts: [...this.#accounts], nextId: this.#nextId, fees: this.#fees, }; }
  restore(saved) { this.load(saved); }
  load({ accounts, nextId = 1, fees = 0 }) { this.#accounts = new Map(accounts); this.#nextId = nextId; this.#fees = fees; }
}`;
const commands = [
  { op: 'open', name: 'ben' },
  { op: 'open', name: 'anna' },
  { op: 'pay', name: 'nobody' },
  { op: 'pay', name: 'anna', untilMs: Date.now() + 3_600_000 },
  { op: 'reward' },
];

function start(edits: Edits, options: ClusterOptions = {}): Promise<AnyCluster> {
  const source = Object.entries(edits).reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`The bank has no ${from}`);
    return text.replace(from, to);
  }, bank);
  const stateMachine = `data:text/javascript,${encodeURIComponent(source)}`;
  return Cluster.start({ ...simulated, audit: true, stateMachine, ...options });
}

async function use(cluster: AnyCluster, all: readonly unknown[] = commands): Promise<void> {
  for (const command of all) {
    await cluster.propose(command).catch((error: ElectorateError) => {
      if (error.code !== 'commandFailed') throw error;
    });
    await cluster.read(null);
  }
}

const credit = 'account.balance += 10;';
const balance = 'state.accounts[1][1].balance';
const id = 'state.accounts[0][1].id';
const creditIf = (condition: string): Edits => ({ [credit]: `if (${condition}) ${credit}` });
const idFrom = (value: string): Edits => ({ 'this.#nextId++': value });
const inQuery = (code: string): Edits => ({ 'query() {': `query() { ${code};` });
const encoded = (write: string, read: string): Edits => ({
  '(this.save())': write,
  'load(saved)': `load(${read})`,
});
const reordered = { 'new Map(accounts)': 'new Map(accounts.sort())' };
const usesOrder = { '.sort()[0]': '[0]' };
const asynchronous = {
  'apply(command) {': 'async apply(command) { await sleep(1);',
  'snapshot() {': 'async snapshot() { await null;',
  'restore(saved) {': 'async restore(saved) { await sleep(1);',
};
const asBytes = encoded('v8.serialize(this.save())', 'v8.deserialize(saved)');

const bugs: readonly (readonly [title: string, Edits, kind: string, command: number, path: string])[] = [
  [
    'a forgotten field that commands use',
    { 'nextId: this.#nextId,': '' },
    'snapshot',
    1,
    'state.accounts[1][1].id',
  ],
  ['a forgotten field that only queries show', { 'fees: this.#fees,': '' }, 'snapshot', 3, 'result.fees'],
  ['a field that `restore` ignores', { 'this.#fees = fees;': '' }, 'snapshot', 3, 'state.fees'],
  ['a loss in a snapshot of bytes', { ...asBytes, 'this.#fees = fees;': '' }, 'snapshot', 3, 'state.fees'],
  ['the order of a Map after `restore`', { ...usesOrder, ...reordered }, 'snapshot', 4, 'result.name'],
  ['a snapshot that is not JSON', idFrom('1n'), 'snapshot', 0, 'state'],
  [
    'a missing await in `restore`',
    { 'this.load(saved)': 'sleep(1).then(() => this.load(saved))' },
    'snapshot',
    0,
    'state.accounts[0]',
  ],
  ['Date.now() as a value', idFrom('Date.now()'), 'nondeterministic', 0, id],
  ['the date of today', idFrom('new Date().toDateString()'), 'nondeterministic', 0, id],
  ['Date.now() before a deadline', creditIf('Date.now() < untilMs'), 'nondeterministic', 3, balance],
  ['Date.now() after a deadline', creditIf('Date.now() > 1e12'), 'nondeterministic', 3, balance],
  [
    'Date.now() after an await',
    { ...asynchronous, ...creditIf('Date.now() < untilMs') },
    'nondeterministic',
    3,
    balance,
  ],
  ['Date.now() in the constructor', { '#nextId = 1': '#nextId = Date.now()' }, 'nondeterministic', 0, id],
  [
    'a clock that the constructor keeps',
    { '#fees = 0;': '#fees = 0; now = Date.now;', ...creditIf('this.now() < untilMs') },
    'nondeterministic',
    3,
    balance,
  ],
  [
    'a Math.random that the constructor keeps',
    { '#fees = 0;': '#fees = 0; draw = Math.random;', ...creditIf('this.draw() > 0.001') },
    'nondeterministic',
    3,
    balance,
  ],
  ['Math.random() as a value', idFrom('Math.random()'), 'nondeterministic', 0, id],
  ['Math.random() as a rare condition', creditIf('Math.random() > 0.001'), 'nondeterministic', 3, balance],
  ['randomUUID()', idFrom('randomUUID()'), 'nondeterministic', 0, id],
  ['a module-level counter', idFrom('`a-${++counter}`'), 'sharedState', 0, id],
  ['a module-level counter in a key', idFrom('{ [`a${++counter}`]: 1 }'), 'sharedState', 0, `${id}.a1`],
  ['a module-level counter as a condition', creditIf('++counter % 4'), 'sharedState', 3, balance],
  [
    'a module-level set of seen names',
    creditIf('!shared.has(name) && shared.set(name)'),
    'sharedState',
    3,
    balance,
  ],
  [
    'a shared default that a command appends to',
    { ...idFrom('(shared.list ??= [])'), [credit]: 'account.id.push(1);' },
    'sharedState',
    3,
    `${id}[0]`,
  ],
  [
    'a shared default that a command overwrites',
    { ...idFrom('(shared.limits ??= {})'), [credit]: 'account.id.daily = 1;' },
    'sharedState',
    3,
    `${id}.daily`,
  ],
  [
    'a shared initial state',
    { '= new Map(); #next': '= shared; #next' },
    'sharedState',
    0,
    'state.accounts[0]',
  ],
  [
    'a missing await of a timer',
    { [credit]: `sleep(5).then(() => { ${credit} });` },
    'unawaited',
    3,
    balance,
  ],
  [
    'a missing await of a promise',
    { [credit]: `Promise.resolve().then(() => { ${credit} });` },
    'unawaited',
    3,
    balance,
  ],
  [
    'a missing await in an async method',
    { 'apply(': 'async apply(', [credit]: `(async () => { await null; ${credit} })();` },
    'unawaited',
    3,
    balance,
  ],
  [
    'a missing await that ends during a later command',
    {
      'apply(command) {': 'async apply(command) { await sleep(command.op === "reward" ? 60 : 0);',
      [credit]: `sleep(20).then(() => { ${credit} });`,
    },
    'unawaited',
    3,
    balance,
  ],
  ['a missing await in the state', idFrom('sleep(1)'), 'unawaited', 0, id],
  ['a missing await in a result', { 'paid: true': 'paid: sleep(1)' }, 'unawaited', 3, 'result.paid'],
  ['a query that changes the snapshot', inQuery('this.#nextId++'), 'query', 0, 'state.nextId'],
  [
    'a query that changes a hidden field',
    { ...inQuery('this.asked = true'), ...creditIf('this.asked') },
    'query',
    3,
    balance,
  ],
  [
    'a query that sorts in place',
    { ...usesOrder, ...inQuery('this.#accounts = new Map([...this.#accounts].sort())') },
    'query',
    4,
    'result.name',
  ],
];

for (const [title, edits, kind, at, path] of bugs)
  test.serial(`the audit names ${title}`, async (t) => {
    const cluster = await start(edits);
    await use(cluster).catch((error: ElectorateError) => t.is(error.code, 'auditFailed'));
    const error = await t.throwsAsync<ElectorateError>(cluster.stop(), { code: 'auditFailed' });
    t.like(error.details, { kind, command: commands[at], path, seed: simulated.seed }, error.message);
    t.true(error.message.includes(JSON.stringify(commands[at])));
  });

test.serial('the audit points to the forgotten field, not to a field that it has affected', async (t) => {
  const cluster = await start({
    '#fees = 0;': '#fees = 0; paid = 0; isOpen = false;',
    'open({ name }) {': 'open({ name }) { this.isOpen = true;',
    [credit]: 'if (this.isOpen) this.paid++;',
    ...encoded('{ ...this.save(), paid: this.paid }', '(this.paid = saved.paid, saved)'),
  });
  await t.throwsAsync(use(cluster), { message: /differ in `this.isOpen`/u });
  await t.throwsAsync(cluster.stop());
});

const inConstructor = (code: string): Edits => ({ '  open(': `constructor() { ${code}; } open(` });
const inPay = (code: string): Edits => ({ [credit]: `${credit} ${code};` });
const inRestore = (code: string): Edits => ({ 'this.#fees = fees;': `this.#fees = fees; ${code};` });
const inReward = (value: string): Edits => ({ 'reward() {': `reward() { return ${value};` });
const answering = (value: string): Edits => ({ '{ fees: this.#fees }': value });
const reset = '() => { this.#fees = 0; }';
const hour = 'sleep(3.6e6, null, { ref: false })';
const sweep = `if (Date.now() > ${Date.now() + 3_600_000}) this.#fees = 0;`;
const cached = answering('(this.cache ??= { fees: this.#fees })');
/** A second index of the accounts, which `restore` fills with copies. */
const copiedIndex = {
  '#fees = 0;': '#fees = 0; list = [];',
  'balance: 0 });': 'balance: 0 }); this.list.push(this.#accounts.get(name));',
  ...inRestore('this.list = accounts.map(([, account]) => ({ ...account }))'),
};
const total = 'this.list.reduce((sum, { balance }) => sum + balance, 0)';
const hiddenTimer = {
  ...inPay('later(() => { this.isLate = true; }, 6e4).unref()'),
  ...inReward('this.isLate'),
};

const laterBugs: readonly (readonly [kind: string, message: RegExp, Readonly<Record<string, Edits>>])[] = [
  [
    'snapshot',
    /was restored at index \d+/u,
    {
      'a copied index that a command reads': { ...copiedIndex, ...inReward(total) },
      'a copied index that a query reads': { ...copiedIndex, ...answering(total) },
      'a copied index that a command stores': { ...copiedIndex, ...inReward(`void (this.#fees = ${total})`) },
      'a copied index in a snapshot of bytes': { ...copiedIndex, ...asBytes, ...inReward(total) },
    },
  ],
  [
    'unawaited',
    /a timer changes the state/u,
    {
      'expiry by setTimeout': inPay(`setTimeout(${reset}, 6e4).unref()`),
      'expiry by node:timers': inPay('later((each) => { each.balance = 0; }, 6e4, account).unref()'),
      'expiry by timers/promises': inPay(`${hour}.then(${reset})`),
      'expiry by AbortSignal.timeout': inPay(`(this.signal = AbortSignal.timeout(6e4)).onabort = ${reset}`),
      'expiry by a listener of AbortSignal.timeout': inPay(
        `AbortSignal.timeout(6e4).addEventListener('abort', ${reset})`,
      ),
      'expiry by an interval of timers/promises': inPay(
        `every(6e4, null, { ref: false }).next().then(${reset})`,
      ),
      'a watchdog that changes the state and throws': inPay(
        'later(() => { this.#fees = 0; throw 1; }, 3.6e6).unref()',
      ),
      'a watchdog that changes the state and exits': inPay(
        'later(() => { this.#fees = 0; process.exit(1); }, 3.6e6).unref()',
      ),
      'a timeout whose handler changes the state': inPay(
        `new Promise((_, reject) => later(reject, 6e4).unref()).catch(${reset})`,
      ),
      'a chain of timers': inPay(`Promise.resolve().then(() => ${hour}).then(() => ${hour}).then(${reset})`),
      'a sweep by setInterval': inConstructor(`setInterval(() => { ${sweep} }, 6e4).unref()`),
      'a sweep in a loop': inConstructor(`(async () => { for (;;) { await ${hour}; ${sweep} } })()`),
      'a timer that `restore` sets': inRestore(`later(${reset}, 6e4).unref()`),
      'a timer that `query` sets': inQuery(`later(${reset}, 6e4).unref()`),
      'a timer that changes a hidden field': hiddenTimer,
    },
  ],
  [
    'unawaited',
    /only frees expired entries fails too, because .* Free them in `apply`/su,
    {
      'the remedy for a timer that frees expired entries': {
        ...inConstructor('this.expired = [1]; setInterval(() => { this.expired = []; }, 6e4).unref()'),
        ...encoded('{ ...this.save(), expired: this.expired }', '(this.expired = saved.expired, saved)'),
      },
    },
  ],
  [
    'query',
    /stale cache/u,
    {
      'a cache that is never cleared': cached,
      'a cache that only one command clears': {
        ...cached,
        'open({ name }) {': 'open({ name }) { this.cache = null;',
      },
      'a cache with an incomplete key': answering(
        '((this.cache ??= {})[this.#accounts.size] ??= this.#fees)',
      ),
      'a cache that only a timer clears': {
        ...cached,
        ...inQuery('later(() => { this.cache = null; }, 6e4).unref()'),
      },
    },
  ],
];

for (const [kind, message, variants] of laterBugs)
  for (const [title, edits] of Object.entries(variants))
    test.serial(`regression: the audit names ${title}`, async (t) => {
      const cluster = await start(edits);
      await t.throwsAsync(use(cluster), { code: 'auditFailed', message });
      t.like(await t.throwsAsync(cluster.stop()), { details: { kind } });
    });

test.serial(
  'regression: the audit keeps few instances of a large state, also if timers hold them',
  async (t) => {
    const timers: object[] = [];
    Reflect.set(globalThis, 'bankTimers', timers);
    await using cluster = await start(
      {
        ...inConstructor('bankTimers.push(setInterval(() => this, 6e4).unref())'),
        ...idFrom('"x".repeat(5e5)'),
      },
      { nodes: 1 },
    );
    await use(
      cluster,
      Array.from({ length: 12 }, () => commands[0]),
    );
    t.is(timers.filter((timer) => !Reflect.get(timer, '_destroyed')).length, 10);
  },
);

for (const audit of [false, true])
  test.serial(
    `regression: with \`audit: ${audit}\`, the divergence warning gives fitting advice`,
    async (t) => {
      const warning = new Promise<Error>((resolve) => process.once('warning', resolve));
      // Only the first instance differs, and that is a node's.
      const edits = {
        ...inConstructor(`this.isFirst = counter++ === 0 /* ${audit} */`),
        ...inReward('this.isFirst'),
      };
      const cluster = await start(edits, { audit });
      await use(cluster);
      const advice = audit ? /nothing\. See "Limits of the audit"/u : /The option `audit`/u;
      await t.throwsAsync(cluster.stop(), { code: 'unexpectedFailure', message: advice });
      t.regex((await warning).message, advice);
    },
  );

test.serial('regression: a dropped instance does not block a queue that its module shares', async (t) => {
  const write = 'async () => { for (let step = 0; step < 8; step++) await sleep(2); }';
  await using cluster = await start(
    answering(`Promise.resolve(counter).then(() => { counter = (${write})(); return 1; })`),
  );
  await t.notThrowsAsync(use(cluster, commands.slice(0, 2)));
});

const correct: Readonly<Record<string, Edits>> = {
  'private fields and commands that throw': {},
  'asynchronous methods': asynchronous,
  'another order after `restore`': reordered,
  'another order in bytes': { ...reordered, ...asBytes },
  'another order in compressed bytes': {
    ...reordered,
    ...encoded('zlib.gzipSync(JSON.stringify(this.save()))', 'JSON.parse(zlib.gunzipSync(saved))'),
  },
  'a snapshot that notes its time': encoded('{ ...this.save(), at: Date.now() }', 'saved'),
  'a cache and timings outside the snapshot': {
    ...inQuery('this.cache = {}'),
    ...creditIf('this.at = new Date()'),
  },
  'a query that reads the clock': { '{ fees: this.#fees }': '[Date.now(), Math.random()]' },
  'a query that reports on its process': { '{ fees: this.#fees }': 'process.hrtime()' },
  'a cache that commands and an interval clear': {
    ...cached,
    ...inPay('this.cache = null'),
    ...inConstructor('setInterval(() => { this.cache = null; }, 6e4).unref()'),
  },
  'a query that reports the ticks of a timer': {
    ...answering('this.ticks'),
    ...inConstructor('this.ticks = 0; setInterval(() => this.ticks++, 3.6e6).unref()'),
  },
  'a cancelled timer and a watchdog': inPay(
    `clearTimeout(later(${reset}, 6e4)); later(() => { throw new Error('idle'); }, 3.6e6).unref()`,
  ),
  'a busy wait': { [credit]: 'for (const end = Date.now() + 2; Date.now() < end; );' },
};

async function runWithFaults(edits: Edits, audit: boolean): Promise<string> {
  await using cluster = await start(edits, { audit, snapshotAfter: 3 });
  const { events } = new Watch(cluster);
  await cluster.setLink('*', '*', { loss: 0.1 });
  for (const node of cluster.nodeIds)
    await Promise.all([use(cluster), use(cluster), cluster.sleep(3).then(() => cluster.restart(node))]);
  return events.map(({ type, node, atMs }) => `${atMs} ${node} ${type}`).join('\n');
}

for (const [title, edits] of Object.entries(correct))
  test.serial(`the audit accepts ${title}, and leaves a run with faults unchanged`, async (t) => {
    t.is(await runWithFaults(edits, true), await runWithFaults(edits, false));
  });

for (const [file, all, query] of [
  [
    'dist/src/machine/map.js',
    [{ set: 'b', to: 1 }, { set: '1', to: [2] }, { delete: 'b' }, 'bad'],
    { list: '' },
  ],
  ['examples/counter.js', [{ add: 1 }, { add: 2 }], null],
  ['examples/lock.js', [{ lock: true }, { lock: true }, { unlock: 1 }], null],
  ['examples/queue.js', [{ add: 'a' }, { add: 'b' }, { take: { overdue: [] } }, { done: 1 }], null],
  ['examples/simulation/tickets.js', ['Anna', 'Ben'], null],
] as const)
  test.serial(`the audit accepts ${file}`, async (t) => {
    const cluster = await start({}, { stateMachine: new URL(`../../../../${file}`, import.meta.url) });
    await Promise.allSettled(all.map((command) => cluster.propose(command)));
    await Promise.allSettled([cluster.read(query)]);
    await t.notThrowsAsync(cluster.stop());
  });

test.serial('a finding rejects every pending and later call, and the globals stay real', async (t) => {
  const before = [Date, Date.now, Math.random, performance.now];
  const cluster = await start({ ...asynchronous, ...idFrom('Date.now()') });
  const leader = await cluster.settle();
  const failure = { code: 'auditFailed', message: /seed 67663/u };
  const calls = [
    cluster.propose(commands[0]),
    cluster.propose(commands[0], { retry: false }),
    cluster.node(leader.id).propose(commands[0]),
    cluster.sleep(1000),
    cluster.waitFor('crashed'),
    cluster.waitForLeader({ afterTerm: 9 }),
  ];
  await Promise.all(calls.map((call) => t.throwsAsync(call, failure)));
  for (const call of [
    () => cluster.propose(1),
    () => cluster.read(null),
    () => cluster.crash('n1'),
    () => cluster.stop(),
  ])
    await t.throwsAsync(call, failure);
  t.deepEqual([Date, Date.now, Math.random, performance.now], before);
});

test.serial('a method that never returns ends the audit with a warning', async (t) => {
  await using cluster = await start(
    { 'this[command.op](command)': 'new Promise(() => {})' },
    { stateMachineTimeoutMs: 100 },
  );
  const warning = new Promise<Error>((resolve) => process.once('warning', resolve));
  const stuck = cluster.waitFor('machineStuck');
  await t.throwsAsync(cluster.propose(1, { timeoutMs: 2000 }), { code: 'outcomeUnknown' });
  await stuck;
  t.regex((await warning).message, /audit .* has ended early/u);
});

test('`audit` is refused on threads and without a state machine', async (t) => {
  for (const options of [{ engine: 'threads' }, { stateMachine: null }] as const)
    await t.throwsAsync(start({}, options), { code: 'invalidOption', message: /`audit`/u });
});
