/**
 * Follows the tutorial of docs/replicas/replicas.md, and runs its recipes with the real node-cron, NestJS, BullMQ, Redis
 * and PostgreSQL. For Docker Compose and systemd, it starts the commands that their files specify. Each address of the
 * manual becomes a loopback port.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import ava, { type ExecutionContext } from 'ava';
import { ReplicaProcess } from '../../../bench/support/replica-process.js';
import { docs } from '../../../tools/docs.js';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { packagePath } from '../../support/packages.js';
import { testRequiring } from '../../support/requirements.js';
import { packageRoot as root } from '../program.js';
import { Project } from '../project.js';
import { blocks, blocksOf, codeBlock } from '../readme.js';
import { linesMatching } from './shell-lines.js';

const test = testRequiring('posix').serial;
const ids = ['a', 'b', 'c'];
const libraries = [
  'node-cron@4.6.2',
  'bullmq@6.9.0',
  'ioredis@6.2.0',
  '@nestjs/common@12.8.0',
  '@nestjs/core@12.8.0',
  '@nestjs/schedule@12.0.4',
  'yaml@2.9.1',
];

const folder = await temporaryFolder();
ava.after.always(() => folder[Symbol.asyncDispose]());
const billing = join(folder.path, 'billing');
let installing: Promise<void> | undefined;

/** Installs the tutorial once, and returns its folder without the data of earlier tests. */
async function tutorial(): Promise<string> {
  await (installing ??= install());
  rmSync(join(billing, 'data'), { recursive: true, force: true });
  return billing;
}

async function install(): Promise<void> {
  symlinkSync(root, join(folder.path, 'electorate'));
  await shell(folder.path, blocks.find(({ text }) => text.startsWith('mkdir billing'))?.text ?? 'false');
  await shell(billing, `npm pkg set type=module && npm install --no-save ${libraries.join(' ')}`);
  for (const name of ['replica.mjs', 'invoices.mjs', 'job.mjs', 'cron.mjs', 'worker.mjs', 'app.ts'])
    writeFileSync(join(billing, name), codeBlock(name));
}

function shell(cwd: string, script: string): Promise<string> {
  const npm = { npm_config_prefer_offline: 'true', npm_config_audit: 'false' };
  return new Project(cwd).run('sh -ec "$SCRIPT"', { ...npm, SCRIPT: script });
}

/** Returns a function that replaces the addresses of the three replicas by free loopback ports. */
async function loopback(): Promise<(text: string) => string> {
  const ports = await freePorts(3);
  const address = (at: number): string => `127.0.0.1:${ports[at]}`;
  return (text) =>
    text
      .replaceAll(/127\.0\.0\.1:740(\d)\b/gu, (_, at: string) => address(Number(at)))
      .replaceAll(/\b([abc])(?:\.internal)?:7400/gu, (_, id: string) => address(ids.indexOf(id)));
}

/** Starts a command line that may begin with variables. */
async function start(t: ExecutionContext, cwd: string, line: string): Promise<ReplicaProcess> {
  const [port] = await freePorts(1);
  const words = line.replace(/(?<=MONITOR_AT=)\S+/u, `127.0.0.1:${port}`).split(' ');
  const instance = new ReplicaProcess(['env', ...words], { cwd });
  t.teardown(() => instance[Symbol.asyncDispose]());
  return instance;
}

/** Starts the three instances as the tutorial does, with this program in the place of `job.mjs`. */
async function startThree(
  t: ExecutionContext,
  local: (text: string) => string,
  program: string,
): Promise<ReplicaProcess[]> {
  const [line = ''] = linesMatching(/^REPLICA=a /u);
  const command = local(line).replace('node job.mjs', program);
  return await Promise.all(ids.map((id) => start(t, billing, command.replace('=a ', `=${id} `))));
}

/** Resolves when one of the instances begins a run of the job. */
function nextRun(instances: readonly ReplicaProcess[]): Promise<{ leader: ReplicaProcess; token: number }> {
  return new Promise((resolve, reject) => {
    for (const leader of instances) {
      leader.onEnd((ending) => reject(new Error(`An instance ended with ${ending}`)));
      leader.onLine((line) => {
        if (line.startsWith('sending invoices')) resolve({ leader, token: Number(line.split(' ').at(-1)) });
      });
    }
  });
}

/** The leader finishes its run at SIGTERM, and another instance continues with a higher token. Then all stop. */
async function failsOver(t: ExecutionContext, instances: readonly ReplicaProcess[]): Promise<void> {
  const { leader, token } = await nextRun(instances);
  await leader.kill('SIGTERM');
  t.is(leader.lines.at(-1), 'sent');
  const others = instances.filter((instance) => instance !== leader);
  t.true((await nextRun(others)).token > token);
  await Promise.all(others.map((instance) => instance.kill('SIGTERM')));
}

test('the job of the tutorial fails over, and `status` and `recover` work on its group', async (t) => {
  const cwd = await tutorial();
  const local = await loopback();
  const instances = await startThree(t, local, 'node job.mjs');
  await nextRun(instances);
  for (const line of linesMatching(/electorate status /u)) t.regex(await shell(cwd, local(line)), /billing/u);
  await failsOver(t, instances);

  for (const line of linesMatching(/electorate recover /u)) {
    const copy = join(cwd, line.split(' ').at(-1) ?? '');
    cpSync(join(cwd, 'data/b'), copy, { recursive: true });
    await t.notThrowsAsync(shell(cwd, line));
    rmSync(copy, { recursive: true });
  }
});

test('the examples of `status --help` and `recover --help` run', async (t) => {
  const cwd = await tutorial();
  const local = await loopback();
  const lines = blocksOf(new URL('reference/options.md', docs)).flatMap(({ text }) => text.split('\n'));
  writeFileSync(join(cwd, 'plain.mjs'), codeBlock('replica.mjs').replace(/^ *tls: .*/mu, ''));
  for (const line of lines.filter((each) => each.startsWith('electorate status '))) {
    rmSync(join(cwd, 'stores'), { recursive: true, force: true });
    const program = line.includes('--certificate') ? 'replica.mjs' : 'plain.mjs';
    writeFileSync(join(cwd, 'help.mjs'), codeBlock('job.mjs').replace('./replica.mjs', `./${program}`));
    const instances = await startThree(t, local, 'DATA_DIR=stores node help.mjs');
    await nextRun(instances);
    t.regex(await shell(cwd, local(line)), /billing/u);
    await Promise.all(instances.map((instance) => instance.kill('SIGTERM')));
  }

  cpSync(join(cwd, 'stores/a'), join(cwd, 'data'), { recursive: true });
  cpSync(join(cwd, 'stores/b'), join(cwd, 'copy-of-b'), { recursive: true });
  for (const line of lines.filter((each) => each.startsWith('electorate recover ')))
    t.regex(await shell(cwd, line), /only member/u);
});

test('the recipe for node-cron fails over', async (t) => {
  await tutorial();
  await failsOver(t, await startThree(t, await loopback(), 'node cron.mjs'));
});

test('the recipe for NestJS compiles and fails over', async (t) => {
  const options =
    '--strict --noImplicitAny false --allowJs --experimentalDecorators --skipLibCheck --module nodenext';
  const types = `--types node --typeRoots '${packagePath('@types/node')}/..'`;
  await shell(
    await tutorial(),
    `node '${packagePath('typescript', 'bin/tsc')}' ${options} ${types} --outDir dist app.ts`,
  );
  await failsOver(t, await startThree(t, await loopback(), 'node dist/app.js'));
});

testRequiring('posix', { program: 'redis-server' }).serial('the recipe for BullMQ fails over', async (t) => {
  const [port] = await freePorts(1);
  const redis = await start(t, await tutorial(), `redis-server --bind 127.0.0.1 --port ${port}`);
  await new Promise((resolve, reject) => {
    redis.onEnd((ending) => reject(new Error(`Redis ended with ${ending}`)));
    redis.onLine((line) => line.includes('Ready to accept') && resolve(line));
  });
  await failsOver(
    t,
    await startThree(t, await loopback(), `REDIS_URL=redis://127.0.0.1:${port} node worker.mjs`),
  );
});

interface Service {
  readonly environment: Record<string, string>;
  readonly volumes: readonly string[];
}

test('the job fails over with the files, variables and volumes of the Dockerfile and of Compose', async (t) => {
  const cwd = await tutorial();
  const dockerfile = codeBlock('Dockerfile');
  const instruction = (name: string): string => new RegExp(`^${name} (.*)`, 'mu').exec(dockerfile)?.[1] ?? '';
  const image = join(folder.path, 'image');
  mkdirSync(image);
  for (const [, name, rest = ''] of dockerfile.matchAll(/^(COPY|RUN) (.*)/gmu)) {
    if (name === 'COPY') await shell(cwd, `cp ${rest.replace(/\.\/$/u, '../image')}`);
    else await shell(image, rest);
  }
  for (const line of linesMatching(/^for id in /u)) await shell(cwd, line);
  writeFileSync(join(cwd, 'compose.yaml'), codeBlock('compose.yaml'));
  const { services } = (
    JSON.parse(await shell(cwd, 'yaml --json --merge < compose.yaml')) as [
      { services: Record<string, Service> },
    ]
  )[0];

  const local = await loopback();
  const lines = Object.values(services).map(({ environment, volumes }) => {
    let variables = instruction('ENV');
    for (const volume of volumes) {
      const [source = '', target] = volume.split(':');
      variables = variables.replace(
        `=${target}`,
        `=${source.startsWith('.') ? `../billing/${source}` : source}`,
      );
    }
    if (variables.includes('=/')) throw new Error(`A folder is on no volume: ${variables}`);
    const own = Object.entries(environment).map((entry) => entry.join('='));
    return local([variables, ...own, ...(JSON.parse(instruction('CMD')) as string[])].join(' '));
  });
  await failsOver(t, await Promise.all(lines.map((line) => start(t, image, line))));
});

testRequiring('linux', { program: 'systemd-analyze' }).serial(
  'systemd accepts the unit, and the job fails over with its command, variables and credentials',
  async (t) => {
    const cwd = await tutorial();
    const unit = codeBlock('billing@.service');
    writeFileSync(join(cwd, 'billing@a.service'), unit);
    t.notRegex(await shell(cwd, 'systemd-analyze verify ./billing@a.service'), /billing/u);

    const local = await loopback();
    const lines = ids.map((id) => {
      const paths = {
        '%i': id,
        '%d': `credentials/${id}`,
        '%S': 'data',
        '/etc/billing': '.',
        '/opt/billing': '.',
      };
      const text = Object.entries(paths).reduce((sofar, [from, to]) => sofar.replaceAll(from, to), unit);
      const values = (key: string): string[] => text.match(new RegExp(`(?<=^${key}=).*`, 'gmu')) ?? [];
      for (const credential of values('LoadCredential')) {
        const [name = '', source = ''] = credential.split(':');
        cpSync(join(cwd, source), join(cwd, paths['%d'], name));
      }
      return local([...values('Environment'), ...values('ExecStart')].join(' '));
    });
    await failsOver(t, await Promise.all(lines.map((line) => start(t, cwd, line))));
  },
);

testRequiring('linux', { program: 'pg_virtualenv' }).serial(
  'PostgreSQL refuses a stale token, and gives the row of a day to one instance that commits',
  async (t) => {
    const page = readFileSync(join(root, 'docs/replicas/replicas.md'), 'utf8');
    const attempt = codeBlock('one row');
    const statements = [
      'CREATE TABLE jobs (id int, done boolean, token bigint); INSERT INTO jobs VALUES (42, false, 16);',
      codeBlock('fencing'),
      'SELECT done, token FROM jobs; UPDATE jobs SET done = false, token = 18;',
      codeBlock('fencing'),
      'SELECT done, token FROM jobs;',
      `CREATE TABLE ${/create `(runs .*?)`/u.exec(page)?.[1]};`,
      attempt.replace('COMMIT', 'ROLLBACK'),
      attempt,
      attempt,
    ];
    // The day must not change between two attempts.
    const file = join(folder.path, 'statements.sql');
    writeFileSync(file, statements.join('\n').replaceAll('current_date', "'2027-01-01'"));
    const results = join(folder.path, 'results.txt');
    const psql = ['psql', '-XAqt', '-v', 'ON_ERROR_STOP=1', '-f', file, '-o', results];
    const [port] = await freePorts(1);
    // For root, the server runs as another user, who may not enter the temporary folder of the tests.
    const env = { ...process.env, PGPORT: String(port), TMPDIR: '/tmp' };
    await promisify(execFile)('pg_virtualenv', ['-t', ...psql], { env });
    t.is(readFileSync(results, 'utf8'), 't|17\nf|18\ninvoices\ninvoices\n');
  },
);
