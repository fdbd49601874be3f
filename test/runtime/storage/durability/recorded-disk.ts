/**
 * Computes from a process's system calls what a power loss would leave in a folder. Whatever was flushed survives.
 * Each sector of a file keeps only some of its later writes, and each folder only some of its later changes.
 */
import { drawUint32, type RandomState } from '../../../../src/raft/random.js';
import { callsOf, type Call } from './recorded-calls.js';

/** Contents, by path in the folder. */
export type Files = ReadonlyMap<string, Buffer>;

const sectorBytes = 512;

interface File {
  readonly type: 'file';
  readonly changes: { readonly offset: number; readonly data: Buffer }[];
  /** How many of the changes are durable. */
  flushed: number;
  size: number;
}

interface Folder {
  readonly type: 'folder';
  /** The folder's entries after each change. */
  readonly changes: ReadonlyMap<string, File | Folder>[];
  flushed: number;
}

/** Returns how many of `count` changes that were not flushed have reached the disk. */
type Survivors = (count: number) => number;

export class RecordedDisk {
  readonly #calls: readonly Call[];
  /** The positions among the calls at which flushes complete, by kind of flush. */
  readonly #flushes = new Map<string, number[]>();

  constructor(trace: string, folder: string) {
    this.#calls = callsOf(trace, folder);
    const flushed = new Map<string, readonly string[]>();
    for (const [at, { thread, type, path }] of this.#calls.entries()) {
      const latest = flushed.get(thread) ?? [];
      if (type === 'flush') flushed.set(thread, [...latest.slice(-1), withoutNumbers(path)]);
      if (type !== 'flushed') continue;
      const kind = latest.join(', then ');
      this.#flushes.set(kind, [...(this.#flushes.get(kind) ?? []), at]);
    }
  }

  /**
   * The kinds of flushes in the recording. A kind names the flushed path and the one that the same thread flushed
   * before, so that each step of a rare procedure, such as the start of a segment, is a kind of its own.
   */
  get kinds(): string[] {
    return [...this.#flushes.keys()];
  }

  /** The differences between the replayed recording and the files that the process really left. */
  differencesTo(found: Files): string[] {
    const states = [this.#calls, this.#calls.filter(({ isOver }) => isOver)].map(
      (calls) => new Map(filesIn(replay(calls), (count) => count)),
    );
    const isRecorded = (path: string): boolean =>
      states.some((files) => {
        const recorded = files.get(path);
        const bytes = found.get(path);
        if (recorded === undefined || bytes === undefined) return recorded === bytes;
        return recorded.equals(bytes);
      });
    const paths = new Set([...found.keys(), ...states.flatMap((files) => [...files.keys()])]);
    return [...paths].filter((path) => !isRecorded(path));
  }

  /** Simulates a power loss just before a random flush of this kind completes. `said` is the output until then. */
  losePower(random: RandomState, kind: string): { readonly files: Files; readonly said: readonly string[] } {
    const drawBelow = (limit: number): number => drawUint32(random) % limit;
    const flushes = this.#flushes.get(kind) ?? [];
    const calls = this.#calls.slice(0, flushes[drawBelow(flushes.length)]);
    const said = calls.filter(({ type }) => type === 'say').map(({ data }) => data.toString());
    return {
      files: new Map(filesIn(replay(calls), (count) => drawBelow(count + 1))),
      said: said.join('').split('\n'),
    };
  }
}

function withoutNumbers(path: string): string {
  return path.replace(/\.[\da-f-]{36}\./u, '.#.').replaceAll(/\d+/gu, '#') || '.';
}

function replay(calls: readonly Call[]): Folder {
  const root: Folder = { type: 'folder', changes: [], flushed: 0 };
  const find = (names: readonly string[]): File | Folder | undefined =>
    names.reduce<File | Folder | undefined>(
      (parent, name) => (parent?.type === 'folder' ? parent.changes.at(-1)?.get(name) : undefined),
      root,
    );
  const flushing = new Map<string, () => void>();
  for (const call of calls) {
    const names = call.path === '' ? [] : call.path.split('/');
    const parent = find(names.slice(0, -1));
    const found = find(names);
    if (call.type === 'flushed') flushing.get(call.thread)?.();
    flushing.delete(call.thread);
    if (call.type === 'flush' && found !== undefined) {
      const count = found.changes.length;
      flushing.set(call.thread, () => (found.flushed = Math.max(found.flushed, count)));
    } else if (call.type === 'write' && found?.type === 'file') {
      const offset = call.offset ?? found.size;
      found.changes.push({ offset, data: call.data });
      found.size = Math.max(found.size, offset + call.data.length);
    } else if (parent?.type === 'folder' && names.length > 0) changeFolder(parent, names.at(-1) ?? '', call);
  }
  return root;
}

function changeFolder(folder: Folder, name: string, { type, data }: Call): void {
  const entries = new Map(folder.changes.at(-1));
  const found = entries.get(name);
  if (type === 'create' || (type === 'open' && found === undefined))
    entries.set(name, { type: 'file', changes: [], flushed: 0, size: 0 });
  else if (type === 'mkdir' && found === undefined)
    entries.set(name, { type: 'folder', changes: [], flushed: 0 });
  else if (found === undefined || !['rename', 'link', 'unlink'].includes(type)) return;
  else {
    if (type !== 'link') entries.delete(name);
    if (type !== 'unlink') entries.set(data.toString(), found);
  }
  folder.changes.push(entries);
}

function* filesIn({ changes, flushed }: Folder, survivors: Survivors): Generator<[string, Buffer]> {
  for (const [name, found] of changes[flushed + survivors(changes.length - flushed) - 1] ?? []) {
    if (found.type === 'file') yield [name, bytesOf(found, survivors)];
    else for (const [path, bytes] of filesIn(found, survivors)) yield [`${name}/${path}`, bytes];
  }
}

function bytesOf({ changes, flushed, size }: File, survivors: Survivors): Buffer {
  const bytes = Buffer.alloc(size);
  let flushedSize = 0;
  for (const { offset, data } of changes.slice(0, flushed))
    flushedSize = Math.max(flushedSize, offset + data.copy(bytes, offset));
  const later = changes.slice(flushed);
  for (let from = 0; from < size; from += sectorBytes) {
    const to = from + sectorBytes;
    const writes = later.filter(({ offset, data }) => offset < to && offset + data.length > from);
    for (const { offset, data } of writes.slice(0, survivors(writes.length)))
      data.copy(bytes, Math.max(from, offset), Math.max(0, from - offset), to - offset);
  }
  return bytes.subarray(0, flushedSize + survivors(size - flushedSize));
}
