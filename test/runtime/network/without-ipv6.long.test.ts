/** Every listener starts on a kernel that lacks IPv6, and on one where it is disabled. */
import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { freePorts } from './support.js';

const run = promisify(execFile);
const moduleAt = (path: string): string => JSON.stringify(import.meta.resolve(`../../../src/${path}.js`));

/** Runs a command under a seccomp filter with which `socket(AF_INET6)` fails as on a kernel without IPv6. */
const withoutIpv6 = `
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int count, char **words) {
  struct sock_filter rules[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 3),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[0])),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_INET6, 0, 1),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EAFNOSUPPORT),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = { sizeof rules / sizeof *rules, rules };
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter)) return 1;
  return execvp(words[1], words + 1);
}`;

/** Prints what a plain server, two replicas with TLS, their monitors and a host do on this machine. */
function scriptFor(folder: string, [a, b, c]: readonly number[], [d, e]: readonly number[]): string {
  return `
    import { once } from 'node:events';
    import { createServer } from 'node:net';
    import { Cluster, Replica } from ${moduleAt('index')};
    import { openHost } from ${moduleAt('cluster/hosts/host')};
    import { makeAuthority, makeCredentials } from ${moduleAt('runtime/network/tls/certificates')};
    console.log((await once(createServer().listen(0, '::1'), 'error'))[0].code);

    const authority = await makeAuthority('g', 1);
    const start = async (id, members, more) => await Replica.start({
      id, group: 'g', members, dataDir: ${JSON.stringify(folder)} + '/' + id,
      tls: await makeCredentials(authority, { group: 'g', id, days: 1 }), ...more,
    });
    // This spelling of 127.0.0.1 is not recognized as loopback, so the replica listens on all interfaces.
    const members = { a: '127.1:${a}', b: 'localhost:${b}' };
    const replicas = await Promise.all([
      start('a', members, { monitorAt: '[::]:${c}' }),
      start('b', members, { monitorAt: '[::1]:${d}' }),
    ]);
    console.log(replicas[0].options.listen.host);
    await replicas[1].propose(1);
    for (const port of [${c}, ${d}]) console.log((await fetch('http://127.0.0.1:' + port + '/health')).status);
    await Promise.all(replicas.map((replica) => replica.stop()));

    const lonely = await start('c', { c: '[::1]:${a}', d: '[::1]:${b}' });
    while (!/use an IPv4 address/.test((await lonely.status()).waitsFor));
    await lonely.stop();

    const host = await openHost({ host: '::1', port: ${e} }, null, () => {});
    const cluster = await Cluster.start({ nodes: 2, hosts: [host.address] });
    await cluster.propose(1);
    await cluster.stop();
    await host[Symbol.asyncDispose]();
    console.log(host.address.split(':')[0]);`;
}

async function linesOf([program = '', ...args]: readonly string[], folder: string): Promise<string[]> {
  const script = join(folder, 'script.mjs');
  writeFileSync(script, scriptFor(folder, await freePorts(3), await freePorts(2)));
  const { stdout } = await run(program, [...args, process.execPath, script], { timeout: 120_000 });
  return stdout.trim().split('\n');
}

const expected = ['::', '200', '200', '127.0.0.1'];

testRequiring('linux', { program: 'cc' }).serial('listeners start on a kernel without IPv6', async (t) => {
  await using folder = await temporaryFolder();
  const program = join(folder.path, 'without-ipv6');
  writeFileSync(`${program}.c`, withoutIpv6);
  await run('cc', ['-o', program, `${program}.c`]);
  t.deepEqual(await linesOf([program], folder.path), ['EAFNOSUPPORT', ...expected]);
});

const disable = 'echo 1 > /proc/sys/net/ipv6/conf/lo/disable_ipv6';
const inNamespace = ['--map-root-user', '--net', 'sh', '-ec'];
const isPresent = spawnSync('unshare', [...inNamespace, disable]).status === 0;

testRequiring('linux', { trait: 'network namespaces with IPv6', isPresent }, { program: 'ip' }).serial(
  'listeners start where IPv6 is disabled',
  async (t) => {
    await using folder = await temporaryFolder();
    const command = ['unshare', ...inNamespace, `${disable}; ip link set lo up; exec "$@"`, 'sh'];
    t.deepEqual(await linesOf(command, folder.path), ['EADDRNOTAVAIL', ...expected]);
  },
);
