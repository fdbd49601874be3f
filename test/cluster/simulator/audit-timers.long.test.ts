/** The audit's early timers fail no deterministic class, and hide no real failure. Each case could end its process. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import test from 'ava';

/** Audits a counter whose `apply` also runs `code`. The server never responds, so every timeout stays pending. */
function audit(code: string, beforeStop = ''): SpawnSyncReturns<string> {
  const machine = `
    import { stat } from 'node:fs';
    import http from 'node:http';
    import net from 'node:net';
    import { exit } from 'node:process';
    import { setTimeout as sleep } from 'node:timers/promises';
    const hour = 3.6e6, url = 'http://127.0.0.1:' + port, waiting = [];
    const fail = () => { throw new Error('planted'); };
    const print = () => console.log('ran');
    const watchdog = (callback) => setTimeout(callback, hour);
    const deadline = () => { const control = new AbortController(); watchdog(() => control.abort()); return control.signal; };
    export default class {
      count = 0;
      apply() { ${code}; return ++this.count; }
      snapshot() { return this.count; }
      restore(count) { this.count = count; }
    }`;
  const program = `
    import assert from 'node:assert';
    import { once } from 'node:events';
    import { createServer } from 'node:net';
    import { setTimeout as sleep } from 'node:timers/promises';
    import { Cluster } from ${JSON.stringify(new URL('../../../src/index.js', import.meta.url))};
    const server = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1');
    await once(server, 'listening');
    globalThis.port = server.address().port;
    const globals = () => [process.exit, process.kill, process.abort, AbortSignal.timeout, process.listenerCount('uncaughtExceptionMonitor')];
    const before = globals();
    const stateMachine = ${JSON.stringify(`data:text/javascript,${encodeURIComponent(machine)}`)};
    const cluster = await Cluster.start({ nodes: 1, engine: 'simulation', seed: 1, audit: true, stateMachine });
    for (let count = 0; count < 3; count += 1) await cluster.propose(null);
    assert.equal(process.listenerCount('unhandledRejection') + process.listenerCount('uncaughtException'), 0);
    ${beforeStop};
    await cluster.stop();
    // Timers run in order, so this outlasts a grace period that an early timer has begun.
    await sleep(globalThis.graceMs ?? 0);
    await new Promise(setImmediate);
    assert.deepEqual(globals(), before);
    console.log('passed');
    process.exit();`;
  return spawnSync(process.execPath, ['--input-type=module'], {
    input: program,
    encoding: 'utf8',
    timeout: 60_000,
  });
}

const harmless: Readonly<Record<string, string>> = {
  'AbortSignal.timeout in fetch': 'fetch(url, { signal: AbortSignal.timeout(hour) }).catch(print)',
  'AbortSignal.timeout in http': `http.get(url, { signal: AbortSignal.timeout(hour) }).on('error', print)`,
  'the timeout of an http request': `http.get(url, { timeout: hour }).on('timeout', print)`,
  'the timeout of a socket': `net.connect(port, '127.0.0.1').setTimeout(hour, print)`,
  'a timer that aborts fetch': 'fetch(url, { signal: deadline() }).then(print)',
  'a timer that aborts an http request': 'http.get(url, { signal: deadline() })',
  'a watchdog of timers/promises': 'sleep(hour).then(fail)',
  'a watchdog that rejects': 'Promise.race([new Promise((_, reject) => watchdog(reject))]).then(print)',
  'a watchdog that creates a rejection': 'watchdog(() => void Promise.reject(1))',
  'a watchdog that rejects a subclass of Promise':
    'new (class extends Promise { constructor() { super((_, reject) => watchdog(reject)); } })()',
  'a watchdog that rejects the tasks of a shared queue':
    'new Promise((_, reject) => waiting.push(reject)).then(print); watchdog(() => waiting.forEach((reject) => reject()))',
  'a watchdog that throws later': 'watchdog(() => { process.nextTick(fail); setImmediate(fail); })',
  'an abort listener that throws': 'deadline().onabort = fail',
  'a watchdog that exits': 'watchdog(() => { process.exit(3); print(); })',
  'a watchdog that exits after an await':
    'sleep(hour).then(() => new Promise(setImmediate)).then(() => process.exit(3))',
  'a watchdog that exits after a grace period':
    'setInterval(() => setTimeout(() => process.exit(3), (globalThis.graceMs = 200)), hour)',
  'a watchdog that kills its process': `watchdog(() => process.kill(process.pid, 'SIGKILL'))`,
  'a watchdog that sets the exit code': 'sleep(hour).then(() => { process.exitCode = 3; })',
};

for (const [title, code] of Object.entries(harmless))
  test.serial(`regression: the audit accepts ${title}`, (t) => {
    t.like(audit(code), { status: 0, stdout: 'passed\n', stderr: '' });
  });

const untilExit = 'await new Promise(() => {})';
const escaping: Readonly<Record<string, string>> = {
  'calls a copy of process.exit': 'watchdog(() => exit(1))',
  'throws in an I/O callback': `watchdog(() => stat('.', fail))`,
  'throws in a microtask': 'watchdog(() => queueMicrotask(fail))',
};

for (const [title, code] of Object.entries(escaping))
  test.serial(`regression: the audit names itself if an early timer ${title}`, (t) => {
    const { status, stderr } = audit(code, untilExit);
    t.is(status, 1);
    t.regex(stderr, /The audit of the state machine has run a timer early/u);
  });

for (const [title, code, beforeStop] of [
  ['a rejection in the class', 'if (this.count === 2) Promise.resolve().then(fail)', ''],
  ['a timer of the class that throws on time', 'if (this.count === 2) setTimeout(fail, 5)', untilExit],
  ['a rejection in the test', '', `Promise.reject(new Error('planted'))`],
  ['an exit of the test', '', `console.error('Error: planted'); process.exit(1)`],
] as const)
  test.serial(`early timers do not hide ${title}`, (t) => {
    const { status, stderr } = audit(`watchdog(() => {}); ${code}`, beforeStop);
    t.is(status, 1);
    t.regex(stderr, /Error: planted/u);
    t.notRegex(stderr, /has run a timer early/u);
  });
