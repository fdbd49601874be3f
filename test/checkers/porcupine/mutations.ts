/**
 * `npm run judge:porcupine:mutants`: runs the check on broken copies of the project. A mutant counts as caught only when both checkers
 * call a history illegal. A crash or a failed assertion is not enough.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile, createLane } from '../../mutants/broken-copies.js';
import { temporaryFolder } from '../../cluster/support.js';
import { exitWithoutGo } from './checkers.js';

const trials: readonly (readonly [mutant: string, source: string, fault?: string])[] = [
  ['§6.4: a read needs no proof', 'simulation'],
  ['§6.4: a node serves a read before it has caught up', 'cluster', 'cutOff'],
  ['§6.3 a command is applied again', 'cluster', 'deafen'],
  ['§6.3 a command is applied again', 'replicas', 'deafen'],
  ['pitfall 15: commits an earlier term’s entry by counting', 'figure-8'],
  ['a node ignores the lease that it gave', 'replicas', 'cutOneLink'],
];

/**
 * No seed fixes the timing of real processes, so a fault is injected several times, in several histories if
 * necessary.
 */
const strikes = 4;
const mostSeeds = 8;

async function main(): Promise<boolean> {
  await using work = await temporaryFolder();
  const broken = compile(
    work.path,
    trials.map(([name]) => name),
  );
  const caught = trials.filter(([name, source, fault], at) => {
    const mutant = broken.find((one) => one.name === name);
    if (mutant === undefined) throw new Error(`There is no mutant "${name}"`);
    const lane = createLane(work.path, at);
    copyFileSync(mutant.compiled, join(lane, 'dist/src', mutant.file.replace(/ts$/u, 'js')));
    const aim = fault === undefined ? [] : ['--faults', ...Array.from({ length: strikes }, () => fault)];
    const finding = firstFinding(lane, ['--only', source, ...aim]);
    console.log(`${name}\n  ${finding ?? `${source}: SURVIVES`}`);
    return finding !== null;
  });
  console.log(`${caught.length} passed, ${trials.length - caught.length} failed`);
  return caught.length === trials.length;
}

function firstFinding(cwd: string, flags: readonly string[]): string | null {
  for (let seed = 1; seed <= mostSeeds; seed += 1) {
    const command = ['dist/test/checkers/porcupine/main.js', '--for', '0', '--seed', String(seed), ...flags];
    const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
    if (status !== 0 && status !== 1) throw new Error(`The check was interrupted. ${stderr}`);
    const finding = /^.*Porcupine: Illegal, own checker: Illegal$/mu.exec(stdout);
    if (status === 1 && finding !== null) return finding[0];
  }
  return null;
}

exitWithoutGo();
// Ctrl-C also reaches the child process. When the child exits, this process removes its folder and exits too.
process.on('SIGINT', () => {});
process.exitCode = (await main()) ? 0 : 1;
