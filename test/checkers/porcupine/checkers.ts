/** Porcupine, the project's own linearizability checker, and their combined outcome for a history. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import { checkLinearizability, type Operation } from '../../../src/checks/oracles/linearizability.js';
import { lockKey, type History } from './history.js';

/** Porcupine's verdict names. `Unknown` means that the checker timed out. */
type Verdict = 'Ok' | 'Illegal' | 'Unknown';

export interface Verdicts {
  readonly porcupine: Verdict;
  readonly own: Verdict;
}

export type Outcome = 'passed' | 'failed' | 'undecided' | 'too few replies';

/** A history needs at least this many completed reads, writes and compare-and-sets each to pass. */
const minReplies = 5;

/** Without the variable, Go would download the version of `go.mod` by itself. */
const inModule = {
  cwd: fileURLToPath(new URL('../../../../test/checkers/porcupine/', import.meta.url)),
  env: { ...process.env, GOTOOLCHAIN: 'local' },
};

/** Whether Go is installed, and as new as `go.mod` requires. */
function hasGo(): boolean {
  return spawnSync('go', ['list', '-m', 'go'], inModule).status === 0;
}

/** If Go is missing or too old, prints a message and exits the process, with a failure in CI. */
export function exitWithoutGo(): void {
  if (hasGo()) return;
  console.error('Nothing was judged: Porcupine needs Go 1.27 or later on the PATH.');
  process.exit(process.env['CI'] === 'true' ? 1 : 0);
}

export class Checkers {
  readonly #program: string;

  /** Compiles `main.go` into that folder. */
  constructor(folder: string) {
    this.#program = join(folder, 'porcupine');
    execFileSync('go', ['build', '-buildvcs=false', '-o', this.#program, '.'], inModule);
  }

  judge(operations: readonly Operation[], limitMs = 20_000): Verdicts {
    return { porcupine: this.#run(operations, `-limit=${limitMs}ms`), own: ownVerdict(operations, limitMs) };
  }

  /** Writes Porcupine's visualization of an illegal history. */
  draw(operations: readonly Operation[], file: string): void {
    this.#run(operations, `-picture=${file}`);
  }

  #run(operations: readonly Operation[], flag: string): Verdict {
    if (operations.length === 0) return 'Ok';
    const input = JSON.stringify({ operations });
    return execFileSync(this.#program, [flag], { input, encoding: 'utf8' }).trim() as Verdict;
  }
}

function ownVerdict(operations: readonly Operation[], timeout: number): Verdict {
  const check = (): Verdict => (checkLinearizability(operations).linearizable ? 'Ok' : 'Illegal');
  try {
    return runInNewContext('check()', { check }, { timeout }) as Verdict;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return 'Unknown';
    throw error;
  }
}

export function outcomeOf({ operations, problems, givenUp }: History, { porcupine, own }: Verdicts): Outcome {
  if (porcupine === 'Illegal' || own === 'Illegal' || problems.length > 0) return 'failed';
  if (porcupine !== 'Ok' || own !== 'Ok' || givenUp !== undefined) return 'undecided';
  const completed = operations.filter(({ key, returnedAt }) => key !== lockKey && returnedAt !== null);
  const counts = ['read', 'write', 'cas'].map(
    (wanted) => completed.filter(({ kind }) => kind === wanted).length,
  );
  return Math.min(...counts) < minReplies ? 'too few replies' : 'passed';
}
