/** Delays the system calls on a node's log with strace. Unlike `slowDisk`, that really blocks the thread that writes. */
import { execFile } from 'node:child_process';
import { readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { logFolderName, segmentName } from '../../../../src/runtime/storage/wal/segment.js';
import { temporaryFolder } from '../../../cluster/support.js';
import { testRequiring } from '../../../support/requirements.js';

/**
 * Runs a script while each `slowCall` on the log of n1 waits for a second. Returns the trace of the calls on that log,
 * on its lock and on the file of sent messages. The script has `Cluster`, `dataDir` and `readTrace` in scope,
 * and starts a `cluster`.
 */
async function traceOf(slowCall: string, script: string): Promise<string[]> {
  await using temporary = await temporaryFolder();
  // The trace names files by their real paths.
  const folder = await realpath(temporary.path);
  const dataDir = join(folder, 'data');
  const trace = join(folder, 'trace');
  const sent = join(folder, 'sent');
  const paths = [join(dataDir, 'n1', logFolderName, segmentName(1)), join(dataDir, 'n1', 'LOCK'), sent];
  const program = `
    import { openSync, readFileSync } from 'node:fs';
    import { Cluster } from ${JSON.stringify(new URL('../../../../src/index.js', import.meta.url).href)};
    const dataDir = ${JSON.stringify(dataDir)};
    const readTrace = () => readFileSync(${JSON.stringify(trace)}, 'utf8');
    process.env.ELECTORATE_TRACE_FD = openSync(${JSON.stringify(sent)}, 'w');
    ${script}
    await cluster.stop();`;
  const options = [
    // With `-D` the script is the child process, so the timeout ends it.
    ...'-D -f -y -qq --seccomp-bpf -s 200 -e signal=none -e trace=write,pwrite64,fdatasync,fcntl'.split(' '),
    ...paths.flatMap((path) => ['-P', path]),
    `--inject=${slowCall}:delay_enter=1000000`,
    `--output=${trace}`,
  ];
  await promisify(execFile)('strace', [...options, process.execPath, '--input-type=module', '-e', program], {
    timeout: 120_000,
    killSignal: 'SIGKILL',
  });
  return (await readFile(trace, 'utf8')).split('\n');
}

testRequiring('linux', 'strace')('a leader sends heartbeats while its flush takes a second', async (t) => {
  t.timeout(150_000);
  const lines = await traceOf(
    'fdatasync',
    `// Heartbeats stop on purpose when a write takes longer than the election timeout.
    const timing = { electionTimeoutMs: 2000, heartbeatMs: 20 };
    const cluster = await Cluster.start({ dataDir, nodes: ['n1'], learners: ['n2'], ...timing });
    for (const _ of [1, 2, 3]) await cluster.propose('slow');`,
  );
  const heartbeats = lines.flatMap((line, at) => {
    if (!/pwrite64\(.*slow/u.test(line)) return [];
    const from = lines.findIndex((later, index) => index > at && later.includes('fdatasync('));
    const to = lines.findIndex((later, index) => index >= from && /fdatasync.*= 0/u.test(later));
    return lines.slice(from, to).filter((during) => during.includes('send appendEntries n1 n2')).length;
  });
  t.is(heartbeats.length, 3);
  // A node that flushed on its own thread would send none. A busy machine may hold up some.
  t.true(Math.max(...heartbeats) >= 5, `heartbeats during each flush: ${heartbeats.join(', ')}`);
});

for (const slowCall of ['pwrite64', 'fdatasync']) {
  testRequiring('linux', 'strace')(
    `a node that is terminated during ${slowCall} keeps its lock until its writer thread has ended`,
    async (t) => {
      t.timeout(150_000);
      const lines = await traceOf(
        slowCall,
        `const cluster = await Cluster.start({ dataDir, nodes: 1 });
        // strace ends a line when its call returns.
        const isInCall = () => /${slowCall}[^\\n]*$/.test(readTrace());
        let wasHit = false;
        cluster.subscribe(({ type }) => void (type === 'crashed' && (wasHit = isInCall())));
        // On a busy machine, the call may return before the node is terminated.
        while (!wasHit) {
          await cluster.propose('before');
          const proposed = cluster.propose('interrupted');
          let isOver = false;
          proposed.catch(() => {}).then(() => (isOver = true));
          while (!isOver && !isInCall()) await new Promise((resolve) => setTimeout(resolve, 5));
          await cluster.crash('n1');
          await cluster.restart('n1');
        }
        await cluster.propose('after');`,
      );
      /** For each thread that wrote, the numbers of the locks that were held during its calls. 0 is no lock. */
      const locksOf = new Map<string, Set<number>>();
      let taken = 0;
      let held = 0;
      for (const line of lines) {
        // The last step of SQLite's exclusive lock covers 510 bytes.
        if (/F_WRLCK.*l_len=510/u.test(line)) held = taken += 1;
        if (line.includes('F_UNLCK')) held = 0;
        const thread = /^(\d+) +(?:<\.\.\. )?(?:pwrite64|fdatasync)/u.exec(line)?.[1];
        if (thread !== undefined) locksOf.set(thread, (locksOf.get(thread) ?? new Set<number>()).add(held));
      }
      t.true(taken >= 2);
      t.deepEqual(
        [...locksOf.values()].map((locks) => [...locks]),
        Array.from({ length: taken }, (_, at) => [at + 1]),
        lines.join('\n'),
      );
    },
  );
}
