/** A node that starts after an edit of the state machine runs the new class, on both engines. */
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { Cluster, type ClusterOptions, type StateMachine } from '../../../src/index.js';
import { quick, simulated, temporaryFolder } from '../../cluster/support.js';

type Files = Readonly<Record<string, string>>;
type Versioned = Cluster<Required<StateMachine<null, unknown, null, unknown>>>;

const classOf = (answer: string, result = 'null'): string =>
  `class { apply() { return ${result}; } query() { return ${answer}; } snapshot() { return 0; } restore() {} }`;
const importing = (part: string): string => `import part from '${part}'; export default ${classOf('part')}`;
const requiring = (part: string): string => `module.exports = ${classOf(part)}`;

/** Writes the files with a version in place of `VERSION`. Returns the path of the first, which is the state machine. */
function deploy(folder: string, files: Files, version: number): string {
  const paths = Object.entries(files).map(([name, text]) => {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text.replace('VERSION', String(version)));
    return path;
  });
  return paths[0] ?? '';
}

function start(stateMachine: string, options: ClusterOptions = simulated): Promise<Versioned> {
  return Cluster.start({ ...options, nodes: 1, stateMachine });
}

async function versionAfterRestart(cluster: Versioned): Promise<unknown> {
  await cluster.restart('n1');
  return await cluster.read(null);
}

const part = 'export default VERSION;';
const plain = { 'machine.mjs': `export default ${classOf('VERSION')}` };
const reloaded: Readonly<Record<string, Files>> = {
  'an ES module': plain,
  'a CommonJS module': { 'machine.cjs': requiring('VERSION') },
  'an import of an import': {
    'machine.mjs': importing('./between.mjs'),
    'between.mjs': "export { default } from './part.mjs';",
    'part.mjs': part,
  },
  'a required file': {
    'machine.cjs': requiring("require('./part')"),
    'part.js': 'module.exports = VERSION;',
  },
  'required JSON': { 'machine.cjs': requiring("require('./part')"), 'part.json': 'VERSION' },
  'imported CommonJS': { 'machine.mjs': importing('./part.cjs'), 'part.cjs': 'module.exports = VERSION;' },
  'a late import from CommonJS': {
    'machine.cjs': requiring("import('./part.mjs').then((part) => part.default)"),
    'part.mjs': part,
  },
  'a subpath import': {
    'machine.mjs': importing('#part'),
    'package.json': '{ "imports": { "#part": { "import": "./part.mjs" } } }',
    'part.mjs': part,
  },
  TypeScript: { 'machine.ts': importing('./part.js'), 'part.ts': 'export default VERSION as number;' },
  'TypeScript that needs a compiler': {
    'machine.mts': importing('./part.mjs'),
    'part.mts': 'enum Part { version = VERSION } export default Part.version;',
  },
};

for (const engine of ['simulation', 'threads'] as const)
  for (const [title, files] of Object.entries(reloaded))
    test.serial(`regression: ${engine}: a restart and a new cluster run the edit of ${title}`, async (t) => {
      await using folder = await temporaryFolder();
      symlinkSync(join(process.cwd(), 'node_modules'), join(folder.path, 'node_modules'), 'junction');
      const options = { ...quick, engine };
      await using cluster = await start(deploy(folder.path, files, 1), options);
      t.is(await cluster.read(null), 1);
      deploy(folder.path, files, 2);
      t.is(await cluster.read(null), 1);
      t.is(await versionAfterRestart(cluster), 2);
      await using second = await start(deploy(folder.path, files, 1), options);
      t.is(await second.read(null), 1);
      t.is(await versionAfterRestart(cluster), 1);
    });

test.serial('regression: TypeScript that needs a compiler loads through a linked folder', async (t) => {
  await using folder = await temporaryFolder();
  symlinkSync(join(process.cwd(), 'node_modules'), join(folder.path, 'node_modules'), 'junction');
  deploy(join(folder.path, 'release'), reloaded['TypeScript that needs a compiler'] ?? {}, 1);
  symlinkSync(join(folder.path, 'release'), join(folder.path, 'current'), 'junction');
  await using cluster = await start(join(folder.path, 'current/machine.mts'));
  t.is(await cluster.read(null), 1);
});

const refused: Readonly<Record<string, Files>> = {
  'an installed package': {
    'machine.mjs': importing('part'),
    'node_modules/part/package.json': '{ "exports": "./part.mjs" }',
    'node_modules/part/part.mjs': part,
  },
  'the version of an installed package': {
    'machine.mjs': importing('part'),
    'node_modules/part/package.json': '{ "exports": "./part.mjs", "version": "VERSION" }',
    'node_modules/part/part.mjs': 'export default 1;',
  },
  'an ES module that is required': {
    'machine.cjs': requiring("require('./between.mjs').default"),
    'between.mjs': "export { default } from './part.mjs';",
    'part.mjs': part,
  },
};

for (const [title, files] of Object.entries(refused))
  test.serial(`a simulation refuses a restart after a change of ${title}, and only then`, async (t) => {
    await using folder = await temporaryFolder();
    await using cluster = await start(deploy(folder.path, files, 1));
    t.is(await cluster.read(null), 1);
    deploy(folder.path, files, 1);
    t.is(await versionAfterRestart(cluster), 1);
    deploy(folder.path, files, 2);
    await t.throwsAsync(cluster.restart('n1'), {
      code: 'stateMachineFailed',
      message: /part.* has changed, and a simulation cannot load it again/u,
    });
  });

test.serial(
  'regression: a simulated restart fails on a broken or missing file, until it is fixed',
  async (t) => {
    await using folder = await temporaryFolder();
    const files = { 'machine.mjs': importing('./part.mjs'), 'part.mjs': part };
    await using cluster = await start(deploy(folder.path, files, 1));
    rmSync(join(folder.path, 'part.mjs'));
    await t.throwsAsync(cluster.restart('n1'), { code: 'stateMachineFailed' });
    deploy(folder.path, { 'part.mjs': "'" }, 2);
    await t.throwsAsync(cluster.restart('n1'), { code: 'stateMachineFailed' });
    deploy(folder.path, files, 3);
    t.is(await versionAfterRestart(cluster), 3);
  },
);

test.serial('regression: a simulated restart follows a link to the current release', async (t) => {
  await using folder = await temporaryFolder();
  const current = join(folder.path, 'current');
  const release = (version: number): void => {
    rmSync(current, { force: true });
    symlinkSync(dirname(deploy(join(folder.path, `v${version}`), plain, version)), current, 'junction');
  };
  release(1);
  await using cluster = await start(join(current, 'machine.mjs'));
  release(2);
  t.is(await versionAfterRestart(cluster), 2);
});

test.serial('a simulation refuses a restart after an imported link has got another target', async (t) => {
  await using folder = await temporaryFolder();
  const link = join(folder.path, 'current');
  const release = (version: number): void => {
    rmSync(link, { force: true });
    symlinkSync(
      dirname(deploy(join(folder.path, `v${version}`), { 'part.mjs': part }, version)),
      link,
      'junction',
    );
  };
  release(1);
  await using cluster = await start(
    deploy(folder.path, { 'machine.mjs': importing('./current/part.mjs') }, 1),
  );
  t.is(await versionAfterRestart(cluster), 1);
  release(2);
  await t.throwsAsync(cluster.restart('n1'), { code: 'stateMachineFailed', message: /has changed/u });
});

test.serial(
  'regression: a simulated node that is added runs the edited class, beside the old one',
  async (t) => {
    await using folder = await temporaryFolder();
    await using cluster = await start(deploy(folder.path, plain, 1));
    deploy(folder.path, plain, 2);
    await cluster.addNode('n2');
    t.like(await cluster.node('n1').read(null), { answer: 1 });
    t.like(await cluster.node('n2').read(null), { answer: 2 });
  },
);

test.serial('regression: the audit goes on with the class that a restart has loaded', async (t) => {
  await using folder = await temporaryFolder();
  const files = { 'machine.mjs': `export default ${classOf('0', 'VERSION === 3 && Date.now() > 4e12')}` };
  const cluster = await start(deploy(folder.path, files, 1), { ...simulated, audit: true });
  const proposeTo = async (version: number): Promise<void> => {
    deploy(folder.path, files, version);
    await cluster.restart('n1');
    await cluster.propose(null);
  };
  await proposeTo(1);
  await proposeTo(2);
  await t.throwsAsync(proposeTo(3), { code: 'auditFailed' });
  await t.throwsAsync(cluster.stop(), { code: 'auditFailed' });
});
