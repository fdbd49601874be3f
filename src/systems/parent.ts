/**
 * A helper process that is the parent of all processes of a group. When its IPC channel closes, it kills them and
 * removes their folder. They stay in the command's session and process group, so that they share its CPU time and
 * its job control.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { ignoreInterruptions } from '../base/process/child-process.js';
import { killTree, sendSignal, stopTree, treeOf, usersOfFolder } from '../base/process/process-tree.js';
import { sharedNowMs } from '../base/time/clock.js';
import type { Signal } from '../cluster/hosts/node-process.js';
import { messageOf } from '../base/errors.js';

export interface Program {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Whether the process waits for `release` before it executes the program. */
  readonly isHeld?: boolean;
}

export type ParentCommand = { readonly name: string } & (
  | Program
  | { readonly signal: Signal }
  | { readonly release: true }
);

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
  readonly release: () => void;
  /** The last signal that was sent on command. */
  signal: Signal | null;
}

/** Creates the folder, and executes commands until the IPC channel closes. */
export async function serveAsParent(folder: string): Promise<void> {
  ignoreInterruptions();
  const children = new Map<string, Child>();
  // A shell's `fg` resumes every process of the command, including a member that is meant to hang.
  process.on('SIGCONT', () => {
    for (const { pid, signal } of children.values()) if (signal === 'SIGSTOP') stopTree(pid);
  });
  mkdirSync(folder, { mode: 0o700 });
  process.on('message', (command: ParentCommand) => {
    const { name } = command;
    if ('program' in command) start(command, folder, children);
    const child = children.get(name);
    if (child === undefined) return;
    if ('release' in command) child.release();
    // A fault hits a wrapper script together with its children. Finding them is not part of the measured time.
    const tree = treeOf(child.pid);
    const atMs = sharedNowMs();
    if ('signal' in command) {
      if (child.signal !== 'SIGKILL') child.signal = command.signal;
      for (const pid of tree) sendSignal(pid, command.signal);
    }
    report({ type: 'done', name, pid: child.pid, atMs });
  });
  report({ type: 'ready' });
  if (process.connected) await once(process, 'disconnect');
  for (const { pid } of children.values()) killTree(pid);
  for (const pid of usersOfFolder(folder)) killTree(pid);
  await Promise.all([...children.values()].map(({ exited }) => exited));
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

function start(command: ParentCommand & Program, folder: string, children: Map<string, Child>): void {
  const { name, isHeld = false } = command;
  const { program, args, env } = isHeld ? heldByShell(command) : command;
  const child = spawn(program, args, {
    cwd: folder,
    env: { PATH: process.env['PATH'], TMPDIR: folder, ...env },
    stdio: [isHeld ? 'pipe' : 'ignore', 'pipe', 'pipe'],
  });
  child.on('error', (error) =>
    report({ type: 'ended', name, reason: `can't be started: ${messageOf(error)}` }),
  );
  const { pid } = child;
  if (pid === undefined) return;
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-600)));
  const release = (): void => void child.stdin?.on('error', () => {}).end('\n');
  const kept: Child = { pid, release, exited: once(child, 'exit'), signal: null };
  children.set(name, kept);
  child.once('exit', (code, signal) => {
    children.delete(name);
    const last = output.trim().replaceAll(/\s+/gu, ' ') || 'none';
    const reason = `exited unexpectedly with ${signal ?? code}. Its last output: ${last}`;
    report({ type: 'ended', name, reason: kept.signal === 'SIGKILL' ? null : reason });
  });
}

/** Wraps a program in a shell that waits for a line of input, and then becomes the program. */
function heldByShell({ program, args, env }: Program): Program {
  // A shell may drop the variables whose names it cannot use, such as `node.name`.
  const dropped = Object.entries(env).filter(([name]) => !/^[a-z_]\w*$/iu.test(name));
  const restore =
    dropped.length === 0 ? [] : ['/usr/bin/env', ...dropped.map((variable) => variable.join('='))];
  return {
    program: '/bin/sh',
    args: ['-c', 'read -r _ && exec "$@" </dev/null', 'sh', ...restore, program, ...args],
    env,
  };
}

function report(event: ParentEvent): void {
  process.send?.(event, () => {});
}
