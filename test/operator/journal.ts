/**
 * The state machine of the operator test: a list of all written values. `read` only shows the leader's state,
 * so each instance also posts a digest of its own state to its process when it applies a probe.
 */
import { createHash } from 'node:crypto';
import { BroadcastChannel } from 'node:worker_threads';
import type { StateMachine } from '../../src/runtime/machine/state-machine.js';

export interface Write {
  readonly value: string;
  /** The oldest release of this class that knows the command. */
  readonly needs?: number;
  readonly isProbe?: boolean;
  /** Makes the log entry longer, and is not kept. */
  readonly padding?: string;
}

export interface Written {
  readonly position: number;
  readonly release: 'correct' | 'defective';
}

const release = Number(process.env['JOURNAL_RELEASE']);
const isDefective = process.env['JOURNAL_DEFECTIVE'] === 'true';
const digests = new BroadcastChannel('digests');
digests.unref();

export default class Journal implements StateMachine<Write, Written, null, string[]> {
  #values: string[] = [];
  #needs = 1;

  apply({ value, needs = 1, isProbe = false }: Write): Written {
    this.#require(needs);
    const position = this.#values.push(value) - 1;
    if (isProbe)
      digests.postMessage({ value, digest: createHash('sha1').update(this.#values.join()).digest('hex') });
    return { position, release: isDefective ? 'defective' : 'correct' };
  }

  query(): string[] {
    return this.#values;
  }

  snapshot(): { readonly needs: number; readonly values: string[] } {
    return { needs: this.#needs, values: [...this.#values] };
  }

  restore(snapshot: unknown): void {
    const { needs, values } = snapshot as ReturnType<Journal['snapshot']>;
    this.#require(needs);
    this.#values = values;
  }

  #require(needs: number): void {
    if (needs > release) throw Object.assign(new Error(`needs release ${needs}`), { code: 'unknownCommand' });
    this.#needs = Math.max(this.#needs, needs);
  }
}
