/**
 * A helper process that is the parent of all processes of a group. When its IPC channel closes, it kills them and
 * removes their folder. They stay in the command's session and process group, so that they share its CPU time and
 * its job control.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { heldSleep } from '../../base/time/held-timers.js';
import { ignoreInterruptions } from '../../base/process/child-process.js';
import {
  blockUntilStopped,
  killTree,
  sendSignal,
  stopTree,
  treeOf,
  usersOfFolder,
} from '../../base/process/process-tree.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { Signal } from '../../cluster/hosts/node-process.js';
import { messageOf } from '../../base/errors.js';

export interface Program {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Whether the process waits for `release` before it executes the program. */
  readonly isHeld?: boolean;
}

export type ParentCommand =
  | ({ readonly name: string } & (Program | { readonly signal: Signal } | { readonly release: true }))
  | { readonly sendLogs: true };

/** How a process ended without being killed on command. */
export interface Exit {
  /** The exit code or the signal. */
  readonly status: number | string;
  readonly afterMs: number;
  /** The end of what it printed since it was last started. */
  readonly output: string;
}

/** Each command gets one `done`, in order. Its `pid` is null if the process does not run. */
export type ParentEvent =
  | { readonly type: 'ready' }
  | { readonly type: 'done'; readonly pid: number | null; readonly atMs: number }
  | { readonly type: 'logs'; readonly logs: readonly (readonly [name: string, text: string])[] }
  | { readonly type: 'unstartable'; readonly name: string; readonly reason: string }
  | { readonly type: 'ended'; readonly name: string; readonly exit: Exit | null };

/** The log of a process keeps this many of its last characters, across restarts. */
const maxLogLength = 256 * 1024;
/** An error shows this many, which is enough for a stack trace with its causes. */
const maxOutputLength = 6_000;
/** A process can exit before its last output has been read, but a descendant may keep its pipes open for good. */
const lastOutputMs = 200;
/** A process that has used up its CPU quota stops only in its next period, but it does not run until then either. */
const stopLimitMs = 100;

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
  const logs = new Map<string, string>();
  // A shell's `fg` resumes every process of the command, including a member that is meant to hang.
  process.on('SIGCONT', () => {
    for (const { pid, signal } of children.values()) if (signal === 'SIGSTOP') stopTree(pid);
  });
  mkdirSync(folder, { mode: 0o700 });
  process.on('message', (command: ParentCommand) => {
    if ('sendLogs' in command)
      return report({ type: 'logs', logs: [...logs].map(([name, log]) => [name, log.slice(-maxLogLength)]) });
    if ('program' in command) start(command, folder, children, logs);
    const child = children.get(command.name);
    if (child === undefined) return report({ type: 'done', pid: null, atMs: sharedNowMs() });
    if ('release' in command) child.release();
    // A fault hits a wrapper script together with its children. Finding them is not part of the measured time.
    const tree = treeOf(child.pid);
    const atMs = sharedNowMs();
    if ('signal' in command) {
      if (child.signal !== 'SIGKILL') child.signal = command.signal;
      for (const pid of tree) sendSignal(pid, command.signal);
      // A leader that still runs could acknowledge the first write after its fault, and so hide the outage.
      if (command.signal === 'SIGSTOP') blockUntilStopped(tree, stopLimitMs);
    }
    report({ type: 'done', pid: child.pid, atMs });
  });
  report({ type: 'ready' });
  if (process.connected) await once(process, 'disconnect');
  for (const { pid } of children.values()) killTree(pid);
  for (const pid of usersOfFolder(folder)) killTree(pid);
  await Promise.all([...children.values()].map(({ exited }) => exited));
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

function start(
  command: Program & { readonly name: string },
  folder: string,
  children: Map<string, Child>,
  logs: Map<string, string>,
): void {
  const { name, isHeld = false } = command;
  const { program, args, env } = isHeld ? heldByShell(command) : command;
  const child = spawn(program, args, {
    cwd: folder,
    env: { PATH: process.env['PATH'], TMPDIR: folder, ...env },
    stdio: [isHeld ? 'pipe' : 'ignore', 'pipe', 'pipe'],
  });
  child.on('error', (error) => report({ type: 'unstartable', name, reason: messageOf(error) }));
  const { pid } = child;
  if (pid === undefined) return;
  const startedMs = sharedNowMs();
  let printed = 0;
  const append = (text: string): void => {
    const log = (logs.get(name) ?? '') + text;
    // Cutting copies the string, so it happens only now and then.
    logs.set(name, log.length > 2 * maxLogLength ? log.slice(-maxLogLength) : log);
    printed += text.length;
  };
  for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', append);
  const closed = new Promise((resolve) => child.once('close', resolve));
  const release = (): void => void child.stdin?.on('error', () => {}).end('\n');
  const kept: Child = { pid, release, exited: once(child, 'exit'), signal: null };
  children.set(name, kept);
  child.once('exit', async (code, signal) => {
    children.delete(name);
    if (kept.signal === 'SIGKILL') return report({ type: 'ended', name, exit: null });
    const afterMs = sharedNowMs() - startedMs;
    await Promise.race([closed, heldSleep(lastOutputMs)]);
    const output = printed === 0 ? '' : (logs.get(name) ?? '').slice(-Math.min(printed, maxOutputLength));
    report({ type: 'ended', name, exit: { status: signal ?? code ?? 0, afterMs, output } });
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
