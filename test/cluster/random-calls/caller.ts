/** Issues the calls of a run without awaiting them, and checks how and when each one settles. */
import { inspect } from 'node:util';
import { clientOf } from '../../../src/cluster/cluster.js';
import { ElectorateError, type Cluster } from '../../../src/index.js';
import { peekMs } from '../../../src/runtime/client/nodes.js';
import { calls, type CallName, type Context } from './calls.js';
import type { Step } from './scenario.js';

/** What a run has found and done. */
export interface Report {
  readonly problems: string[];
  /** One line for each call and each outcome, with its virtual time. */
  readonly trace: string[];
  /** One entry such as `propose: outcomeUnknown` for each outcome, and one for each check that the run reached. */
  readonly covered: string[];
}

export interface Pending {
  readonly call: CallName;
  readonly label: string;
  readonly settled: Promise<void>;
}

/** Lets a simulated cluster run until exactly this time. `sleep` would round it up to whole milliseconds. */
export function runUntil<M>(cluster: Cluster<M>, atMs: number): Promise<void> {
  const { engine } = clientOf(cluster);
  return engine.during(new Promise((resolve) => engine.platform.at?.(atMs, resolve)));
}

export class Caller {
  readonly pending: Set<Pending> = new Set();
  /** Whether the scenario has called `stop`. */
  isStopped = false;
  readonly #context: Context;
  readonly #report: Report;
  #lastLeader = 'n1';
  #count = 0;

  constructor(context: Context, report: Report) {
    this.#context = context;
    this.#report = report;
  }

  get nowMs(): number {
    return clientOf(this.#context.cluster).engine.platform.nowMs();
  }

  note(text: string): void {
    this.#report.trace.push(`${this.nowMs.toFixed(2).padStart(9)} ${text}`);
  }

  issue(step: Omit<Step, 'afterMs'>): void {
    const { cluster } = this.#context;
    const leader = (this.#lastLeader = clientOf(cluster).nodes.current?.id ?? this.#lastLeader);
    const followers = cluster.nodeIds.filter((id) => id !== leader);
    const roles: Partial<Record<string, string[]>> = {
      leader: [leader],
      follower: [followers[step.variant % followers.length] ?? leader],
      followers,
    };
    for (const id of roles[step.node] ?? [step.node]) this.#issueAt(id, step);
  }

  #issueAt(id: string, { call, variant, timeoutMs, abortMs }: Omit<Step, 'afterMs'>): void {
    const { run, errors, waitsFor } = calls[call];
    const label = `#${(this.#count += 1)} ${call}(${id}, ${variant})`;
    const abort = new AbortController();
    if (abortMs === 0) abort.abort();
    else if (abortMs !== undefined)
      clientOf(this.#context.cluster).engine.platform.at?.(this.nowMs + abortMs, () => abort.abort());
    const limits = {
      ...(timeoutMs !== undefined && { timeoutMs }),
      ...(abortMs !== undefined && { signal: abort.signal }),
    };
    const startMs = this.nowMs;
    // After a timeout, the call asks the nodes for its diagnosis.
    const timeout = timeoutMs ?? Infinity;
    const aborted = abortMs ?? Infinity;
    const dueMs = startMs + (timeout <= aborted ? timeout + peekMs : aborted) + 3;

    const outcomeOf = (error: unknown): string | null => {
      if (abort.signal.aborted && error === abort.signal.reason) return 'aborted';
      if (!(error instanceof ElectorateError)) return null;
      const isAllowed =
        errors.includes(error.code) ||
        (error.code === 'clusterStopped' && this.isStopped) ||
        (error.code === 'timedOut' && this.nowMs >= startMs + (timeoutMs ?? 30_000));
      return isAllowed ? error.code : null;
    };
    const finish = (outcome: string): void => {
      this.pending.delete(pending);
      this.note(`${label} → ${outcome}`);
      this.#report.covered.push(`${call}: ${outcome}`);
      if ((waitsFor === 'leader' || waitsFor === 'node') && this.nowMs > dueMs)
        this.#report.problems.push(`${label} outlasted its limit`);
    };

    this.note(`${label} ${JSON.stringify({ timeoutMs, abortMs })}`.replace(' {}', ''));
    if (call === 'stop') this.isStopped = true;
    const settled = (async () => await run(this.#context, { id, variant, limits }))().then(
      () => finish('resolved'),
      (error: unknown) => {
        const outcome = outcomeOf(error);
        if (outcome === null) this.#report.problems.push(`${label} failed with ${inspect(error)}`);
        finish(outcome ?? 'undocumented');
      },
    );
    const pending = { call, label, settled };
    this.pending.add(pending);
  }
}
