/** A TypeScript state machine under the real tools that people run TypeScript with. */
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { runProgram, writeProgram } from './program.js';
import { toolsFolder, type Tool } from './tools.js';

const counter = (imports: string): string => `${imports}
export default class Counter implements StateMachine<{ add: number }, number, null, number> {
  #value: number = 0;
  apply({ add }: { add: number }): number { return (this.#value += double(add)); }
  query(): number { return this.#value; }
  snapshot(): number { return this.#value; }
  restore(snapshot: unknown): void { this.#value = Number(snapshot); }
}`;

/** What type stripping can run. */
const erasable = {
  'counter.ts': counter(
    "import type { StateMachine } from 'electorate';\nimport { double } from './double.js';",
  ),
  'double.ts': 'export const double = (n: number): number => 2 * n;',
};

/** What needs a compiler: a type imported like a value, a folder without an extension, and an enum. */
const compiled = {
  'counter.ts': counter("import { StateMachine } from 'electorate';\nimport { double } from './math';"),
  'math/index.ts': 'enum Factor { Two = 2 }\nexport const double = (n: number): number => Factor.Two * n;',
};

const esm = "new URL('./counter.js', import.meta.url)";
const commonJs = "require('node:url').pathToFileURL(__dirname + '/counter.js')";

const app = (stateMachine: string, placement = 'threads'): string => `import { Cluster } from 'electorate';
async function main() {
  const cluster = await Cluster.start({ nodes: 1, placement: '${placement}', stateMachine: ${stateMachine} });
  console.log('result', (await cluster.propose({ add: 2 })).result);
  await cluster.stop();
}
main().catch((error) => console.log(error.code, error.message));`;

const manifest = (type: string): Record<string, string> => ({ 'package.json': JSON.stringify({ type }) });

async function installed(tool: Tool): Promise<string> {
  return join(await toolsFolder(tool), 'node_modules', tool);
}

const node = process.execPath;

async function expectResult(t: ExecutionContext, folder: string, command: readonly string[]): Promise<void> {
  const { stdout, stderr } = await runProgram(folder, command);
  t.is(stdout, 'result 4\n', stderr);
}

for (const type of ['module', 'commonjs'])
  test.serial(`tsx runs it with path aliases in a ${type} package`, async (t) => {
    const tsx = await installed('tsx');
    const stateMachine = type === 'module' ? esm : commonJs;
    const files = {
      ...manifest(type),
      ...compiled,
      'counter.ts': compiled['counter.ts'].replace('./math', '@/math'),
      'tsconfig.json': JSON.stringify({ compilerOptions: { paths: { '@/*': ['./*'] } } }),
      'app.ts': app(stateMachine),
      'processes.ts': app(stateMachine, 'processes'),
    };
    const folder = writeProgram(t, files, { tsx });
    await expectResult(t, folder, [node, join(tsx, 'dist/cli.mjs'), 'app.ts']);
    await expectResult(t, folder, [node, '--import', 'tsx', 'processes.ts']);
  });

test.serial(`Vitest runs it in both of its pools in a package without a type`, async (t) => {
  const vitest = await installed('vitest');
  const spec = `import { expect, test } from 'vitest';
      import { Cluster } from 'electorate';
      test('adds', async () => {
        const cluster = await Cluster.start({ nodes: 1, stateMachine: ${esm} });
        expect((await cluster.propose({ add: 2 }).finally(() => cluster.stop())).result).toBe(4);
      }, 200_000);`;
  const folder = writeProgram(t, { 'package.json': '{}', ...compiled, 'a.test.ts': spec }, { vitest });
  for (const pool of ['forks', 'threads']) {
    const command = [node, join(vitest, 'vitest.mjs'), 'run', '--no-color', '--pool', pool];
    const { stdout, stderr } = await runProgram(folder, command);
    t.regex(stdout, /Tests +1 passed/u, stderr);
  }
});

test.serial(`type stripping runs it`, async (t) => {
  const folder = writeProgram(t, { ...manifest('module'), ...erasable, 'app.ts': app(esm) });
  await expectResult(t, folder, [node, 'app.ts']);
});

test.serial(`type stripping runs an ES module in a package of \`npm init\``, async (t) => {
  for (const text of ['{ "type": "commonjs" }', '{}']) {
    const folder = writeProgram(t, { 'package.json': text, ...erasable, 'app.mjs': app(esm) });
    const { stdout, stderr } = await runProgram(folder, [node, 'app.mjs']);
    t.is(stdout, 'result 4\n', stderr);
    t.notRegex(stderr, /MODULE_TYPELESS/u);
  }
});

test.serial('type stripping runs a state machine that is written as CommonJS', async (t) => {
  const folder = writeProgram(t, {
    ...manifest('commonjs'),
    'counter.ts': counter(
      "import type { StateMachine } from 'electorate';\nconst { double } = require('./double.ts');",
    ).replace('export default', 'module.exports ='),
    'double.ts': 'export type Amount = number;\nexports.double = (n: Amount): Amount => 2 * n;',
    'app.mjs': app(esm),
  });
  await expectResult(t, folder, [node, 'app.mjs']);
});

test.serial('JavaScript that is an ES module in a CommonJS package gets a remedy that applies', async (t) => {
  const files = { ...manifest('commonjs'), 'counter.js': 'export default class {}', 'app.mjs': app(esm) };
  const { stdout } = await runProgram(writeProgram(t, files), [node, 'app.mjs']);
  t.regex(stdout, /^stateMachineFailed .*set `"type": "module"`/u);
});

test.serial('syntax that type stripping refuses gets a remedy', async (t) => {
  const files = { ...erasable, 'double.ts': compiled['math/index.ts'], 'app.ts': app(esm, 'processes') };
  const folder = writeProgram(t, { ...manifest('module'), ...files });
  const { stdout } = await runProgram(folder, [node, 'app.ts']);
  t.regex(stdout, /^stateMachineFailed .*enum.*run the program with tsx \(`--import tsx`\), or compile/su);
});

test.serial('without type stripping or a compiler, the error says what to do', async (t) => {
  const folder = writeProgram(t, { ...manifest('module'), ...erasable, 'app.js': app(esm) });
  const { stdout } = await runProgram(folder, [node, '--no-strip-types', 'app.js']);
  t.regex(stdout, /^stateMachineFailed .*Install tsx, start Node\.js without `--no-strip-types`/u);
});

for (const [what, rest] of [
  ['a decorator', ''],
  ['a decorator with an enum', '\nenum Unused { One }'],
])
  for (const experimentalDecorators of [false, true])
    test.serial(
      `regression: ${what} loads beside Rolldown, with experimentalDecorators ${experimentalDecorators}`,
      async (t) => {
        const files = {
          ...manifest('module'),
          ...erasable,
          'counter.ts': decorated + rest,
          'tsconfig.json': JSON.stringify({ compilerOptions: { experimentalDecorators } }),
          'app.mjs': app(esm),
        };
        const packages = { vitest: await installed('vitest'), typescript: await installed('typescript') };
        await expectResult(t, writeProgram(t, files, packages), [node, 'app.mjs']);
      },
    );

/** Its result is 4 if the field is assigned, which calls the decorator's setter, and 2 if the field is defined. */
const withDecoratedField = `const two = (target: object, key: string): void =>
  void Object.defineProperty(target, key, { get: () => 2, set() {} });
${counter('').replace('double(add)', 'this.factor * add').replace('query()', '@two factor = 1; query()')}`;

for (const [compiler, options, result] of [
  ['typescript', { target: 'es2021' }, 4],
  ['typescript', {}, 4],
  ['typescript', { module: 'nodenext' }, 2],
  ['typescript', { target: 'es2021', useDefineForClassFields: true }, 2],
  ['typescript', { target: 'esnext' }, 2],
  ['tsx', { target: 'es2021' }, 4],
  ['tsx', { target: 'esnext' }, 2],
] as const)
  test.serial(`regression: ${compiler} keeps the class fields of ${JSON.stringify(options)}`, async (t) => {
    const files = {
      ...manifest('module'),
      'counter.ts': withDecoratedField,
      'tsconfig.json': JSON.stringify({ compilerOptions: { experimentalDecorators: true, ...options } }),
      'app.mjs': app(esm),
    };
    const folder = writeProgram(t, files, { [compiler]: await installed(compiler) });
    const { stdout, stderr } = await runProgram(folder, [node, 'app.mjs']);
    t.is(stdout, `result ${result}\n`, stderr);
  });

const project = (file: string, compilerOptions: object): string =>
  JSON.stringify({ files: [file], compilerOptions: { composite: true, ...compilerOptions } });

for (const [target, result] of [
  ['es2021', 4],
  ['es2022', 2],
] as const)
  test.serial(`regression: a referenced project for ${target} decides the class fields`, async (t) => {
    const references = ['./missing', './tsconfig.other.json', './tsconfig.app.json'].map((path) => ({
      path,
    }));
    const files = {
      ...manifest('module'),
      'counter.ts': withDecoratedField,
      'tsconfig.json': JSON.stringify({ files: [], references }),
      'tsconfig.other.json': project('other.ts', {}),
      'tsconfig.app.json': project('counter.ts', { target, experimentalDecorators: true }),
      'app.mjs': app(esm),
    };
    const folder = writeProgram(t, files, { typescript: await installed('typescript') });
    const { stdout, stderr } = await runProgram(folder, [node, 'app.mjs']);
    t.is(stdout, `result ${result}\n`, stderr);
  });

const kept = 'const kept = (): void => {};\n';

for (const [what, source] of [
  ['a decorator', kept + counter('').replace('query()', '@kept query()')],
  ['a decorator inside a line', `${kept}const Other = @kept class {};\n${counter('')}`],
  ['`accessor`', counter('').replace('#value: number', 'accessor #value: number')],
  ['`using`', `{\n  using unused = null;\n}\n${counter('')}`],
  ['`using` in a loop', `for await (await using unused of [null]);\n${counter('')}`],
] as const)
  for (const compilers of [['typescript'], ['tsx'], ['vitest', 'typescript']] as const)
    test.serial(`regression: ${compilers.join(' with ')} compiles ${what} at any target`, async (t) => {
      const options = { target: 'esnext' };
      const packages = await Promise.all(
        compilers.map(async (name) => [name, await installed(name)] as const),
      );
      const plain = JSON.stringify({ compilerOptions: options });
      const referring = JSON.stringify({ files: [], references: [{ path: './tsconfig.app.json' }] });
      for (const [config, ...flags] of [
        [plain],
        [plain, '--no-strip-types'],
        [referring, '--no-strip-types'],
      ] as const) {
        const files = {
          ...manifest('module'),
          'counter.ts': source.replace('double(add)', '2 * add'),
          'tsconfig.json': config,
          'tsconfig.app.json': project('counter.ts', options),
          'app.mjs': app(esm),
        };
        const folder = writeProgram(t, files, Object.fromEntries(packages));
        await expectResult(t, folder, [node, ...flags, 'app.mjs']);
      }
    });

for (const compiler of ['tsx', 'typescript'] as const)
  test.serial(`without type stripping, the project's ${compiler} compiles it`, async (t) => {
    const files = { ...manifest('module'), ...compiled, 'app.js': app(esm) };
    const folder = writeProgram(t, files, { [compiler]: await installed(compiler) });
    await expectResult(t, folder, [node, '--no-strip-types', 'app.js']);
  });

for (const [type, module] of [
  ['module', 'es2022'],
  ['commonjs', 'commonjs'],
] as const)
  test.serial(`it runs when tsc has compiled it to ${module}`, async (t) => {
    const files = { ...manifest(type), ...erasable, 'app.ts': app(type === 'module' ? esm : commonJs) };
    const folder = writeProgram(t, files);
    const tsc = join(await installed('typescript'), 'bin/tsc');
    const flags = ['--noCheck', '--noResolve', '--target', 'es2022', '--module', module, '--outDir', 'out'];
    await runProgram(folder, [node, tsc, ...flags, 'app.ts', ...Object.keys(erasable)]);
    await expectResult(t, folder, [node, 'out/app.js']);
  });

const commonJsCounter = (head: string): string => counter(head).replace('export default', 'module.exports =');
const decorated = `const kept = (): void => {};\n${erasable['counter.ts'].replace('query()', '@kept query()')}`;
const commonJsEnum = `require('node:os');\n${compiled['math/index.ts'].replace('export ', '')}`;

for (const [what, entry, files] of [
  ['an imported enum', 'counter.js', { ...manifest('module'), ...compiled }],
  ['an enum in a package without a type', 'counter.js', { 'package.json': '{}', ...compiled }],
  [
    'a decorator',
    'counter.js',
    {
      ...manifest('module'),
      ...erasable,
      'counter.ts': decorated,
      'tsconfig.json': '{ "compilerOptions": { "target": "esnext" } }',
    },
  ],
  ['an enum in a .cts class', 'counter.cts', { 'counter.cts': commonJsCounter(commonJsEnum) }],
  [
    'a required enum',
    'counter.cts',
    {
      'counter.cts': commonJsCounter("const { double } = require('./double.cts');"),
      'double.cts': `${commonJsEnum}\nexports.double = double;`,
    },
  ],
] as const)
  for (const compiler of ['tsx', 'typescript'] as const)
    test.serial(`regression: ${compiler} compiles ${what}, which Node.js refuses`, async (t) => {
      const script = app(`new URL('./${entry}', import.meta.url)`);
      const folder = writeProgram(
        t,
        { ...files, 'app.mjs': script },
        { [compiler]: await installed(compiler) },
      );
      await expectResult(t, folder, [node, 'app.mjs']);
    });

test.serial('a decorator without a compiler names the compilers that would do', async (t) => {
  const folder = writeProgram(t, {
    ...manifest('module'),
    ...erasable,
    'counter.ts': decorated,
    'app.mjs': app(esm),
  });
  t.regex(
    (await runProgram(folder, [node, 'app.mjs'])).stdout,
    /decorator.* esbuild, or TypeScript up to version 6/u,
  );
});

for (const compiler of ['tsx', 'typescript', null] as const)
  test.serial(`a real mistake names its line with ${compiler ?? 'no compiler'}`, async (t) => {
    const broken = `${erasable['double.ts']}\n\nconst list = [1 2];`;
    const files = { ...manifest('module'), ...erasable, 'double.ts': broken, 'app.mjs': app(esm) };
    const folder = writeProgram(t, files, compiler === null ? {} : { [compiler]: await installed(compiler) });
    t.regex(
      (await runProgram(folder, [node, 'app.mjs'])).stdout,
      /^stateMachineFailed .*double\.ts[:(]3\b/su,
    );
  });

for (const specifier of ['./index.mjs', '#math'])
  test.serial(`regression: an enum is compiled behind the JavaScript file ${specifier}`, async (t) => {
    const files = {
      ...compiled,
      'package.json': JSON.stringify({ type: 'module', imports: { '#math': './index.mjs' } }),
      'counter.ts': compiled['counter.ts'].replace('./math', specifier),
      'index.mjs': "export * from './math/index.ts';",
      'app.mjs': app(esm),
    };
    const folder = writeProgram(t, files, { tsx: await installed('tsx') });
    await expectResult(t, folder, [node, 'app.mjs']);
  });

test.serial(
  "regression: compiling a simulated state machine leaves the application's TypeScript to Node.js",
  async (t) => {
    const files = {
      ...manifest('module'),
      ...compiled,
      'effect.ts': "console.log('loaded'); export const unused = 1;",
      // A compiler drops this import, and type stripping keeps it.
      'later.ts': "import { unused } from './effect.ts';",
      'app.mjs': `import { Cluster } from 'electorate';
      const stateMachine = new URL('./counter.js', import.meta.url);
      await (await Cluster.start({ engine: 'simulation', nodes: 1, stateMachine })).stop();
      await import('./later.ts');`,
    };
    const folder = writeProgram(t, files, { tsx: await installed('tsx') });
    t.regex((await runProgram(folder, [node, 'app.mjs'])).stdout, /^loaded$/mu);
  },
);
