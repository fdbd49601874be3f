/**
 * Logs from `/proc` when the members of a command are paused and killed. Neither the command nor its members write this
 * log, so it serves clusters and systems alike.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { nowMs } from './truth.js';

/** The time between two readings: whether a member was paused at its start, and how many were killed in it. */
interface Step {
  readonly ms: number;
  readonly isPaused: boolean;
  readonly kills: number;
}

/** The bit of SIGKILL among the pending signals. */
const sigkillBit = 0x100;
/** The kernel's flags `PF_EXITING` and `PF_SIGNALED`. */
const exitFlags = 0x404;

/** Reads from construction until disposal. */
export class KernelLog implements Disposable {
  readonly #marker: string;
  readonly #steps: Step[] = [];
  readonly #members = new Set<string>();
  readonly #killed = new Set<string>();
  readonly #timers = [setInterval(() => this.#findMembers(), 200), setInterval(() => this.#readMembers(), 5)];
  #last = { atMs: nowMs(), isPaused: false };

  /** @param marker A text in the arguments of the command, and of no other process. */
  constructor(marker: string) {
    this.#marker = marker;
  }

  /** Returns the kills from the first pause to the last, which omits the cleanup, and the shares that fell into pauses. */
  shares(): { readonly kills: number; readonly ofKills: number; readonly ofTime: number } {
    const states = this.#steps.map(({ isPaused }) => isPaused);
    const all = this.#steps.slice(states.indexOf(true), states.lastIndexOf(true));
    const paused = all.filter(({ isPaused }) => isPaused);
    const kills = sumOf(all, 'kills');
    return { kills, ofKills: sumOf(paused, 'kills') / kills, ofTime: sumOf(paused, 'ms') / sumOf(all, 'ms') };
  }

  [Symbol.dispose](): void {
    this.#timers.forEach(clearInterval);
  }

  #findMembers(): void {
    for (const pid of readdirSync('/proc')) {
      if (!/^\d+$/u.test(pid) || this.#members.has(pid) || this.#killed.has(pid)) continue;
      const isMember = /\/(?:node-process|service)\.js/u.test(read(pid, 'cmdline'));
      if (isMember && this.#belongsToCommand(pid)) this.#members.add(pid);
    }
  }

  #belongsToCommand(pid: string): boolean {
    const parent = statOf(pid)?.[1];
    return (
      parent !== undefined &&
      (read(parent, 'cmdline').includes(this.#marker) || this.#belongsToCommand(parent))
    );
  }

  #readMembers(): void {
    const now = { atMs: nowMs(), isPaused: false };
    const killedBefore = this.#killed.size;
    for (const pid of this.#members) {
      const state = stateOf(pid);
      now.isPaused ||= state === 'paused';
      if (state !== 'killed') continue;
      this.#members.delete(pid);
      this.#killed.add(pid);
    }
    const { atMs, isPaused } = this.#last;
    this.#steps.push({ ms: now.atMs - atMs, isPaused, kills: this.#killed.size - killedBefore });
    this.#last = now;
  }
}

/** A process counts as killed from the signal on, because its exit can take long on a busy machine. */
function stateOf(pid: string): 'running' | 'paused' | 'killed' {
  const fields = statOf(pid);
  if (fields === undefined || Number(fields[6]) & exitFlags || Number(fields[28]) & sigkillBit)
    return 'killed';
  return fields[0] === 'T' ? 'paused' : 'running';
}

/** Returns the fields that follow the name of the process. */
function statOf(pid: string): string[] | undefined {
  return read(pid, 'stat').split(') ')[1]?.split(' ');
}

/** Returns nothing if the process is gone. */
function read(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

function sumOf(steps: readonly Step[], figure: 'ms' | 'kills'): number {
  return steps.reduce((sum, step) => sum + step[figure], 0);
}
