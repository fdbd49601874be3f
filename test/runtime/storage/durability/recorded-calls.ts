/** Reads from a system-call trace what a process did to the files in a folder, and what it printed. */
import { basename, dirname } from 'node:path';

/** The strace options for a recording. With them, the spawned process is the traced process, not the tracer. */
export const tracing: readonly string[] = [
  ...'-D -f -y -xx --seccomp-bpf -s 8000000 -e'.split(' '),
  'trace=openat,mkdir,write,pwrite64,rename,link,unlink,fsync,fdatasync',
];

export interface Call {
  readonly thread: string;
  readonly type:
    | 'create'
    | 'open'
    | 'mkdir'
    | 'write'
    | 'rename'
    | 'link'
    | 'unlink'
    | 'flush'
    | 'flushed'
    | 'say';
  /** The path in the folder. It is empty for the folder itself. */
  readonly path: string;
  /** What was written or printed, or the new name of a file. */
  readonly data: Buffer;
  /** Where a write starts. Without an offset, it appends. */
  readonly offset?: number;
  /** False if the call was in progress when its process was killed. It took effect either fully or not at all. */
  readonly isOver: boolean;
}

/** A line of strace output is a call, the resumption of a call interrupted by other threads, or something else. */
const called = /^(?<thread>\d+) +(?<name>\w+)\((?<rest>.*)$/u;
const resumed = /^(?<thread>\d+) +<\.\.\. f(?:data)?sync resumed>.*= 0$/u;
const text = /(?:"|\d<)(?<hex>[\\x\da-f]*)[">]/gu;

export function callsOf(trace: string, folder: string): Call[] {
  /** Threads for which a later line reports a result. A thread makes only one call at a time. */
  const returned = new Set<string>();
  const calls = trace
    .split('\n')
    .toReversed()
    .flatMap((line) => {
      if (/ = -?\d/u.test(line.slice(line.lastIndexOf(' = ')))) returned.add(line.split(' ', 1)[0] ?? '');
      return callsIn(line, folder)
        .map((call) => ({ ...call, isOver: returned.has(call.thread) }))
        .toReversed();
    });
  return calls.toReversed();
}

function callsIn(line: string, folder: string): Omit<Call, 'isOver'>[] {
  const nothing = Buffer.alloc(0);
  const ended = resumed.exec(line)?.groups?.['thread'];
  if (ended !== undefined) return [{ thread: ended, type: 'flushed', path: '', data: nothing }];
  const { thread = '', name = '', rest = '' } = called.exec(line)?.groups ?? {};
  if (rest.includes('= -1 ')) return [];
  const [first = nothing, second = nothing] = [...rest.matchAll(text)].map(({ groups }) =>
    Buffer.from((groups?.['hex'] ?? '').replaceAll(String.raw`\x`, ''), 'hex'),
  );
  if (name === 'write' && rest.startsWith('1<')) return [{ thread, type: 'say', path: '', data: second }];
  if (!`${first.toString()}/`.startsWith(`${folder}/`)) return [];
  const call = { thread, path: first.toString().slice(folder.length + 1), data: nothing };
  switch (name) {
    case 'openat':
      if (!rest.includes('O_CREAT')) return [];
      return [{ ...call, type: rest.includes('O_TRUNC') ? 'create' : 'open' }];
    case 'write':
      return [{ ...call, type: 'write', data: second }];
    case 'pwrite64': {
      const offset = Number.parseInt(rest.slice(rest.lastIndexOf(', ') + 2), 10);
      return [{ ...call, type: 'write', data: second, offset }];
    }
    case 'rename':
    case 'link':
      if (dirname(first.toString()) !== dirname(second.toString()))
        throw new Error(`A ${name} between folders is not modelled: ${call.path}`);
      return [{ ...call, type: name, data: Buffer.from(basename(second.toString())) }];
    case 'mkdir':
    case 'unlink':
      return [{ ...call, type: name }];
    case 'fsync':
    case 'fdatasync': {
      const flush = { ...call, type: 'flush' } as const;
      return rest.endsWith('= 0') ? [flush, { ...flush, type: 'flushed' }] : [flush];
    }
    default:
      return [];
  }
}
