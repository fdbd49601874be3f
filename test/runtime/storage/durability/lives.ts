/** Runs processes until they are killed, and tracks what they printed before. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Counts } from '../../../state-machines/in-order.js';

/** Starts a process, passes each output line to `onLine`, and waits until `onLine` has killed it. */
export async function liveAndDie(
  command: string,
  args: readonly string[],
  onLine: (line: string, kill: () => void) => void,
): Promise<void> {
  const life = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(life, 'exit');
  for await (const line of createInterface({ input: life.stdout })) {
    if (line !== '') onLine(line, () => life.kill('SIGKILL'));
  }
  const [, signal] = (await exited) as [number | null, string | null];
  if (signal !== 'SIGKILL') throw new Error('the child ended by itself');
}

/** The acknowledgements that the clients of `busy-cluster` received, across all its runs. */
export class Clients {
  /** The last number that was acknowledged, by client. */
  readonly #acknowledged = new Map<string, number>();

  /** How many numbers were acknowledged. */
  get acknowledged(): number {
    return [...this.#acknowledged.values()].reduce((sum, number) => sum + number, 0);
  }

  /** @returns the errors in the state machine's counts: commands that were lost or applied twice */
  take(line: string): string[] {
    const [what, ...words] = line.split(' ');
    if (what === 'acknowledged') this.#acknowledged.set(words[0] ?? '', Number(words[1]));
    if (what !== 'counted') return [];
    return this.wrongIn(JSON.parse(words.join(' ')) as Counts);
  }

  wrongIn({ last, wrong }: Counts): string[] {
    const lost = [...this.#acknowledged].filter(([client, number]) => (last[client] ?? 0) < number);
    return [
      ...wrong,
      ...lost.map(([client, number]) => `${client}: ${number} is lost, ${last[client]} is there`),
    ];
  }
}
