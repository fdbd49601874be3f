/** Compiles mutants of `all.ts`, and makes the copies of the project that they are put into. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { mutants } from './all.js';
import { linkPackages, packagePath } from '../support/packages.js';

export interface Broken {
  readonly name: string;
  readonly file: string;
  /** Where the broken file was compiled to. */
  readonly compiled: string;
}

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** Writes each mutant whose file or name has one of the words beside its original and compiles them all at once. */
export function compile(work: string, words: readonly string[]): Broken[] {
  const source = join(work, 'src');
  for (const room of new Set(Object.keys(mutants).map(dirname))) {
    cpSync(join(root, 'src', room), join(source, room), { recursive: true });
  }
  const broken: Broken[] = [];
  for (const [file, list] of Object.entries(mutants)) {
    const original = readFileSync(join(source, file), 'utf8');
    for (const [name, from, to] of list) {
      const found = original.split(from).length - 1;
      if (found !== 1)
        throw new Error(`Expected the text of "${name}" once in ${file}, found it ${found} times: ${from}`);
      if (!words.some((word) => `${file} ${name}`.includes(word))) continue;
      const stem = `${file.slice(0, -'.ts'.length)}.${broken.length}`;
      writeFileSync(
        join(source, `${stem}.ts`),
        original.replace(from, () => to),
      );
      broken.push({ name, file, compiled: join(work, 'broken', `${stem}.js`) });
    }
  }
  const compilerOptions = {
    noCheck: true,
    verbatimModuleSyntax: true,
    target: 'es2022',
    module: 'nodenext',
    types: [],
    rootDir: 'src',
    outDir: 'broken',
  };
  writeFileSync(join(work, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(work, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['src'] }));
  tsc('-p', work);
  return broken;
}

/** Makes a compiled copy of the project, and returns its folder. */
export function createLane(work: string, index: number): string {
  const lane = join(work, `lane-${index}`);
  mkdirSync(lane);
  cpSync(join(root, 'dist'), join(lane, 'dist'), { recursive: true });
  // A bundle would not load the broken file, so each thread imports its compiled modules, without the code cache.
  const bundles = join(lane, 'dist/workers/bundled');
  rmSync(join(bundles, 'package.json'));
  for (const name of readdirSync(bundles).filter((file) => file.endsWith('.js')))
    writeFileSync(join(bundles, name), `import '../${name.replace('cached-node', 'raft-node')}';\n`);
  for (const stem of ['cluster/cluster', 'replica/replica'])
    cpSync(join(lane, `dist/src/${stem}.unbundled.js`), join(lane, `dist/src/${stem}.js`));
  // Tests read their transcripts, their plans, the manual and the published data from the source tree.
  for (const folder of ['test', 'docs', 'examples', 'data'])
    symlinkSync(join(root, folder), join(lane, folder), 'junction');
  for (const page of readdirSync(root).filter((file) => file.endsWith('.md')))
    cpSync(join(root, page), join(lane, page));
  linkPackages(lane);
  writeFileSync(join(lane, 'package.json'), '{ "type": "module" }');
  return lane;
}

function tsc(...words: string[]): void {
  execFileSync(process.execPath, [packagePath('typescript', 'bin/tsc'), ...words], {
    stdio: 'inherit',
  });
}
