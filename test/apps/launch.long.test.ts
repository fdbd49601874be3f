/** An application's preloads, flags, output and runtime, as they reach our threads and processes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { testRequiring } from '../support/requirements.js';
import { packageRoot, runProgram, sumMembers, writeProgram } from './program.js';
import { nodeBinary, toolsFolder } from './tools.js';

const placements = ['threads', 'processes'];
const sum = `export default class { ${sumMembers} apply(add) { return (this.n += add); } }`;

/** Takes the placement and the state machine as arguments. */
const app = `import { Cluster } from 'electorate';
const [placement, machine] = process.argv.slice(2);
try {
  const stateMachine = machine && import.meta.resolve(machine);
  const cluster = await Cluster.start({ nodes: 1, placement, stateMachine });
  const { result } = await cluster.propose(machine === 'electorate/map' ? { set: 'a', to: 1 } : 2);
  await cluster.stop();
  console.log('result', result);
} catch (error) { console.log(error.code, error.message); }
console.log('end');`;

/** Starts every other kind of thread and process. */
const commands = [
  'simulate --seeds 2',
  'stress --nodes 3 --contention burners:1,processes:1 --duration 500 --runs 1',
];

const noteThread = `require('node:fs').appendFileSync(__dirname + '/loaded', 'x');`;

for (const placement of placements) {
  test.serial(`preloads run in none of our ${placement}, and process-wide flags do no harm`, async (t) => {
    const files = { 'app.mjs': app, 'a.cjs': noteThread, 'b.cjs': noteThread, 'c c.cjs': noteThread };
    const folder = writeProgram(t, files);
    const flags = [
      '-r',
      './a.cjs',
      '--import=./b.cjs',
      '--inspect=127.0.0.1:0',
      '--title',
      'x',
      '--expose-gc',
    ];
    const env = { NODE_OPTIONS: '--max-old-space-size=900 --require "./c c.cjs" --inspect=127.0.0.1:0' };
    const command = [process.execPath, ...flags, 'app.mjs', placement, 'electorate/map'];
    const { stdout, stderr } = await runProgram(folder, command, { env });
    t.is(stdout, 'result true\nend\n', stderr);
    t.is(readFileSync(join(folder, 'loaded'), 'utf8'), 'xxx');
    t.is(stderr.match(/Debugger listening/gu)?.length, 1);
  });

  test.serial(`a state machine in ${placement} gets the preloads, and may post to parentPort`, async (t) => {
    const post = `parentPort?.postMessage({ answer: ['9'] }); parentPort?.postMessage(null);`;
    const folder = writeProgram(t, {
      'app.mjs': app,
      'a.cjs': `const { parentPort } = require('node:worker_threads'); ${post} globalThis.start = 40;`,
      'sum.mjs': `import { parentPort } from 'node:worker_threads';
        export default class { ${sumMembers} apply(add) { ${post} return [start + add, process.env.NODE_OPTIONS]; } }`,
    });
    const command = [process.execPath, '--max-old-space-size=900', 'app.mjs', placement, './sum.mjs'];
    const { stdout } = await runProgram(folder, command, { env: { NODE_OPTIONS: '-r ./a.cjs' } });
    t.is(stdout, "result [ 42, '-r ./a.cjs' ]\nend\n");
  });

  test.serial(`a preload that fails in the state machine's thread is named, in ${placement}`, async (t) => {
    const folder = writeProgram(t, {
      'app.mjs': app,
      'sum.mjs': sum,
      'broken.mjs': "throw new Error('its own fault');",
      'once.cjs': "require('node:fs').mkdirSync(__dirname + '/taken');",
      'harmless.cjs': '',
      'port.cjs': `const { isMainThread } = require('node:worker_threads');
        const server = require('node:net').createServer().unref();
        if (!isMainThread) server.listen(0, '127.0.0.1', () =>
          require('node:net').createServer().listen(server.address().port, '127.0.0.1'));`,
      'slow.mjs': 'await new Promise(() => setInterval(() => {}, 1000));',
      'patch.cjs': "globalThis.patched = () => { throw new Error('no agent here'); };",
      'patched.mjs': 'patched();',
    });
    const run = async (preload: string, machine: string): Promise<string> =>
      (await runProgram(folder, [process.execPath, '-r', preload, 'app.mjs', placement, machine])).stdout;
    t.regex(
      await run('./once.cjs', './sum.mjs'),
      /^stateMachineFailed .*EEXIST.*preload \(--require=\.\/once\.cjs\).*isMainThread/u,
    );
    t.regex(await run('./port.cjs', './slow.mjs'), /EADDRINUSE.*preload/u);
    t.regex(await run('./patch.cjs', './patched.mjs'), /no agent here.*preload/u);
    t.regex(await run('./harmless.cjs', './broken.mjs'), /its own fault\nend/u);
  });

  test.serial(
    `all that a state machine prints in ${placement} passes through process.stdout before stop() resolves`,
    async (t) => {
      const folder = writeProgram(t, {
        'app.mjs': `const write = process.stdout.write.bind(process.stdout);
        process.stdout.write = (text, ...rest) => write(String(text).toUpperCase(), ...rest);\n${app}`,
        'loud.mjs': `export default class { ${sumMembers} apply() {
        for (let line = 0; line < 2000; line += 1) console.log('line', line);
        console.error('last é'); return 1; } }`,
      });
      const { stdout, stderr } = await runProgram(folder, [
        process.execPath,
        'app.mjs',
        placement,
        './loud.mjs',
      ]);
      const lines = Array.from({ length: 2000 }, (_, line) => `LINE ${line}\n`).join('');
      t.true(stdout === `${lines}RESULT 1\nEND\n`, stdout.slice(-200));
      t.is(stderr, 'last é\n');
    },
  );

  test.serial(`node --watch does not disturb ${placement}`, async (t) => {
    const burning = `await (await import('electorate/lab')).burn(1); await (await import('electorate/lab')).burn(0);`;
    const folder = writeProgram(t, { 'app.mjs': `${burning}\n${app}`, 'sum.mjs': sum });
    const command = [process.execPath, '--watch', 'app.mjs', placement, './sum.mjs'];
    const { stdout, stderr } = await runProgram(folder, command, { until: 'running' });
    t.regex(stdout, /^result 2\nend/u, stderr);
  });
}

test.serial(`a cluster starts with the many flags that node --test passes`, async (t) => {
  const folder = writeProgram(t, {
    'a.test.mjs': `process.argv.push('threads', './sum.mjs');\n${app}`,
    'sum.mjs': sum,
  });
  const { stdout } = await runProgram(folder, [process.execPath, '--test', 'a.test.mjs']);
  t.regex(stdout, /result 2/u);
});

for (const command of commands)
  testRequiring('posix').serial(`preloads run only once in \`electorate ${command}\``, async (t) => {
    const folder = writeProgram(t, { 'a.cjs': noteThread });
    const main = [process.execPath, join(packageRoot, 'dist/src/cli/main.js'), ...command.split(' ')];
    const env = { NODE_OPTIONS: `--require ${JSON.stringify(join(folder, 'a.cjs'))}` };
    const { stdout, stderr } = await runProgram(folder, main, { env });
    t.not(stdout, '', stderr);
    t.is(readFileSync(join(folder, 'loaded'), 'utf8'), 'x');
  });

for (const [runtime, ...args] of [['bun'], ['deno', 'run', '--allow-all']] as const)
  testRequiring('posix').serial(
    `${runtime} is refused, because its threads do not share a clock`,
    async (t) => {
      const folder = writeProgram(t, {
        'package.json': '{}',
        'app.mjs': `import { Cluster, Replica } from 'electorate';
        const replica = { id: 'a', group: 'g', members: { a: '127.0.0.1:1' }, dataDir: 'data' };
        for (const start of [() => Cluster.start(), () => Replica.start(replica)])
          await start().then((started) => started.stop(), (error) => console.log(error.code, error.message));`,
      });
      const program = join(await toolsFolder(runtime), 'node_modules/.bin', runtime);
      const env = { DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1', DENO_DIR: join(folder, 'deno') };
      const { stdout, stderr } = await runProgram(folder, [program, ...args, 'app.mjs'], { env });
      t.regex(
        stdout,
        new RegExp(`^(startFailed Cannot run on ${runtime} .*hrtime.*with Node\\.js\n){2}$`, 'iu'),
        stderr,
      );
    },
  );

testRequiring('posix').serial('Bun runs a simulation with a TypeScript state machine', async (t) => {
  const folder = writeProgram(t, {
    'package.json': '{}',
    'sum.ts': `enum Unused { One }\n${sum}`,
    'app.mjs': `import { Cluster } from 'electorate';
      const cluster = await Cluster.start({ engine: 'simulation', stateMachine: new URL('./sum.ts', import.meta.url) });
      console.log('result', (await cluster.propose(2)).result);
      await cluster.stop();`,
  });
  const bun = join(await toolsFolder('bun'), 'node_modules/.bin/bun');
  const { stdout, stderr } = await runProgram(folder, [bun, 'app.mjs'], { env: { DO_NOT_TRACK: '1' } });
  t.regex(stdout, /^result 2$/mu, stderr);
});

for (const release of ['20.19.0', '24.23.0'] as const)
  test.serial(`the library and the command line refuse Node.js ${release}`, async (t) => {
    const folder = writeProgram(t, {
      'app.mjs': `import { Cluster, Replica } from 'electorate';
        import { burn, runExperiment } from 'electorate/lab';
        for (const start of [
          () => Cluster.start(),
          () => Cluster.start({ engine: 'simulation' }),
          () => Replica.start({ id: 'a', group: 'g', members: { a: '127.0.0.1:1' }, dataDir: 'data' }),
          () => runExperiment('bench', [{ elections: 1 }]),
          () => runExperiment('bench', [{ elections: 1, engine: 'simulation' }]),
          () => burn(1),
        ])
          await start().then(() => process.exit(), (error) => console.log(error.code, error.message));`,
    });
    const node = await nodeBinary(release);
    const message = `electorate needs Node.js 26 or later, got ${release}\n`;
    t.is((await runProgram(folder, [node, 'app.mjs'])).stdout, `startFailed ${message}`.repeat(6));
    const command = [node, join(packageRoot, 'dist/src/cli/main.js'), 'bench'];
    t.deepEqual(await runProgram(folder, command), { stdout: '', stderr: `error: ${message}` });
  });

testRequiring('posix').serial('regression: a simulated cluster fails with startFailed on Deno', async (t) => {
  const folder = writeProgram(t, {
    'package.json': '{}',
    'app.mjs': `import { Cluster } from 'electorate';
      for (const options of [{}, { stateMachine: import.meta.resolve('electorate/map'), audit: true }])
        await Cluster.start({ engine: 'simulation', ...options }).catch((error) => console.log(error.code, error.message));`,
  });
  const deno = join(await toolsFolder('deno'), 'node_modules/.bin/deno');
  const env = { DENO_NO_UPDATE_CHECK: '1', DENO_DIR: join(folder, 'deno') };
  const { stdout, stderr } = await runProgram(folder, [deno, 'run', '--allow-all', 'app.mjs'], { env });
  t.regex(stdout, /^(startFailed .*Deno.*with Node\.js\n){2}$/u, stderr);
});

testRequiring('posix').serial(
  "threads and processes find their modules under Yarn Plug'n'Play",
  async (t) => {
    const folder = writeProgram(t, {
      'package.json': JSON.stringify({ dependencies: { electorate: 'file:./electorate.tgz' } }),
      'yarn.lock': '',
      'app.mjs': app,
      'sum.mjs': `import 'electorate/map';\n${sum}`,
    });
    await runProgram(folder, ['rm', '-r', 'node_modules']);
    // `npm pack` would build again, under the feet of other tests.
    const packed = ['package.json', 'dist/src', 'dist/workers'].map((path) => `package/${path}`);
    await runProgram(folder, ['ln', '-s', packageRoot, 'package']);
    await runProgram(folder, ['tar', '-czf', 'electorate.tgz', ...packed]);
    const registry = new URL((await runProgram(folder, ['npm', 'config', 'get', 'registry'])).stdout.trim());
    const env = {
      YARN_NPM_REGISTRY_SERVER: registry.href.replace(/\/$/u, ''),
      YARN_UNSAFE_HTTP_WHITELIST: registry.hostname,
      YARN_GLOBAL_FOLDER: join(folder, 'yarn'),
      YARN_ENABLE_TELEMETRY: '0',
      YARN_ENABLE_IMMUTABLE_INSTALLS: '0',
      YARN_ENABLE_SCRIPTS: '0',
    };
    const yarn = [process.execPath, join(await toolsFolder('yarn'), 'node_modules/yarn/bin/yarn.js')];
    t.regex((await runProgram(folder, [...yarn, 'install'], { env })).stdout, /Done/u);
    for (const placement of placements) {
      const { stdout, stderr } = await runProgram(
        folder,
        [...yarn, 'node', 'app.mjs', placement, './sum.mjs'],
        { env },
      );
      t.is(stdout, 'result 2\nend\n', stderr);
    }
  },
);
