/** Runs each block of the manual that is only a part of a program, unchanged, between the code that it assumes. */
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../../runtime/network/support.js';
import { testRequiring } from '../../support/requirements.js';
import { packageRoot as root } from '../program.js';
import { codeBlock } from '../readme.js';

const test = testRequiring('posix').serial;

/** The state machine of these programs. A string makes its snapshots fail, and a withdrawal throws. */
const machine = `export default class {
  state = 0;
  apply(command) {
    if (command.withdraw) throw Object.assign(new Error('overdrawn'), { code: 'OVERDRAWN' });
    return (this.state = command);
  }
  query() { return this.state; }
  snapshot() {
    if (typeof this.state === 'string') throw new Error(this.state);
    return this.state;
  }
  restore(state) { this.state = state; }
}`;

const imports = `import fs from 'node:fs';
  import { Cluster, Replica } from 'electorate';
  import { stress } from 'electorate/lab';`;
const namesMachine = "const stateMachine = new URL('./counter.js', import.meta.url);";
const starts = (options = ''): string =>
  `const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, ${options} });`;
const writesAndStops =
  'await cluster.propose(2); console.log(await cluster.read(null)); await cluster.stop();';

/** Starts the replicas a, b and c. `replica` is b. */
const startsGroup = (ports: readonly number[]): string => `
  const members = { a: '127.0.0.1:${ports[0]}', b: '127.0.0.1:${ports[1]}', c: '127.0.0.1:${ports[2]}' };
  const start = (id, members, dataDir = id) => Replica.start({ id, group: 'billing', members, dataDir });
  const group = await Promise.all(['a', 'b', 'c'].map((id) => start(id, members)));
  const replica = group[1];
  await replica.changeMembers(members);`;
const stopsGroup = `console.log((await replica.status()).node.configuration.voters.toSorted().join());
  await Promise.all(group.map((each) => each.stop()));`;

interface Context {
  readonly before?: string;
  readonly after?: string;
  readonly prints: RegExp;
}

const contexts = (ports: readonly number[]): Readonly<Record<string, Context>> => ({
  'module name': { after: `${starts('stateMachine')} ${writesAndStops}`, prints: /^2\n$/u },
  'audited cluster': { before: namesMachine, after: writesAndStops, prints: /^2\n$/u },
  'failed command': {
    before: `${namesMachine} ${starts('stateMachine')}`,
    after: 'await cluster.stop();',
    prints: /^overdrawn [^]*counter\.js/u,
  },
  'expected failure': {
    before: `${namesMachine} ${starts('stateMachine, snapshotAfter: 1')}`,
    after: "console.log('stopped');",
    prints: /^stopped\n$/u,
  },
  'fatal warnings': {
    after: `process.on('uncaughtException', ({ message }) => console.log(message));
      process.emitWarning('old', 'DeprecationWarning');
      ${starts()}
      cluster.subscribe(() => { throw new RangeError('from a listener'); });
      await cluster.crash('n1');
      await cluster.stop().catch(() => {});`,
    prints: /^(?:.*from a listener.*\n)+$/u,
  },
  'link faults': {
    before: starts(),
    after: `await cluster.propose(1);
      const startMs = cluster.now();
      await cluster.propose(2);
      console.log(cluster.now() - startMs >= 40);
      await cluster.stop();`,
    prints: /^true\n$/u,
  },
  'exact moment': {
    before: `${starts()} await cluster.isolate((await cluster.settle()).id);`,
    after: 'await cluster.heal(); console.log((await cluster.settle()).id !== node); await cluster.stop();',
    prints: /^true\n$/u,
  },
  'read the verdict': {
    before: `const result = await stress([50, 300].map((electionTimeoutMs) => ({
      engine: 'simulation',
      contentions: ['stop:90/100@current-leader'],
      durationMs: 10_000,
      cluster: { nodes: 3, seed: 1, electionTimeoutMs },
    })));`,
    prints: /^300 \w+\n$/u,
  },
  'lost folder': {
    before: `const options = { nodes: 3, dataDir: 'data' };
      await (await Cluster.start(options)).stop();
      fs.rmSync('data/n2', { recursive: true });
      const saved = JSON.parse(fs.readFileSync('data/electorate.json', 'utf8'));
      fs.writeFileSync('data/electorate.json', JSON.stringify({ ...saved, nodes: ['n1', 'n3'], removed: ['n2'] }));`,
    after: 'console.log(cluster.nodeIds.join()); await cluster.stop();',
    prints: /^n1,n3,n4\n$/u,
  },
  'add a member': {
    before: `${startsGroup(ports)} group.push(await start('d', { ...members, d: 'd.internal:7400' }));`,
    after: stopsGroup,
    prints: /^a,b,c,d\n$/u,
  },
  'replace a disk': {
    before: `${startsGroup(ports)} await group[0].stop(); group[0] = await start('a', members, 'empty');`,
    after: stopsGroup,
    prints: /^a,b,c\n$/u,
  },
});

for (const name of Object.keys(contexts([])))
  test(`the block "${name}" runs in its context`, async (t) => {
    const ports: readonly number[] = await freePorts(4);
    const { before = '', after = '', prints } = contexts(ports)[name] as Context;
    const program = [imports, before, codeBlock(name), after].join('\n');
    const files = { 'main.js': program.replaceAll('d.internal:7400', `127.0.0.1:${ports[3]}`) };
    t.regex(await runIn(files, process.execPath, 'main.js'), prints);
  });

test('the guarded preload starts its server once beside the state machines of a cluster', async (t) => {
  const files = {
    'metrics.cjs': `const startMetricsServer = () => console.log('metrics');\n${codeBlock('metrics.cjs')}`,
    'main.js': `${imports} ${namesMachine}
      const cluster = await Cluster.start({ nodes: 3, stateMachine });
      ${writesAndStops}`,
  };
  t.is(await runIn(files, process.execPath, '--require', './metrics.cjs', 'main.js'), 'metrics\n2\n');
});

test('`stress` replays the table of pauses', async (t) => {
  const words = 'stress --engine simulation --seed 1 --contention stop:pauses.csv@current-leader'.split(' ');
  const files = { 'pauses.csv': codeBlock('table of pauses') };
  const { stdout } = await t.throwsAsync<Error & { stdout: string }>(
    runIn(files, process.execPath, `${root}dist/src/cli/main.js`, ...words),
  );
  t.regex(stdout, /^Failed: [^]*pauses\s+of\s+up\s+to\s+1,200\s+ms/u);
});

testRequiring('posix', { program: 'promtool' }).serial('Prometheus accepts the configuration', async (t) => {
  const files = { 'prometheus.yml': codeBlock('scrape') };
  t.regex(await runIn(files, 'promtool', 'check', 'config', 'prometheus.yml'), /SUCCESS: \d+ rules found/u);
});

/** Runs a program in a new project that has these files, and returns its stdout. */
async function runIn(files: Record<string, string>, program: string, ...args: string[]): Promise<string> {
  await using folder = await temporaryFolder();
  const cwd = folder.path;
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/electorate'));
  symlinkSync(join(root, 'docs/alerts.yml'), join(cwd, 'alerts.yml'));
  const all = { ...files, 'package.json': '{ "type": "module" }', 'counter.js': machine };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(cwd, name), text);
  return (await promisify(execFile)(program, args, { cwd, timeout: 300_000 })).stdout;
}
