/** Certificates as cert-manager issues them: without a subject, and in a folder that Kubernetes swaps. */
import { execFile } from 'node:child_process';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { makeAuthority } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';
import { resolveReplicaOptions, type TlsSource } from '../../../src/replica/options.js';
import { codeBlock } from '../../apps/readme.js';
import { eventually, temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { Group } from '../group.js';

const test = testRequiring('posix', { program: 'openssl' }).serial;
const authority = await makeAuthority('g', 100);
const run = promisify(execFile);

function electorate(...args: string[]): Promise<{ stdout: string }> {
  const cli = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
  return run(process.execPath, [cli, ...args], { timeout: 120_000 });
}

/** Issues a certificate with an empty subject, which the library behind `issuer.ts` cannot do. */
async function issueFor(hosts: readonly string[], days = 90): Promise<Credentials> {
  await using folder = await temporaryFolder();
  const file = (name: string): string => join(folder.path, name);
  writeFileSync(file('ca.crt'), authority.cert);
  writeFileSync(file('ca.key'), authority.key);
  const names = hosts.map((host) => `${/^[\d.]+$/u.test(host) ? 'IP' : 'DNS'}:${host}`).join(',');
  writeFileSync(
    file('extensions'),
    `subjectAltName=critical,${names}\nextendedKeyUsage=serverAuth,clientAuth\n`,
  );
  for (const command of [
    'req -new -newkey rsa:2048 -nodes -keyout tls.key -subj / -out request',
    `x509 -req -in request -CA ca.crt -CAkey ca.key -set_serial ${days} -days ${days} -extfile extensions -out tls.crt`,
  ])
    await run('openssl', command.split(' '), { cwd: folder.path });
  const read = (name: string): string => readFileSync(file(name), 'utf8');
  return { ca: authority.cert, cert: read('tls.crt'), key: read('tls.key') };
}

/** Writes a secret as the kubelet does: the files are links into `..data`, which is replaced in one step. */
function mountSecret(folder: string, version: number, { ca, cert, key }: Credentials): void {
  mkdirSync(join(folder, `..${version}`), { recursive: true });
  for (const [name, text] of Object.entries({ 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key })) {
    writeFileSync(join(folder, `..${version}`, name), text);
    if (version === 1) symlinkSync(`..data/${name}`, join(folder, name));
  }
  symlinkSync(`..${version}`, join(folder, '..data_tmp'));
  renameSync(join(folder, '..data_tmp'), join(folder, '..data'));
  rmSync(join(folder, `..${version - 1}`), { recursive: true, force: true });
}

/** The `tls` function that the page shows. */
function documentedSource(folder: string): TlsSource {
  const code = codeBlock('cert-manager files');
  return new Function('readFileSync', 'TLS_DIR', `${code}; return tls;`)(readFileSync, folder) as TlsSource;
}

function resolvePod(host: string, tls: Credentials): unknown {
  return resolveReplicaOptions({
    id: 'a',
    group: 'g',
    members: { a: `${host}:7400` },
    dataDir: 'unused',
    tls,
  });
}

test('a mounted secret serves replicas and `electorate status`, and its renewal is picked up', async (t) => {
  await using group = await Group.create();
  const secret = join(group.path, 'tls');
  const next = await issueFor(['127.0.0.1'], 60);
  mountSecret(secret, 1, await issueFor(['127.0.0.1'], 30));
  const members = { a: group.members['a'] ?? '', b: group.members['b'] ?? '' };
  const options = { members, tls: documentedSource(secret), electionTimeoutMs: 2_000 };
  const b = await group.start('b', options);
  const a = await group.start('a', options);
  const renewed = new Promise<number>((resolve) => {
    a.subscribe((event) => event.type === 'certificateRenewed' && resolve(event.daysLeft));
  });
  mountSecret(secret, 2, next);
  t.is(Math.round(await a.waitForLeader().then(() => renewed)), 60);
  await b.propose({ set: 'x', to: 1 });
  const { stdout } = await electorate('status', members.a, '--certificate', join(secret, 'tls.crt'));
  t.regex(stdout, /^[ab] leads g/u);
});

test('the documented host names cover the documented members', async (t) => {
  const tls = await issueFor(
    /dnsNames: \[(.*)\]/u.exec(codeBlock('certificate.yaml'))?.[1]?.split(', ') ?? [],
  );
  const hosts = [
    ...(/name: MEMBERS\n.*/u.exec(codeBlock('billing.yaml'))?.[0] ?? '').matchAll(/=([\w.-]+):/gu),
  ];
  t.is(hosts.length, 3);
  for (const [, host = ''] of hosts) t.notThrows(() => resolvePod(host, tls));
  const wildcard = await issueFor(['*.billing.default.svc']);
  t.notThrows(() => resolvePod('billing-0.billing.default.svc', wildcard));
});

test('a wildcard with one label is refused with the reason, and no name in the error is empty', async (t) => {
  const tls = await issueFor(['*.billing']);
  t.throws(() => resolvePod('billing-0.billing', tls), {
    code: 'invalidOption',
    message:
      /wildcard \*\.billing covers no host.*a certificate without an id \(CN\) or a group \(O\), for DNS:/u,
  });
});

test('a peer whose certificate has no subject is described without empty names', async (t) => {
  await using group = await Group.create();
  const { a = '', b = '' } = group.members;
  const caller = await group.start('a', { members: { a, b }, tls: await issueFor(['127.0.0.1']) });
  const members = { a, b: b.replace('127.0.0.1', 'localhost') };
  await group.start('b', { members, listen: b, tls: await issueFor(['localhost', '*.billing']) });
  let waitsFor = '';
  await eventually(async () => (waitsFor = (await caller.status()).waitsFor ?? '').includes('presented'));
  t.regex(
    waitsFor,
    /a certificate without an id \(CN\) or a group \(O\) instead of b of group g.*covers no host/u,
  );
});

test('`electorate certificates` refuses a wildcard', async (t) => {
  await using folder = await temporaryFolder();
  await t.throwsAsync(electorate('certificates', '--out', folder.path, '*.billing'), {
    message: /replica ids, not host names or wildcards/u,
  });
  t.deepEqual(readdirSync(folder.path), []);
});
