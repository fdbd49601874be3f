/** A TypeScript state machine that the latest release loaded still loads, with each compiler and each `target` of a project. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ExecutionContext } from 'ava';
import { packageRoot, runProgram, writeProgram } from '../apps/program.js';
import { toolsFolder } from '../apps/tools.js';
import { testRequiring } from '../support/requirements.js';
import { acceptedBreaks } from './accepted-breaks.js';
import { breakProblems } from './break-problems.js';
import { buildRelease, releaseFolder } from './build.js';
import { release } from './release.js';
import { history } from './sources.js';

const targets = ['none', 'es5', 'es2015', 'es2021', 'es2022', 'esnext'];

/** What precedes the class of a state machine, and an expression that is 5 if the feature works. */
const features: Readonly<Record<string, readonly [head: string, expression: string]>> = {
  plain: ['', '5'],
  mixin: [
    'class Five { five() { return 5; } }\nconst mixed: any = Object.assign({}, Five.prototype);',
    'mixed.five()',
  ],
  'called-class': ['class Five { n = 5; }\nconst own: any = {};\n(Five as any).call(own);', 'own.n'],
  iteration: ['let sum = 0;\nfor (const n of new Set([2, 3])) sum += n;', 'sum'],
  'array-like': ['let sum = 0;\nfor (const n of { 0: 5, length: 1 } as any) sum += n;', 'sum'],
  generator: ['function* five() { yield 5; }', '[...five()][0]'],
  'private-field': ['class Five { #n = 5; get n() { return this.#n; } }', 'new Five().n'],
  'native-base': ['class Five extends Map<number, number> {}', 'new Five([[0, 5]]).get(0)'],
  'error-base': ['class Five extends Error {}', '(new Five() instanceof Five ? 5 : 0)'],
  'super-getter': [
    'class Base { n = 5; get five() { return this.n; } }\nclass Five extends Base { get() { return super.five; } }',
    'new Five().get()',
  ],
  'top-level-await': ['const five = await Promise.resolve(5);', 'five'],
  decorator: ['const kept = (): void => {};\nclass Five { @kept five() { return 5; } }', 'new Five().five()'],
  'decorated-native-base': [
    'const kept = (): void => {};\nclass Five extends Map { @kept five() { return 5; } }',
    'new Five().five()',
  ],
  using: ['{\n  using unused = null;\n}', '5'],
};

/** Prints those of the named state machines that work. */
const program = `const [entry, ...names] = process.argv.slice(2);
const { Cluster } = await import(entry);
for (const name of names)
  try {
    const stateMachine = new URL(name + '.mts', import.meta.url);
    const cluster = await Cluster.start({ nodes: 1, engine: 'simulation', stateMachine });
    const { result } = await cluster.propose(0).finally(() => cluster.stop());
    if (result === 5) console.log(name);
  } catch {}
console.log('end');`;

const projects = new Map<string, object>(
  targets.map((target) => [target, target === 'none' ? {} : { target }]),
);
// The package with the helpers is not installed.
projects.set('es5-helpers', { target: 'es5', importHelpers: true });

const files: Record<string, string> = { 'load.mjs': program };
const machines: string[] = [];
for (const [project, compilerOptions] of projects) {
  files[`${project}/tsconfig.json`] = JSON.stringify({ compilerOptions });
  files[`${project}/index.ts`] = '';
  for (const [feature, [head, expression]] of Object.entries(features)) {
    // An enum needs a compiler also with type stripping. A decorator without one is compiled after a syntax error instead.
    const anEnum = feature === 'decorated-native-base' ? '' : 'enum Unused { One }';
    const machine = `export default class { apply() { return ${expression}; } snapshot() { return 0; } restore() {} }`;
    files[`${project}/${feature}.mts`] = [head, anEnum, machine].join('\n');
    machines.push(`${project}/${feature}`);
  }
}

buildRelease();

const compilers = ['typescript-4', 'typescript', 'typescript-6', 'tsx', 'vitest'] as const;
const flags = ['--strip-types', '--no-strip-types'] as const;

testRequiring(history)(
  `each state machine that ${release.version} loaded still loads, but for the accepted breaks`,
  async (t) => {
    t.timeout(900_000);
    const breaks: string[] = [];
    for (const compiler of compilers)
      for (const flag of flags)
        for (const name of await lostMachines(t, compiler, flag))
          breaks.push(`${compiler} with ${flag}: ${name}`);
    t.deepEqual(breakProblems('typescript', breaks, acceptedBreaks), []);
  },
);

/** Returns the state machines that work on the release, and not on this checkout. */
async function lostMachines(
  t: ExecutionContext,
  compiler: (typeof compilers)[number],
  flag: string,
): Promise<string[]> {
  const installed = join(await toolsFolder(compiler), 'node_modules', compiler);
  const folder = writeProgram(t, files, { [compiler.replace(/-\d$/u, '')]: installed });
  const working = async (checkout: string, names: readonly string[]): Promise<string[]> => {
    const entry = pathToFileURL(join(checkout, 'dist/src/index.js')).href;
    const { stdout, stderr } = await runProgram(folder, [
      process.execPath,
      flag,
      'load.mjs',
      entry,
      ...names,
    ]);
    const lines = stdout.trimEnd().split('\n');
    t.is(lines.pop(), 'end', stderr);
    return lines;
  };

  const loaded = await working(packageRoot, machines);
  t.true(loaded.includes('es2021/plain'), `${compiler} with ${flag}`);
  const failing = machines.filter((name) => !loaded.includes(name));
  return await working(releaseFolder, failing);
}
