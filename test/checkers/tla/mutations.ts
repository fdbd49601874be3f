/** Records histories of broken copies of the code. Only a rejection by TLC counts, and only at the action that was broken. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compile, createLane } from '../../mutants/broken-copies.js';
import type * as Recording from './record.js';
import { describeRejection, TraceChecker } from './traces.js';

const trials = [
  ['§6.4: a read needs no proof', 'AnswerRead'],
  ['§6.3 a command is applied again', 'AnswerCommand'],
  ['pitfall 15: commits an earlier term’s entry by counting', 'Commit'],
  ['a vote inside the lease', 'Receive'],
] as const;

/** Seeds are tried from 1 upward, because a change to the simulation changes each seed's history. */
const mostSeeds = 100;

/** Whether TLC rejects a history of every mutant. */
export async function checkMutants(work: string): Promise<boolean> {
  const broken = compile(
    work,
    trials.map(([name]) => name),
  );
  const checker = new TraceChecker(work);
  let caught = 0;
  for (const [at, [name, action]] of trials.entries()) {
    const mutant = broken.find((one) => one.name === name);
    if (mutant === undefined) throw new Error(`There is no mutant "${name}"`);
    const dist = join(createLane(work, at), 'dist');
    copyFileSync(mutant.compiled, join(dist, 'src', mutant.file.replace(/ts$/u, 'js')));
    const { planOf, record } = (await import(
      pathToFileURL(join(dist, 'test/checkers/tla/record.js')).href
    )) as typeof Recording;
    let finding: string | null = null;
    for (let seed = 1; seed <= mostSeeds && finding === null; seed += 1) {
      const rejection = await checker.check(record(planOf(seed, 'mixed')).lines);
      if (rejection?.line.action === action && !rejection.reason.startsWith('TLC has failed'))
        finding = describeRejection(seed, rejection);
    }
    console.log(`mutant "${name}": ${finding ?? 'SURVIVES'}`);
    if (finding !== null) caught += 1;
  }
  await checker.close();
  return caught === trials.length;
}
