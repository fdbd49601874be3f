/**
 * Runs the job from docs/replicas/replicas.md, deployed as in docs/replicas/deploying.md: each pod is PID 1 with
 * its own network and hostname.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { eventually, temporaryFolder } from '../../cluster/support.js';
import { Hosts, networkNamespaces } from '../hosts.js';
import type { Place } from '../processes.js';
import { asProcessOne, ProcessOne } from '../shutdown/process-one.js';
import { testRequiring } from '../../support/requirements.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const pages = ['replicas', 'deploying']
  .map((page) => readFileSync(`${root}docs/replicas/${page}.md`, 'utf8'))
  .join('');

/** Returns the capture groups of a pattern in the documentation. */
function shown(pattern: string): string[] {
  const found = new RegExp(pattern, 'u').exec(pages);
  if (found === null) throw new Error(`No page shows ${pattern}`);
  return found.slice(1);
}

async function install(cwd: string): Promise<void> {
  for (const file of ['replica.mjs', 'invoices.mjs', 'job.mjs'])
    writeFileSync(join(cwd, file), shown(`// ${file}\n([^]*?)\`\`\``).join(''));
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/electorate'));
  const [command = ''] = shown('npx electorate (certificates --out pods .*)');
  await promisify(execFile)(process.execPath, [`${root}dist/src/cli/main.js`, ...command.split(' ')], {
    cwd,
  });
  writeFileSync(join(cwd, 'nsswitch.conf'), 'hosts: files\n');
}

/** Makes only the names of these pods resolvable. */
function publish(cwd: string, pods: ReadonlyMap<string, Place>): void {
  const [service] = shown('serviceName: (.*)');
  const lines = [...pods].map(([id, { address }]) => `${address.split(':')[0]} ${id}.${service}\n`);
  writeFileSync(join(cwd, 'hosts'), lines.join(''));
}

function startPod(cwd: string, id: string, { command = [] }: Place): ProcessOne {
  const env = {
    PATH: process.env['PATH'],
    REPLICA: id,
    MEMBERS: shown('name: MEMBERS\n +value: (.*)')[0],
    MONITOR_AT: shown('ENV .*MONITOR_AT=(.*)')[0],
    TLS_DIR: 'pods',
  };
  const withNames = 'for file in hosts nsswitch.conf; do mount -n --bind $file /etc/$file; done; exec "$@"';
  const main = JSON.parse(shown('\nCMD (.*)').join('')) as string[];
  return new ProcessOne([...command, ...asProcessOne, '--mount', 'sh', '-ec', withNames, 'sh', ...main], {
    cwd,
    env,
  });
}

async function passes(probe: string, { command = [] }: Place): Promise<boolean> {
  const [path, port] = shown(String.raw`${probe}Probe:\s+httpGet: \{ path: (\S+), port: (\d+)`);
  const ask = String.raw`exec 3<>/dev/tcp/127.0.0.1/${port}; printf 'GET ${path} HTTP/1.0\r\n\r\n' >&3; cat <&3`;
  const [first = '', ...more] = [...command, 'bash', '-ec', ask];
  return (await promisify(execFile)(first, more)).stdout.startsWith('HTTP/1.1 200');
}

function lastToken({ lines }: ProcessOne): number {
  return Number(
    lines
      .findLast((line) => line.startsWith('sending'))
      ?.split(' ')
      .at(-1) ?? 0,
  );
}

testRequiring(
  'root',
  'linux',
  { program: 'ip' },
  { program: 'nft' },
  await networkNamespaces(),
)('the documented job survives the loss of its pod, and of all pods at once', async (t) => {
  const ids = ['billing-0', 'billing-1', 'billing-2'];
  await using folder = await temporaryFolder();
  await using hosts = await Hosts.create(['x', 'y', 'z']);
  await install(folder.path);
  const placeAt = (at: number): Place => Object.values(hosts.places)[at % 3] as Place;
  const names = new Map<string, Place>();
  const pods = new Map<string, ProcessOne>();
  let token = 0;
  publish(folder.path, names);

  /** The name is published late, as in real DNS. */
  const start = async (id: string, place: Place): Promise<void> => {
    const pod = startPod(folder.path, id, place);
    t.teardown(async () => await pod[Symbol.asyncDispose]());
    pods.set(id, pod);
    await pod.prints(`${id} has started`);
    publish(folder.path, names.set(id, place));
  };
  const stop = async ([id, pod]: [string, ProcessOne]): Promise<void> => {
    pod.signal('SIGTERM');
    t.is(await pod.ends(), 143);
    t.notRegex(pod.lines.at(-1) ?? '', /^sending/u, 'a run that has begun is finished');
    token = Math.max(token, lastToken(pod));
    pods.delete(id);
    names.delete(id);
    publish(folder.path, names);
  };
  const find = (): [string, ProcessOne] | undefined => [...pods].find(([, pod]) => lastToken(pod) > token);
  const nextWorker = async (): Promise<[string, ProcessOne]> => {
    await eventually(async () => find() !== undefined);
    return find() as [string, ProcessOne];
  };

  for (const [at, id] of ids.entries()) {
    await start(id, placeAt(at));
    t.true(await passes('startup', placeAt(at)));
    t.true(await passes('liveness', placeAt(at)));
    if (at === 0) t.false(await passes('readiness', placeAt(at)), 'the reason for Parallel');
  }
  for (const place of names.values()) await eventually(() => passes('readiness', place));
  await stop(await nextWorker());
  await nextWorker();
  await Promise.all([...pods].map(stop));

  // Each pod restarts at an address that another pod had.
  await Promise.all(ids.map((id, at) => start(id, placeAt(at + 1))));
  await nextWorker();
  for (const place of names.values()) await eventually(() => passes('readiness', place));
  await Promise.all([...pods].map(stop));
});
