/** A fake cgroup file system, with the rules that `vm/run.sh` exercises on a real kernel. */
import { basename, dirname, join } from 'node:path';
import type { CgroupFolders } from '../../../src/lab/contention/cgroup/cgroup-folders.js';

interface Group {
  readonly pids: Set<number>;
  /** Whether `cgroup.subtree_control` lists `cpu`. */
  enablesCpu: boolean;
  readonly files: Map<string, string>;
}

export const root: string = join('/cg');

export class FakeKernel implements CgroupFolders {
  /** How many times removing an emptied cgroup still fails as busy. */
  busy = 0;
  /** Processes that can't be moved. */
  readonly stuck: Set<number> = new Set();
  /** Returns the error code for a change at this path, or null. It runs before each change. */
  beforeChange: (path: string) => string | null = () => null;
  readonly #groups = new Map<string, Group>([[root, newGroup()]]);
  readonly #version: 1 | 2;

  constructor(version: 1 | 2) {
    this.#version = version;
  }

  /** Returns what a user could see change: each cgroup with its type, controllers and processes. */
  describe(): string[] {
    return [...this.#groups].map(
      ([at, { enablesCpu, pids }]) => `${at} ${this.#typeOf(at)} ${enablesCpu} ${[...pids].toSorted()}`,
    );
  }

  /** Returns the cgroup that holds a process. */
  folderOf(pid: number): string {
    return [...this.#groups].find(([, { pids }]) => pids.has(pid))?.[0] ?? '';
  }

  make(folder: string): void {
    this.checkWritable(folder);
    this.#group(dirname(folder));
    if (this.#groups.has(folder)) throw failure('EEXIST');
    this.#groups.set(folder, newGroup());
  }

  remove(folder: string): void {
    this.checkWritable(folder);
    if (this.#group(folder).pids.size > 0 || this.children(folder).length > 0) throw failure('EBUSY');
    if (this.busy > 0) {
      this.busy -= 1;
      throw failure('EBUSY');
    }
    this.#groups.delete(folder);
  }

  children(folder: string): string[] {
    this.#group(folder);
    return [...this.#groups.keys()].filter((at) => dirname(at) === folder).map((at) => basename(at));
  }

  read(path: string): string {
    const folder = dirname(path);
    const name = basename(path);
    const { pids, enablesCpu, files } = this.#group(folder);
    if (!this.#namesIn(folder).includes(name)) throw failure('ENOENT');
    if (name === 'cgroup.procs') return [...pids].join('\n');
    if (name === 'cgroup.type') return `${this.#typeOf(folder)}\n`;
    if (name === 'cgroup.controllers') return this.#hasCpu(folder) ? 'cpuset cpu pids\n' : 'cpuset pids\n';
    if (name === 'cgroup.subtree_control') return enablesCpu ? 'cpu\n' : '';
    return files.get(name) ?? '';
  }

  write(path: string, text: string): void {
    this.checkWritable(path);
    this.read(path);
    const folder = dirname(path);
    const name = basename(path);
    if (name === 'cgroup.procs') this.#move(Number(text), folder);
    else if (name !== 'cgroup.subtree_control') this.#group(folder).files.set(name, text);
    else if (text === '+cpu') this.#enableCpu(folder);
    else this.#disableCpu(folder);
  }

  checkWritable(path: string): void {
    const code = this.beforeChange(path);
    if (code !== null) throw failure(code);
  }

  #move(pid: number, folder: string): void {
    if (this.stuck.has(pid)) throw failure('EACCES');
    if (this.#typeOf(folder) === 'domain invalid') throw failure('EOPNOTSUPP');
    if (this.#group(folder).enablesCpu && !this.#mayMix(folder)) throw failure('EBUSY');
    for (const { pids } of this.#groups.values()) pids.delete(pid);
    this.#group(folder).pids.add(pid);
  }

  #enableCpu(folder: string): void {
    if (!this.#hasCpu(folder)) throw failure('ENOENT');
    if (this.#typeOf(folder) === 'domain invalid') throw failure('EOPNOTSUPP');
    if (this.#group(folder).pids.size > 0 && !this.#mayMix(folder)) throw failure('EBUSY');
    this.#group(folder).enablesCpu = true;
  }

  #disableCpu(folder: string): void {
    if (this.#below(folder).some(({ enablesCpu }) => enablesCpu)) throw failure('EBUSY');
    this.#group(folder).enablesCpu = false;
  }

  /** `cpu` is a threaded controller, so a cgroup may have both it and processes, unless a child has processes. */
  #mayMix(folder: string): boolean {
    return folder === root || this.#below(folder).every(({ pids }) => pids.size === 0);
  }

  #typeOf(folder: string): string {
    if (folder === root) return 'domain';
    if (this.#typeOf(dirname(folder)) !== 'domain') return 'domain invalid';
    const { enablesCpu, pids } = this.#group(folder);
    return enablesCpu && pids.size > 0 ? 'domain threaded' : 'domain';
  }

  #namesIn(folder: string): string[] {
    if (this.#version === 1)
      return ['cgroup.procs', 'cpu.stat', 'cpu.cfs_quota_us', 'cpu.cfs_period_us', 'freezer.state'];
    const everywhere = ['cgroup.procs', 'cpu.stat', 'cgroup.controllers', 'cgroup.subtree_control'];
    if (folder === root) return everywhere;
    return [...everywhere, 'cgroup.type', 'cgroup.freeze', ...(this.#hasCpu(folder) ? ['cpu.max'] : [])];
  }

  #hasCpu(folder: string): boolean {
    return folder === root || this.#group(dirname(folder)).enablesCpu;
  }

  #below(folder: string): Group[] {
    const children = this.children(folder).map((name) => join(folder, name));
    return children.flatMap((child) => [this.#group(child), ...this.#below(child)]);
  }

  #group(folder: string): Group {
    const group = this.#groups.get(folder);
    if (group === undefined) throw failure('ENOENT');
    return group;
  }
}

function newGroup(): Group {
  return { pids: new Set(), enablesCpu: false, files: new Map() };
}

function failure(code: string): Error {
  return Object.assign(new Error(`${code}: as the system says`), { code });
}
