/** The commands that check the protocol in simulation. Each exits with 1 if it finds a violation. */
import { randomInt } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { refuseOption, resolveOptions } from '../base/options/option-table.js';
import { resolveClusterOptions, type ClusterOptions } from '../base/options/cluster-options.js';
import { designNames, designOf, isModel } from '../base/options/designs.js';
import { say } from '../report/blocks.js';
import { explorationReport, failureBlocks, historiesReport, partitionsReport } from '../checks/report.js';
import { defaultBounds, exploreInParts } from '../checks/exploration/explore.js';
import { traceHistory } from '../checks/histories/shrink.js';
import { reportFailure, runHistories, shardOf } from '../checks/histories/histories.js';
import { planHistory, type HistorySettings } from '../checks/histories/history-plan.js';
import { judgeInParts, type JudgedPartition } from '../lab/core-simulator/verdicts.js';
import { counted } from '../base/text/format.js';
import type { CommandSpec } from './command.js';
import { untilInterrupted } from './exit.js';
import { reserveStreams } from '../report/output/destination.js';
import { writeResult } from '../report/output/files.js';
import { merge } from './merge.js';
import { outputTable, resolveOutputs } from './output/flags.js';
import { maxQuietMs, print, printPath, showProgress } from './output/terminal.js';
import { situations } from '../lab/core-simulator/situations.js';

const count = (flag: string, [least, most]: readonly [number, number], defaultValue: number, about: string) =>
  ({
    type: 'count',
    min: least,
    max: most,
    default: defaultValue,
    flag: `--${flag} <count>`,
    about,
  }) as const;

const choice = <T extends string>(flag: string, of: readonly [T, ...T[]], about: string) =>
  ({ type: 'choice', of, default: of[0], flag: `--${flag} <name>`, about }) as const;

const seedSpec = {
  type: 'count',
  min: 0,
  defaultText: 'random, and printed',
  flag: '--seed <number>',
  about: 'first seed; each further run uses the next number',
} as const;

const simulateTable = {
  seeds: count('seeds', [1, 2 ** 40], 10_000, 'number of histories, one per seed'),
  seed: seedSpec,
  for: {
    type: 'number',
    min: 1,
    max: 86_400,
    defaultText: 'no limit',
    flag: '--for <seconds>',
    about: 'keep starting histories for this long, instead of --seeds',
  },
  profile: choice(
    'profile',
    ['mixed', 'standard', 'vanilla', 'replicas', 'members', 'designs'],
    'protocol profile: standard; vanilla; mixed (random rules per history); replicas (also checks leader leases); members (also replaces stores); designs (lease-only, sofajraft, etcd, hashicorp and mixes of their rules)',
  ),
  nodes: {
    type: 'list',
    of: ['1', '2', '3', '4', '5', '6', '7', '8', '9'],
    default: ['3', '4', '5', '6', '7'],
    flag: '--nodes <list>',
    about: 'cluster sizes to pick from; the replicas and members profiles default to 1 to 5',
  },
  shard: {
    type: 'text',
    default: null,
    flag: '--shard <part/parts>',
    about: 'run only this shard of the seeds, which then start at 0; combine the results with `merge`',
  },
  threads: {
    ...count('threads', [1, 256], availableParallelism(), 'number of worker threads'),
    defaultText: 'one per core',
  },
  replay: { type: 'count', min: 0, flag: '--replay <seed>', about: 'replay one seed and print its trace' },
  json: outputTable.json,
  force: outputTable.force,
} as const;

const simulate: CommandSpec = {
  usage: 'simulate',
  description:
    'Runs one random history per seed, with crashes, partitions, lossy links, stalls, disk failures ' +
    'and clients. Checks safety after every step, then linearizability, and liveness once the faults ' +
    'stop. A failing history is shrunk to the faults needed to reproduce it, and can be replayed. ' +
    'Takes about three minutes.',
  examples: ['simulate', 'simulate --for 120 --profile standard --nodes 5', 'simulate --replay 4711'],
  options: simulateTable,
  run: async ([given]) => {
    const design = given['profile'];
    if (isModel(design))
      refuseOption('profile', design, `to be 'designs', whose histories include ${design}`);
    const { replay, ...options } = resolveOptions(simulateTable, given);
    const { profile } = options;
    const hasReplicas = profile === 'replicas' || profile === 'members';
    const nodes = hasReplicas && given['nodes'] === undefined ? [1, 2, 3, 4, 5] : options.nodes.map(Number);
    if (!hasReplicas && nodes.includes(1))
      refuseOption('nodes', given['nodes'], 'to be 2 or more, unless `profile` is replicas or members');
    const settings: HistorySettings = { profile, nodes };
    if (replay !== undefined) {
      const conflicting = (['seeds', 'seed', 'for', 'shard', 'threads', 'json', 'force'] as const).find(
        (option) => given[option] !== undefined,
      );
      if (conflicting !== undefined)
        refuseOption(conflicting, given[conflicting], 'to be omitted with `replay`');
      return printHistory(replay, settings);
    }
    const { json } = resolveOutputs(given, '"schema":"electorate-histories/1"');
    const screen = reserveStreams(json);
    const { threads } = options;
    const shard = options.shard === null ? null : readShard(options.shard);
    if (shard !== null && options.for !== undefined)
      refuseOption(
        'for',
        options.for,
        'to be omitted with `shard`, because a time limit would skip some of its seeds',
      );
    const { seed = shard === null ? randomInt(2 ** 32) : 0 } = options;
    const forMs = options.for === undefined ? Infinity : 1000 * options.for;
    const all = { firstSeed: seed, seeds: options.for === undefined ? options.seeds : 2 ** 40 };
    const { firstSeed, seeds } = shard === null ? all : shardOf(all, shard);
    const signal = untilInterrupted();
    const progress = showProgress(process.stderr);
    const result = await runHistories(
      { ...settings, firstSeed, seeds, forMs, threads },
      {
        signal,
        onProgress: ({ seeds: done, failedSeeds }, elapsedMs) => {
          progress.update(
            Math.max(done / seeds, elapsedMs / forMs),
            () => `${counted(done, 'history')}, ${failedSeeds.length} failed`,
          );
        },
      },
    ).finally(progress.stop);
    // An empty result is valid unless interrupted: a shard is empty when there are more shards than seeds.
    if (result.seeds === 0) signal.throwIfAborted();
    print(historiesReport(result, signal.aborted ? 'The run was interrupted.' : null), screen);
    if (result.failedSeeds.length > 0) process.exitCode = 1;
    const written = {
      complete: !signal.aborted,
      ...result,
      ...(shard && { shards: { count: shard.parts, ...all } }),
    };
    if (json !== null) printPath(await writeResult(json, written, signal), screen);
    signal.throwIfAborted();
  },
};

/** Replays one seed. Prints the shrunk failure or, if the seed passes, the end of its trace. */
function printHistory(seed: number, settings: HistorySettings): void {
  const [failure] = reportFailure(seed, settings);
  if (failure !== undefined) {
    print({ title: 'Invariant violation', cells: [], blocks: failureBlocks(failure, settings) });
    process.exitCode = 1;
    return;
  }
  const { result, lines } = traceHistory(planHistory(seed, settings), 200, false);
  const { nodes, steps, faults, hash } = result;
  process.stdout.write(`${lines.join('\n')}\n\n`);
  const counts = `${counted(nodes, 'node')}, ${counted(steps, 'step')}, ${counted(faults, 'fault')}, trace ${hash}`;
  print({ title: '', cells: [], blocks: [say(`Seed ${seed} passed: ${counts}.`)] });
}

function readShard(text: string): { readonly part: number; readonly parts: number } {
  const [, part = 0, parts = 0] = (/^(\d{1,9})\/(\d{1,9})$/u.exec(text) ?? []).map(Number);
  if (part < 1 || part > parts)
    refuseOption('shard', text, 'to be a shard number and the shard count, e.g. 17/1000');
  return { part, parts };
}

const exploreTable = {
  from: choice(
    'from',
    ['fresh', 'settled'],
    'initial state: fresh (new nodes) or settled (a leader in term 1)',
  ),
  design: choice('design', designNames, `election rules: ${designNames.join(', ')}`),
  profile: choice('profile', ['standard', 'vanilla'], 'another name for the designs standard and vanilla'),
  maxStates: count('states', [1, 2e8], defaultBounds.maxStates, 'maximum number of distinct states'),
  nodes: count('nodes', [1, 4], defaultBounds.nodes, 'number of voters'),
  maxTerm: count('terms', [1, 9], defaultBounds.maxTerm, 'maximum term'),
  maxLogLength: count('log-length', [1, 20], defaultBounds.maxLogLength, 'maximum log length'),
  maxInFlight: count('in-flight', [1, 20], defaultBounds.maxInFlight, 'maximum messages in flight'),
  crashes: count('crashes', [0, 9], defaultBounds.crashes, 'maximum crashes, each followed by a restart'),
  proposals: count('proposals', [0, 9], defaultBounds.proposals, 'maximum client proposals'),
  duplicates: count('duplicates', [0, 9], defaultBounds.duplicates, 'maximum duplicated messages'),
  transfers: count('transfers', [0, 9], defaultBounds.transfers, 'maximum leadership transfers'),
  changes: count(
    'changes',
    [0, 9],
    defaultBounds.changes,
    'maximum membership changes, each to a single voter',
  ),
} as const;

const exploration: CommandSpec = {
  usage: 'explore',
  description:
    'Explores every order in which timers can fire and messages can be delivered, dropped or ' +
    'duplicated, and checks the invariants in each state. The search is breadth-first, so a violation ' +
    'is reported with a shortest trace. Takes a few minutes, or seconds with --states 200000.',
  examples: ['explore --states 200000', 'explore --from settled --in-flight 2 --duplicates 0'],
  options: exploreTable,
  run: async ([given]) => {
    const chosen = { design: given['design'], profile: given['profile'] } as ClusterOptions;
    const design = designOf(resolveClusterOptions(chosen));
    const { profile: _profile, ...bounds } = resolveOptions(exploreTable, given);
    const signal = untilInterrupted();
    const beganMs = performance.now();
    const parts = exploreInParts({ ...defaultBounds, ...bounds, design });
    let part = parts.next(false);
    let depth = 0;
    let printedMs = beganMs;
    while (part.done !== true) {
      if (part.value.depth > depth || performance.now() >= printedMs + maxQuietMs) {
        printedMs = performance.now();
        ({ depth } = part.value);
        process.stderr.write(`depth ${depth}: ${counted(part.value.states, 'state')}\n`);
      }
      // Yield to the event loop between batches, so that signal handlers can run.
      await setImmediate();
      part = parts.next(signal.aborted);
    }
    print(explorationReport(part.value, (performance.now() - beganMs) / 1000));
    if (part.value.violation !== null) process.exitCode = 1;
    signal.throwIfAborted();
  },
};

const scenarioTable = {
  seeds: count('seeds', [1, 10_000], 20, 'runs per scenario and profile'),
  seed: seedSpec,
} as const;

const scenarios: CommandSpec = {
  usage: 'scenarios',
  description:
    'Simulates partial network partitions that have caused outages in real systems. Reports whether ' +
    'each profile recovers, changes leaders indefinitely, or stops making progress. Takes a few ' +
    'seconds.',
  examples: ['scenarios', 'scenarios --seeds 100 --seed 1'],
  options: scenarioTable,
  run: async ([given]) => {
    const { seeds, seed = randomInt(2 ** 32) } = resolveOptions(scenarioTable, given);
    const signal = untilInterrupted();
    const cells: JudgedPartition[] = [];
    const all = situations.flatMap(({ expected }) => Object.keys(expected ?? {})).length;
    const progress = showProgress(process.stderr);
    for (const judged of judgeInParts({ seed, seeds })) {
      if (judged !== null) cells.push(judged);
      progress.update(cells.length / all, () => `${cells.length} of ${all} cases`);
      await setImmediate();
      if (signal.aborted) break;
    }
    progress.stop();
    if (cells.length === 0) signal.throwIfAborted();
    print(partitionsReport(cells));
    process.stdout.write(`\nSeed ${seed}, ${counted(seeds, 'run')} per scenario and profile.\n`);
    if (cells.some(({ outcome, expected }) => outcome !== expected)) process.exitCode = 1;
    signal.throwIfAborted();
  },
};

export const checks: readonly CommandSpec[] = [simulate, merge, exploration, scenarios];
