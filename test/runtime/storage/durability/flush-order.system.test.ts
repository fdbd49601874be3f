import { execFile } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { testRequiring } from '../../../support/requirements.js';
import { findUnflushedVotes } from './system-calls.js';

const child = fileURLToPath(new URL('../../../child-programs/election-loop.js', import.meta.url));

testRequiring('linux', 'strace').serial(
  'a system call trace of four elections shows that every vote is sent after its own store’s flush',
  async (t) => {
    t.timeout(120_000);
    const folder = await mkdtemp(join(tmpdir(), 'electorate-flush-order-'));
    t.teardown(() => rm(folder, { recursive: true }));
    const calls = join(folder, 'calls');
    const trace = openSync(join(folder, 'trace'), 'w');
    const strace = [
      '-f',
      '-y',
      // Without this filter, strace stops nodes at every system call and makes them miss their timeouts.
      '--seccomp-bpf',
      '-s',
      '4096',
      '-e',
      'trace=write,pwrite64,writev,fdatasync,fsync',
      '-o',
      calls,
    ];
    try {
      // The child inherits descriptor 3 through the tracer.
      await promisify(execFile)(
        'sh',
        [
          '-c',
          'exec "$@" 3> "$0"',
          join(folder, 'trace'),
          'strace',
          ...strace,
          process.execPath,
          child,
          join(folder, 'data'),
          join(folder, 'votes'),
          '4',
        ],
        { env: { ...process.env, ELECTORATE_TRACE_FD: '3' }, maxBuffer: 2 ** 28 },
      );
    } finally {
      closeSync(trace);
    }
    const { unflushed, votes } = findUnflushedVotes((await readFile(calls, 'utf8')).split('\n'));
    t.deepEqual(unflushed, []);
    t.true(votes >= 8, `${votes} votes were sent`);
  },
);
