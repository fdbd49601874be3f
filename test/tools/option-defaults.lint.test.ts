/** Compares the options in the reference, and the help, with what each entry point resolves. */
import { inspect } from 'node:util';
import test from 'ava';
import {
  resolveClusterOptions,
  type ResolvedClusterOptions,
} from '../../src/base/options/cluster-options.js';
import { designOf } from '../../src/base/options/designs.js';
import { optionLines } from '../../src/base/options/option-table.js';
import { loadProgram } from '../../src/cli/program.js';
import { measuring } from '../../src/cli/experiments.js';
import { up } from '../../src/cli/up.js';
import { ablationCells } from '../../src/lab/experiments/ablation-cases.js';
import { resolveAdviseOptions } from '../../src/lab/experiments/advise-options.js';
import { measureFigure16 } from '../../src/lab/experiments/figure-16.js';
import { measureDynatune, measureWideArea } from '../../src/lab/experiments/long-links.js';
import { stressCells } from '../../src/lab/experiments/stress.js';
import type { Cell } from '../../src/lab/model/cell.js';
import { resolveCells } from '../../src/lab/run/options/cells.js';
import { resolveReplicaOptions } from '../../src/replica/options.js';
import { resolveLinkPolicy } from '../../src/runtime/supervision/routing/link.js';
import { documentedFields } from './reference-tables.js';

interface EntryPoint {
  readonly type: string;
  readonly command?: string;
  /** Returns the resolved options, under the names by which a caller sets them. */
  readonly resolve: (options: object) => object | Promise<object>;
  /** The options that an option needs in order to have a value. */
  readonly needs?: Readonly<Record<string, object>>;
}

const program = await loadProgram(() => true);
const required = { id: 'a', group: 'g', members: { a: '127.0.0.1:1' }, dataDir: 'unused' };

const entryPoints: Readonly<Record<string, EntryPoint>> = {
  'Cluster.start': {
    type: 'ClusterOptions',
    command: 'up',
    resolve: (options) => ofCluster(resolveClusterOptions(options)),
  },
  'Replica.start': {
    type: 'ReplicaOptions',
    resolve: (options) => {
      const { node, credentials, listen, ...own } = resolveReplicaOptions({ ...options, ...required });
      return { ...node, ...own, tls: credentials, listen: listen.port === 1 ? null : listen };
    },
  },
  setLink: {
    type: 'LinkPolicyInput',
    resolve: (options) => ({ outlivesSender: false, ...resolveLinkPolicy(options) }),
  },
  runExperiment: {
    type: 'CellOptions',
    command: 'bench',
    resolve: (options) => ofCase(resolveCells([options])[0]),
    needs: {
      valueBytes: { writes: true },
      clientIntervalMs: { clients: 1 },
      runs: { contention: 'none' },
      '--runs <count>': { writes: true },
    },
  },
  stress: { type: 'StressOptions', command: 'stress', resolve: ofStress },
  'stress with a list': { type: 'StressVariant', resolve: (options) => ofStress([options]) },
  ablate: {
    type: 'AblateOptions',
    command: 'ablate',
    resolve: (options) => {
      const [cell] = ablationCells(options);
      // The ablation sets this for its own variants, after it has checked the caller's rules.
      return ofCase(cell && { ...cell, cluster: { ...cell.cluster, unsafeCombination: false } });
    },
    needs: {
      valueBytes: { engine: 'threads', writes: true },
      clientIntervalMs: { clients: 1 },
      runs: { engine: 'threads', contention: 'none', durationMs: 500 },
    },
  },
  adviseTimeouts: {
    type: 'AdviseOptions',
    command: 'advise',
    resolve: (options) => {
      const settings = resolveAdviseOptions(options);
      return { ...settings, ...settings.wishes };
    },
  },
  measureFigure16: { type: 'Figure16Options', command: 'figure-16', resolve: ofPreset(measureFigure16) },
  measureWideArea: { type: 'LongLinksOptions', command: 'wide-area', resolve: ofPreset(measureWideArea) },
  measureDynatune: { type: 'LongLinksOptions', command: 'dynatune', resolve: ofPreset(measureDynatune) },
};

/** The ways to say that an option has no value. */
const unset =
  /^(?:null|undefined|none|no |until |measured|derived|every |all,|this machine|a temporary|closed loop|random, like|.*internal instrumentation)/u;
/** The defaults that name no single value. */
const open = /^(?:random(?!,)|a random seed|the design's|the options in which|\{\}$)/u;

for (const [name, entry] of Object.entries(entryPoints)) {
  const { type, command, resolve } = entry;

  test(`regression: the reference shows the defaults and flags of ${name}`, async (t) => {
    const wrong: string[] = [];
    for (const [path, row] of documentedFields(type)) {
      const [, text] = /\*\*Default:\*\* (.*?)(?: \*\*|$)/u.exec(row) ?? [];
      if (text !== undefined) wrong.push(...(await mismatch(entry, path, text)));
    }
    t.deepEqual(wrong, []);
    const fields = documentedFields(type);
    for (const [path, flag] of flagsOf(command))
      if (flag !== undefined && fields.has(path))
        t.is(/\*\*Flag:\*\* `(.*?)`/u.exec(fields.get(path) ?? '')?.[1], flag, path);
  });

  if (command !== undefined)
    test(`the help of ${command} shows the defaults of ${name}`, async (t) => {
      const fields = documentedFields(type);
      const { options = [] } = program.commands.find((each) => each.name() === command) ?? {};
      const help = new Map(options.map(({ flags, description }) => [flags, description]));
      const wrong: string[] = [];
      for (const [path, flag] of flagsOf(command)) {
        if (!fields.has(path) || !flag?.includes('<')) continue;
        const [, text = 'missing'] = /\(default: (.*)\)/u.exec(help.get(flag) ?? '') ?? [];
        wrong.push(...(await mismatch(entry, path, text, flag)));
      }
      t.deepEqual(wrong, []);
    });

  test(`${name} takes each undefined option for an absent one`, async (t) => {
    const absent = withoutSeeds(await resolve({}));
    // The cluster's options include the names that this entry point lacks, or takes in another place.
    const paths = [...documentedFields(type).keys(), ...documentedFields('ClusterOptions').keys(), 'unknown'];
    const fields = documentedFields(type);
    const nested = paths.filter((path) => path.includes('.') && fields.has(path.split('.')[0] ?? ''));
    for (const path of nested)
      t.deepEqual(withoutSeeds(await resolve(setting(path, undefined))), absent, path);
    const outer = paths.filter((path) => !path.includes('.')).map((path) => [path, undefined]);
    t.deepEqual(withoutSeeds(await resolve(Object.fromEntries(outer))), absent);
  });
}

/** Describes the difference, unless the text of a default begins with the value that the option resolves to. */
async function mismatch(
  { resolve, needs = {} }: EntryPoint,
  path: string,
  text: string,
  flag = '',
): Promise<string[]> {
  if (open.test(text)) return [];
  const timeout = path.replace(/adaptiveTimeout\..*|heartbeatMs/u, 'electionTimeoutMs');
  const resolved = await resolve(
    path.includes('adaptiveTimeout.') ? setting(timeout, 'adaptive') : (needs[flag] ?? needs[path] ?? {}),
  );
  const value = valueAt(resolved, path) ?? null;
  const stated = text
    .replaceAll('`', '')
    .replace('a fifth of the election timeout', () => String(Number(valueAt(resolved, timeout)) / 5))
    .replace(/^0 for e.*/u, '{}')
    .replace(/^ten /u, '10 ');
  const begins = (word: string): boolean =>
    stated.startsWith(word) && /^(?:$|[,;: ])/u.test(stated.slice(word.length));
  const isRight = value === null ? unset.test(stated) : spellingsOf(value).some(begins);
  return isRight ? [] : [`${path} is ${inspect(value)}, not ${text}`];
}

/** Writes a value as in a script and as on the command line. */
function spellingsOf(value: unknown): string[] {
  if (typeof value === 'boolean') return [String(value), value ? 'on' : 'off'];
  if (Array.isArray(value)) return [`['${value.join("', '")}']`, value.join()];
  return [inspect(value), typeof value === 'object' ? Object.values(value ?? {}).join(':') : String(value)];
}

function flagsOf(command: string | undefined): Map<string, string | undefined> {
  const table = [up, ...measuring].find(({ usage }) => usage === command)?.options ?? {};
  return new Map(optionLines(table).map(({ option, spec }) => [option, spec.flag]));
}

function setting(path: string, value: unknown): object {
  return path.split('.').reduceRight((inner, name) => ({ [name]: inner }), value) as object;
}

function valueAt(options: object, path: string): unknown {
  return path.split('.').reduce<unknown>((outer, name) => Reflect.get(Object(outer), name), options);
}

function withoutSeeds(resolved: object): unknown {
  return JSON.parse(JSON.stringify(resolved, (name, value) => (name === 'seed' ? typeof value : value)));
}

function ofCluster(cluster: ResolvedClusterOptions): object {
  const { voters, learners, engine = 'threads', audit = false, trace = false, quorumCheckMs = 0 } = cluster;
  return {
    ...cluster,
    nodes: voters.length,
    learners: learners.length,
    design: designOf(cluster),
    engine,
    audit,
    trace,
    quorumCheckMs,
  };
}

function ofCase(cell: Cell | undefined): object {
  const { writes, clients, linkLoss = 0, cluster } = cell as Cell;
  return {
    ...cell,
    writes: writes !== null,
    valueBytes: writes?.valueBytes,
    clients: clients?.count ?? 0,
    clientIntervalMs: clients?.intervalMs,
    linkLoss,
    cluster: ofCluster(cluster),
  };
}

function ofStress(options: object): object {
  const [control, ...loaded] = resolveCells(stressCells(options));
  return { ...ofCase(control), contentions: loaded.length };
}

/** An aborted experiment returns its cases without measuring them. */
function ofPreset(measure: typeof measureWideArea): EntryPoint['resolve'] {
  return async (options) => {
    const cells = (await measure(options, { signal: AbortSignal.abort() })).cells.map(({ cell }) => cell);
    return { ...cells.at(-1), cells, profiles: [...new Set(cells.map(({ cluster }) => cluster.profile))] };
  };
}
