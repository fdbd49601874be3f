/** Reads the result files of `simulate --shard`, and combines them. */
import { isRecord } from '../../base/guards.js';
import { refuseOption } from '../../base/options/option-table.js';
import {
  listOf,
  maybe,
  number,
  object,
  oneOf,
  parseJson,
  readAs,
  readText,
  string,
  unreadable,
} from '../../lab/result/files/shape.js';
import { mergeHistories, type HistoriesResult } from './histories.js';

/** The whole run that a shard is part of: the number of its shards, and its seeds. */
interface Shards {
  readonly count: number;
  readonly firstSeed: number;
  readonly seeds: number;
}

/** A result file of `simulate`. It has no `shards` without `--shard`, and a stored one may lack them. */
type HistoriesFile = HistoriesResult & { readonly complete: boolean; readonly shards?: Shards | undefined };

interface MergedShards {
  readonly merged: HistoriesResult;
  /** The ranges of seeds that no file covers, as text. */
  readonly missing: readonly string[];
  readonly shards: Shards | undefined;
}

/**
 * Combines result files into one result.
 * @throws {ElectorateError} `invalidOption` if the files overlap or have different settings.
 */
export async function mergeShards(files: readonly string[]): Promise<MergedShards> {
  const results = [];
  // One at a time, because there may be more shards than file descriptors.
  for (const file of files) results.push(await readHistories(file));
  const [first, ...rest] = results.toSorted(
    (a, b) => a.options.firstSeed - b.options.firstSeed || a.seeds - b.seeds,
  );
  if (first === undefined) return refuseOption('results', files, 'to name at least one file');
  const missing: string[] = [];
  const shards = wholeRunOf(results);
  let next = Math.min(first.options.firstSeed, shards?.firstSeed ?? Infinity);
  for (const { options, seeds } of [first, ...rest]) {
    const isSame =
      options.profile === first.options.profile && `${options.nodes}` === `${first.options.nodes}`;
    if (!isSame) refuseOption('results', files, 'to have the same `profile` and `nodes`');
    if (options.firstSeed < next)
      refuseOption('results', files, `to contain seed ${options.firstSeed} only once`);
    if (options.firstSeed > next) missing.push(rangeOf(next, options.firstSeed));
    next = options.firstSeed + seeds;
  }
  const merged = mergeHistories([first, ...rest]);
  const last = rest.at(-1) ?? first;
  const end = shards === undefined ? next : shards.firstSeed + shards.seeds;
  if (next < end) missing.push(rangeOf(next, end));
  // An interrupted shard before the last one has already left a gap.
  else if (!last.complete && last.shards === undefined)
    missing.push(`those from ${next} on, whose run was interrupted`);
  return { merged, missing, shards };
}

/** Returns the seeds that the shards were meant to cover together, if any of them records its run. */
function wholeRunOf(results: readonly HistoriesFile[]): Shards | undefined {
  const runs = [
    ...new Map(
      results.flatMap(({ shards }) =>
        shards ? [[`${shards.firstSeed} ${shards.seeds}`, shards] as const] : [],
      ),
    ).values(),
  ];
  if (runs.length === 0) return undefined;
  const firstSeed = Math.min(...runs.map((run) => run.firstSeed));
  const end = Math.max(...runs.map((run) => run.firstSeed + run.seeds));
  return { count: runs.reduce((sum, { count }) => sum + count, 0), firstSeed, seeds: end - firstSeed };
}

function rangeOf(firstSeed: number, end: number): string {
  return [...new Set([firstSeed, end - 1])].join(' to ');
}

const histories = object<Omit<HistoriesFile, 'complete'>>({
  schema: oneOf({ 'electorate-histories/1': 0 }),
  options: object({
    profile: oneOf({ mixed: 0, standard: 0, vanilla: 0, replicas: 0, members: 0, designs: 0 }),
    nodes: listOf(number),
    firstSeed: number,
  }),
  threads: number,
  elapsedMs: number,
  seeds: number,
  steps: number,
  virtualMs: number,
  faults: number,
  committed: number,
  operations: number,
  failedSeeds: listOf(number),
  failures: listOf(
    object({
      seed: number,
      violation: object({ rule: string, detail: string, atMs: number }),
      faults: listOf(string),
      trace: listOf(string),
    }),
  ),
  shards: maybe(object({ count: number, firstSeed: number, seeds: number })),
});

/** @throws {ElectorateError} `resultUnreadable` if the file is not a result of `simulate`. */
async function readHistories(file: string): Promise<HistoriesFile> {
  const value = parseJson(await readText(file), file);
  if (!isRecord(value) || value['schema'] !== 'electorate-histories/1')
    throw unreadable(file, `${file} is not a result file of \`simulate\``);
  return { ...readAs(histories, value, file), complete: value['complete'] !== false };
}
