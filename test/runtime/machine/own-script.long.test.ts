/** A script that a state machine's module runs again must not start nodes without end. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { folderOf } from '../../cli/support.js';

const urlOf = (path: string): string => JSON.stringify(new URL(`../../../src/${path}`, import.meta.url));
const machine =
  'export default class { apply() { globalThis.onApply?.(); return 1; } snapshot() { return 0; } restore() {} }';
const imports = `import fs from 'node:fs';
  import { Cluster, Replica } from ${urlOf('entry.js')};
  import { runExperiment } from ${urlOf('lab.js')};
  import { Loopback } from ${urlOf('lab/systems/loopback.js')};
  async function use(options) {
    const cluster = await Cluster.start({ nodes: 1, ...options });
    await cluster.propose(1).finally(() => cluster.stop());
  }`;

/** Runs `script.mjs`, which stops by itself at the third level of nesting. */
async function run(t: ExecutionContext, start: string, declaration = machine) {
  const cwd = await folderOf(t);
  writeFileSync(join(cwd, 'class.mjs'), `import './script.mjs'; ${machine}`);
  writeFileSync(join(cwd, 'other.mjs'), machine);
  writeFileSync(
    join(cwd, 'script.mjs'),
    `${imports} ${declaration}
    const [stateMachine, level] = [import.meta.url, Number(process.env.LEVEL ?? 0)];
    process.env.LEVEL = level + 1;
    fs.appendFileSync('levels', String(level));
    if (level < 3) { ${start} }`,
  );
  const { status, stderr } = spawnSync(process.execPath, ['script.mjs'], {
    cwd,
    encoding: 'utf8',
    timeout: 240_000,
  });
  return { status, stderr, levels: readFileSync(join(cwd, 'levels'), 'utf8') };
}

const bench = (options: string): string =>
  `await runExperiment('bench', [{ elections: 1, ${options} cluster: { nodes: 3, stateMachine } }])`;

for (const [what, start] of Object.entries({
  'a cluster': 'await use({ stateMachine })',
  'a cluster of processes': "await use({ stateMachine, placement: 'processes' })",
  'a cluster without awaiting it': `Cluster.start({ nodes: 1, stateMachine })
    .then((cluster) => cluster.waitFor('exited', { timeoutMs: 200_000 }))
    .then(({ reason }) => { throw new Error(reason); })`,
  'a cluster whose class imports the script':
    "await use({ stateMachine: new URL('class.mjs', stateMachine) })",
  'a cluster after its first command': `if (level > 1) await use({ stateMachine });
    else if (level > 0) globalThis.onApply = () => setImmediate(use, { stateMachine });
    else {
      const cluster = await Cluster.start({ nodes: 1, stateMachine });
      const exited = cluster.waitFor('exited');
      cluster.propose(1).catch(() => {});
      console.error(JSON.stringify(await exited));
      await cluster.stop();
    }`,
  'a replica': `const members = { a: '127.0.0.1:' + (await new Loopback().freePort()) };
    const replica = await Replica.start({ id: 'a', group: 'g', members, dataDir: 'data' + level, stateMachine });
    await replica.propose(1).finally(() => replica.stop())`,
  'a benchmark': bench(''),
  'a benchmark under load': bench("contention: 'hog:1/500@all',"),
}))
  test.serial(
    `regression: a script that is its own state machine and starts ${what} gets the remedy`,
    async (t) => {
      const { status, stderr, levels } = await run(t, start);
      t.not(status, null, 'the script ends by itself');
      t.regex(stderr, /the class to a file of its own/u);
      t.notRegex(levels, /3/u);
    },
  );

test.serial('a state machine may start a cluster of another class when it is imported', async (t) => {
  const start =
    "await use({ stateMachine: level === 0 ? stateMachine : new URL('other.mjs', stateMachine) })";
  t.like(await run(t, start), { status: 0, stderr: '' });
});

test.serial('a command may start a cluster of its own class', async (t) => {
  const nesting = machine.replace('apply() {', 'async apply() { if (level < 3) await use({ stateMachine });');
  t.like(await run(t, 'if (level === 0) await use({ stateMachine })', nesting), {
    status: 0,
    levels: '0123',
  });
});

test.serial('a state machine may start a cluster of its own class under another URL', async (t) => {
  const start =
    "if (level < 2) await use({ stateMachine: level === 0 ? stateMachine : stateMachine + '?inner' })";
  t.like(await run(t, start), { status: 0, levels: '012' });
});

for (const placement of ['threads', 'processes'])
  test.serial(
    `regression: a state machine may nest one cluster of its own class on ${placement}`,
    async (t) => {
      const start = `if (level < 2) await use({ stateMachine, placement: '${placement}' })`;
      t.like(await run(t, start), { status: 0, levels: '012' });
    },
  );
