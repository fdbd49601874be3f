/**
 * Finds and signals a process together with its descendants. Node.js can give a child its own process group only
 * along with its own session, which would take it out of the command's job control and, on Linux, out of the
 * command's share of the CPU. Our children therefore stay in the command's group, and are found by parentage.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { promisify } from 'node:util';
import { parseSchedstat, type ThreadTimes } from '../cpu/readings.js';

export interface ProcessEntry {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** The command line, if the entry comes from `ps`. */
  readonly command?: string | undefined;
}

/** The argument that marks a watchdog, which has to outlive the tree that started it. */
export const watchdogMark = 'electorate-watchdog';

const tableFlags = ['-ww', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid=', '-o', 'command='];
const psOptions = { encoding: 'utf8', maxBuffer: 2 ** 26 } as const;

/**
 * Lists a process and its descendants, parents first, whatever their process group or session. Only a watchdog is
 * left out. On Windows, where children end with their parent, the list has only the process itself.
 *
 * @param visit Called with each process before its children are looked up.
 * @param listed A result of {@link listWithPs} to use instead of asking the system.
 */
export function treeOf(
  root: number,
  visit: (pid: number) => void = () => {},
  listed?: readonly ProcessEntry[],
): number[] {
  visit(root);
  const table = listed ?? (listsChildren() ? null : processTable());
  const tree = [root];
  for (const parent of tree) {
    for (const child of table?.filter((entry) => entry.parent === parent) ?? childrenOf(parent)) {
      if (isWatchdog(child)) continue;
      visit(child.pid);
      tree.push(child.pid);
    }
  }
  return tree;
}

/** Suspends a process and its descendants, and lists them. Each is stopped first, so that it starts no more children. */
export function stopTree(root: number): number[] {
  return treeOf(root, (pid) => sendSignal(pid, 'SIGSTOP'));
}

function isRunning(pid: number): boolean {
  return listOrEmpty(`/proc/${pid}/task`).some((thread) => /^[RS]$/u.test(statOf(Number(thread))[0] ?? ''));
}

/**
 * Blocks this thread until every thread of these processes has stopped, or for at most `limitMs`. SIGSTOP reaches one
 * thread of a process, and the others run on until that one gets a CPU. Outside Linux, it returns at once.
 */
export function blockUntilStopped(pids: readonly number[], limitMs: number): void {
  const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  for (let leftMs = limitMs; leftMs > 0 && pids.some(isRunning); leftMs -= 1) Atomics.wait(cell, 0, 0, 1);
}

/** Kills a process and its descendants, even stopped ones, and lists them. */
export function killTree(root: number): number[] {
  const tree = stopTree(root);
  for (const pid of tree) sendSignal(pid, 'SIGKILL');
  return tree;
}

/** Returns false if the process is gone, or if the system lacks the signal. */
export function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** Whether a process still runs. A zombie does not, and in a container it may never be reaped. */
export function isAlive(pid: number): boolean {
  return sendSignal(pid, 0) && (statOf(pid)[0] !== 'Z' || listOrEmpty(`/proc/${pid}/task`).length > 1);
}

/**
 * Lists the processes whose `TMPDIR` is this folder, on Linux and macOS. A process inherits that variable, so this
 * also finds a descendant whose parent has exited.
 */
export function usersOfFolder(folder: string): number[] {
  const variable = `TMPDIR=${folder}`;
  if (process.platform !== 'darwin')
    return procIds().filter((pid) => readOrEmpty(`/proc/${pid}/environ`).split('\0').includes(variable));
  return ps('-E', '-ww', '-o', 'pid=', '-o', 'command=')
    .split('\n')
    .filter((line) => `${line} `.includes(` ${variable} `))
    .map((line) => Number.parseInt(line, 10));
}

/** Lists all processes without blocking this thread. The list is empty if `ps` fails. */
export async function listWithPs(): Promise<ProcessEntry[]> {
  try {
    return parseTable((await promisify(execFile)('/bin/ps', ['-A', ...tableFlags], psOptions)).stdout);
  } catch {
    return [];
  }
}

/** Whether a process is in the process group of this one, or descends from a member of it. Only for Linux. */
export function isInOwnJob(pid: number): boolean {
  if (pid === process.pid) return true;
  const entry = entryOf(pid);
  return entry !== null && (entry.group === entryOf(process.pid)?.group || isInOwnJob(entry.parent));
}

/** The times of a process and its descendants. */
export interface TreeTimes {
  /** Their CPU time in steps of 10 ms, including that of descendants that have exited. */
  readonly ranMs: number;
  /** How long their current threads have waited for a CPU. Null if the kernel does not report it, as in gVisor. */
  readonly waitedMs: number | null;
}

/** Returns null if the process is gone, and outside Linux. */
export function timesOfTree(root: number): TreeTimes | null {
  if (listOrEmpty(`/proc/${root}/task`).length === 0) return null;
  const tree = treeOf(root);
  // These fields are utime, stime, cutime and cstime, in hundredths of a second.
  const ranMs = tree
    .flatMap((pid) => statOf(pid).slice(11, 15))
    .reduce((sum, ticks) => sum + 10 * Number(ticks), 0);
  return { ranMs, waitedMs: sumOverThreads(tree, 'waitedMs') };
}

/** Returns the CPU time of the current threads of a process and its descendants to the nanosecond, or null if unknown. */
export function exactCpuMsOfTree(root: number): number | null {
  return sumOverThreads(treeOf(root), 'ranMs');
}

/** Returns the times of a thread, or of a process's main thread. Null if it is gone, or the kernel reports none. */
export function timesOfThread(id: number): ThreadTimes | null {
  return parseSchedstat(readOrEmpty(`/proc/${id}/schedstat`));
}

function sumOverThreads(pids: readonly number[], figure: keyof ThreadTimes): number | null {
  const threads = pids.flatMap((pid) =>
    listOrEmpty(`/proc/${pid}/task`).flatMap(
      (thread) => parseSchedstat(readOrEmpty(`/proc/${pid}/task/${thread}/schedstat`)) ?? [],
    ),
  );
  return threads.length === 0 ? null : threads.reduce((sum, times) => sum + times[figure], 0);
}

function isWatchdog({ pid, group, command }: ProcessEntry): boolean {
  return pid === group && (command ?? readOrEmpty(`/proc/${pid}/cmdline`)).includes(watchdogMark);
}

/** Whether the kernel lists each thread's children, which is much faster than reading all processes. */
function listsChildren(): boolean {
  return existsSync(`/proc/self/task/${process.pid}/children`);
}

function childrenOf(parent: number): ProcessEntry[] {
  return listOrEmpty(`/proc/${parent}/task`)
    .flatMap((thread) => readOrEmpty(`/proc/${parent}/task/${thread}/children`).match(/\d+/gu) ?? [])
    .flatMap((pid) => entryOf(Number(pid)) ?? []);
}

function processTable(): ProcessEntry[] {
  if (process.platform === 'win32') return [];
  if (process.platform === 'linux') return procIds().flatMap((pid) => entryOf(pid) ?? []);
  return parseTable(ps(...tableFlags));
}

function parseTable(table: string): ProcessEntry[] {
  return [...table.matchAll(/^ *(\d+) +(\d+) +(\d+)(.*)/gmu)].map(([, pid, parent, group, command]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    command,
  }));
}

function ps(...flags: string[]): string {
  return spawnSync('/bin/ps', ['-A', ...flags], psOptions).stdout ?? '';
}

function procIds(): number[] {
  return listOrEmpty('/proc').map(Number).filter(Number.isInteger);
}

function entryOf(pid: number): ProcessEntry | null {
  const [, parent, group] = statOf(pid);
  return group === undefined ? null : { pid, parent: Number(parent), group: Number(group) };
}

/** Returns the fields of proc(5) from the state on. They follow a name in parentheses, which may contain anything. */
function statOf(pid: number): string[] {
  const stat = readOrEmpty(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Returns nothing for a process that has exited, and on a system without `/proc`. */
export function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

function listOrEmpty(path: string): string[] {
  try {
    // In a container without its own /proc, the ids in /proc refer to other processes.
    return readlinkSync('/proc/self') === String(process.pid) ? readdirSync(path) : [];
  } catch {
    return [];
  }
}
