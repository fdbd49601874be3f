/** Validates recorded histories against the specification with TLC. */
import { createInterface } from 'node:readline';
import type { Line } from './record.js';
import { startTlc, type Tlc } from './tlc.js';
import { encode, show } from './values.js';

export interface Rejection {
  readonly line: Line;
  readonly reason: string;
}

/** TLC keeps a record of each state, so it is restarted after this many lines. */
const mostLines = 2_000_000;

export class TraceChecker {
  readonly #work: string;
  #running: { readonly tlc: Tlc; readonly output: AsyncIterator<string>; lines: number } | null = null;

  constructor(work: string) {
    this.#work = work;
  }

  /**
   * Resolves with null only when TLC has said that it took the last line.
   * @throws Error when TLC ends before it has read a line of this history.
   */
  async check(lines: readonly Line[]): Promise<Rejection | null> {
    if ((this.#running?.lines ?? 0) > mostLines) await this.close();
    const running = (this.#running ??= this.#start());
    running.tlc.stdin.write(lines.map((line) => `${encode(line)}\n`).join(''));
    let said = '';
    for (let next = await running.output.next(); next.done !== true; next = await running.output.next()) {
      if (next.value === 'told: "accepted"') {
        running.lines += lines.length;
        return null;
      }
      said += `${next.value}\n`;
    }
    this.#running = null;
    const line = lines[Number(/^lines read: (\d+)$/mu.exec(said)?.[1]) - running.lines - 1];
    if (line === undefined) throw new Error(`TLC has failed:\n${said}`);
    if (!said.includes('No error has been found')) return { line, reason: `TLC has failed:\n${said}` };
    return { line, reason: /^told: (.*)$/mu.exec(said)?.[1] ?? 'the action is not enabled' };
  }

  /** Like `check`, but ends TLC and resolves with `undecided` when the history takes longer than the limit. */
  async checkWithin(lines: readonly Line[], limitMs: number): Promise<Rejection | null | 'undecided'> {
    const limit = AbortSignal.timeout(limitMs);
    const end = (): void => void this.#running?.tlc.kill('SIGKILL');
    limit.addEventListener('abort', end);
    try {
      const rejection = await this.check(lines);
      return limit.aborted && rejection !== null ? 'undecided' : rejection;
    } catch (error) {
      if (limit.aborted) return 'undecided';
      throw error;
    } finally {
      limit.removeEventListener('abort', end);
    }
  }

  async close(): Promise<void> {
    if (this.#running === null) return;
    const { tlc, output } = this.#running;
    this.#running = null;
    tlc.stdin.end();
    while ((await output.next()).done !== true);
  }

  #start(): { tlc: Tlc; output: AsyncIterator<string>; lines: number } {
    const tlc = startTlc(this.#work, 'Trace', ['VIEW View']);
    // TLC reads no further than a line that it rejects.
    tlc.stdin.on('error', () => {});
    return { tlc, output: createInterface(tlc.stdout)[Symbol.asyncIterator](), lines: 0 };
  }
}

export function describeRejection(seed: number, { line, reason }: Rejection): string {
  const { action, step, node, ...shown } = line;
  return `rejected: seed ${seed}, step ${step}, node ${node}, ${action}\n  code: ${show(shown)}\n  TLC: ${reason}`;
}
