/** Tests name lookups with the system resolver, inside isolated namespaces. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../../cluster/support.js';
import { testRequiring } from '../../../support/requirements.js';

const program = fileURLToPath(new URL('../../../child-programs/names.js', import.meta.url));
const script = `
  ip link set lo up
  printf 'nameserver 127.0.0.1\\nsearch .\\noptions timeout:2 attempts:1\\n' > resolv; touch hosts; mkfifo fifo
  mount --bind resolv /etc/resolv.conf; mount --bind hosts /etc/hosts
  exec "$@"`;

async function runApart(...command: readonly string[]): Promise<string> {
  await using folder = await temporaryFolder();
  const options = { cwd: folder.path, env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' }, timeout: 60_000 };
  const words = ['--net', '--mount', 'sh', '-ec', script, 'sh', ...command];
  return (await promisify(execFile)('unshare', words, options)).stdout;
}

const isPossible = await runApart('true').then(
  () => true,
  () => false,
);

const test = testRequiring(
  'root',
  'linux',
  { program: 'ip' },
  { trait: 'network namespaces', isPresent: isPossible },
);

test('lookups at an unresponsive name server delay no other lookup, and a last known address is used at once', async (t) => {
  const [besideOne, besideTwo, moved, gone] = (await runApart(process.execPath, program, 'hosts')).split(
    '\n',
  );
  t.deepEqual(
    { besideOne, besideTwo, moved, gone },
    { besideOne: '127.0.0.2', besideTwo: '127.0.0.3', moved: '127.0.0.2', gone: '127.0.0.3' },
  );
});

test('while the thread pool is blocked, names resolve as the system resolves them, and may appear or move', async (t) => {
  const blocked = fileURLToPath(new URL('../../../child-programs/names-without-pool.js', import.meta.url));
  const output = await runApart(
    'env',
    'UV_THREADPOOL_SIZE=1',
    'UV_USE_IO_URING=0',
    process.execPath,
    blocked,
  );
  const addresses = [2, 11, 12, 13, 15, 17].map((last) => `127.0.0.${last}`);
  t.deepEqual(JSON.parse(output), {
    system: addresses,
    direct: addresses,
    localhost: '127.0.0.1',
    late: '127.0.0.19',
    missing: 'none',
  });
});
