/** A state machine gets the same from `node.config.json` as a plain worker thread. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { temporaryFolder } from '../../cluster/support.js';

const entry = JSON.stringify(new URL('../../../src/index.js', import.meta.url).href);
const files = {
  'package.json':
    '{ "type": "module", "imports": { "#rates": { "staging": "./a.js", "default": "./b.js" } } }',
  'a.js': "export default 'staging';",
  'b.js': "export default 'live';",
  'flags.env': 'NODE_OPTIONS=--no-deprecation',
  'preload.cjs': `
    globalThis.preloaded = 'preloaded';
    const { threadName } = require('node:worker_threads');
    if (/^n1$|supervisor/.test(threadName)) throw new Error('preloaded in ' + threadName);`,
  'machine.js': `
    import rates from '#rates';
    export default class {
      apply() { return [rates, globalThis.preloaded, process.permission?.has('fs.write') === false && 'confined'].filter(Boolean).join(); }
      snapshot() { return 0; }
      restore() {}
    }`,
  'worker.js': "import Machine from './machine.js'; console.log(`worker: ${new Machine().apply()}.`);",
};
const cluster = (options = ''): string =>
  `await electorate.Cluster.start({ nodes: 1, store: 'memory', stateMachine, ${options} })`;

interface Setup {
  readonly config: object;
  readonly flags?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly beforeImport?: string;
  readonly start?: string;
}

async function run({
  config,
  flags = ['--experimental-config-file=node.config.json'],
  ...setup
}: Setup): Promise<string> {
  await using folder = await temporaryFolder();
  const main = `
    import { once } from 'node:events';
    import { Worker } from 'node:worker_threads';
    await once(new Worker('./worker.js'), 'exit');
    ${setup.beforeImport ?? ''};
    const electorate = await import(${entry});
    const stateMachine = new URL('./machine.js', import.meta.url);
    try {
      await using started = ${setup.start ?? cluster()};
      console.log('machine: ' + (await started.propose(1)).result + '.');
    } catch (error) {
      console.log(error.code, error.message);
    }`;
  const all = { ...files, 'main.js': main, 'node.config.json': JSON.stringify(config) };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder.path, name), text);
  const options = { cwd: folder.path, env: { ...process.env, NODE_OPTIONS: undefined, ...setup.env } };
  return (await promisify(execFile)(process.execPath, [...flags, 'main.js'], options)).stdout;
}

const nodeOptions = { require: ['./preload.cjs'], conditions: 'staging', warnings: false };
const permission = {
  'allow-fs-read': ['*'],
  'allow-worker': true,
  'allow-child-process': true,
  'allow-net': true,
};
const config = { nodeOptions, permission };
const byDefault = '--experimental-default-config-file';
const all = 'staging,preloaded,confined';
const nodeVersion = Number.parseInt(process.versions.node, 10);
const configs = [
  { nodeVersion: nodeVersion - 1, config: {} },
  { nodeVersion, config },
];

const setups: readonly (readonly [title: string, Setup, expected: string])[] = [
  ['a named file', { config }, all],
  ['the default file', { config, flags: [byDefault] }, all],
  ['`--config-file`', { config, flags: ['--config-file'] }, all],
  ['a file for several versions', { config: { configs } }, all],
  [
    'permissions in `nodeOptions`',
    { config: { nodeOptions: { ...nodeOptions, ...permission, permission: true } } },
    all,
  ],
  ['a file under `node --test`', { config, flags: [byDefault, '--test'] }, all],
  ['a file beside NODE_OPTIONS', { config, env: { NODE_OPTIONS: '--no-deprecation' } }, 'live,confined'],
  ['a file beside an empty NODE_OPTIONS', { config, env: { NODE_OPTIONS: '' } }, 'live,confined'],
  ['a file beside an environment file', { config, flags: [byDefault, '--env-file=flags.env'] }, all],
  ['a file that no flag names', { config, flags: [] }, 'live'],
  [
    'a file, in a process',
    { config: { nodeOptions }, start: cluster("placement: 'processes', store: 'disk'") },
    'staging,preloaded',
  ],
  [
    'a file, in a replica',
    {
      config: { nodeOptions },
      start:
        "await electorate.Replica.start({ group: 'test', id: 'n1', members: { n1: '127.0.0.1:' + port }, dataDir: 'data', stateMachine })",
      beforeImport: `
        const server = (await import('node:net')).createServer().listen(0, '127.0.0.1');
        await once(server, 'listening');
        const { port } = server.address();
        server.close()`,
    },
    'staging,preloaded',
  ],
];

for (const [title, setup, expected] of setups)
  test.serial(`regression: a state machine gets what a worker gets from ${title}`, async (t) => {
    const output = await run(setup);
    t.true(output.includes(`worker: ${expected}.`), output);
    t.true(output.includes(`machine: ${expected}.`), output);
  });

test.serial('a file that cannot be read refuses a start on threads, but not a simulation', async (t) => {
  const setup = { config, beforeImport: "process.chdir('..')" };
  t.regex(await run(setup), /startFailed Cannot read .*node\.config\.json.*`--allow-fs-read`.* as flags/u);
  t.true((await run({ ...setup, start: cluster("engine: 'simulation'") })).includes(`machine: ${all}.`));
});
