/**
 * A helper process that is the parent of all processes of a group. Its IPC channel closes however the command
 * ends, even by SIGKILL. It then kills its children and removes their folder. It signals only its own
 * children and their process groups.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { sharedNowMs } from '../base/clock.js';
import type { Signal } from '../cluster/hosts/node-process.js';
import { messageOf } from '../base/errors.js';

export interface Program {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

export type ParentCommand = { readonly name: string } & (Program | { readonly signal: Signal });

/**
 * `done` acknowledges a command. `ended` has a `reason` only if the process exited without being killed on
 * command.
 */
export type ParentEvent =
  | { readonly type: 'ready' }
  | { readonly type: 'done'; readonly name: string; readonly pid: number; readonly atMs: number }
  | { readonly type: 'ended'; readonly name: string; readonly reason: string | null };

interface Child {
  readonly pid: number;
  readonly exited: Promise<unknown>;
  isKilled: boolean;
}

/** Creates the folder, and executes commands until the IPC channel closes. */
export async function serveAsParent(folder: string): Promise<void> {
  // Ignore these signals. A service manager signals all processes at once, and this one must survive to clean
  // up.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
  const children = new Map<string, Child>();
  mkdirSync(folder, { mode: 0o700 });
  process.on('message', (command: ParentCommand) => {
    const { name } = command;
    if ('program' in command) start(command, folder, children);
    const child = children.get(name);
    if (child === undefined) return;
    const atMs = sharedNowMs();
    if ('signal' in command) {
      child.isKilled ||= command.signal === 'SIGKILL';
      signalGroup(child.pid, command.signal);
    }
    report({ type: 'done', name, pid: child.pid, atMs });
  });
  report({ type: 'ready' });
  if (process.connected) await once(process, 'disconnect');
  for (const { pid } of children.values()) signalGroup(pid, 'SIGKILL');
  await Promise.all([...children.values()].map(({ exited }) => exited));
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

function start(
  { name, program, args, env }: ParentCommand & Program,
  folder: string,
  children: Map<string, Child>,
): void {
  const child = spawn(program, args, {
    cwd: folder,
    env: { PATH: process.env['PATH'], TMPDIR: folder, ...env },
    // Use a separate process group, so that a fault hits a wrapper script together with its children.
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  child.on('error', (error) =>
    report({ type: 'ended', name, reason: `can't be started: ${messageOf(error)}` }),
  );
  const { pid } = child;
  if (pid === undefined) return;
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-600)));
  const kept = { pid, exited: once(child, 'exit'), isKilled: false };
  children.set(name, kept);
  child.once('exit', (code, signal) => {
    signalGroup(pid, 'SIGKILL');
    children.delete(name);
    const last = output.trim().replaceAll(/\s+/gu, ' ') || 'none';
    const reason = `exited unexpectedly with ${signal ?? code}. Its last output: ${last}`;
    report({ type: 'ended', name, reason: kept.isKilled ? null : reason });
  });
}

/** Signals the process group whose leader is `pid`. */
export function signalGroup(pid: number, signal: Signal): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // All processes of the group have already exited.
  }
}

function report(event: ParentEvent): void {
  process.send?.(event, () => {});
}
