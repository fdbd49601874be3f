/** The command `merge`, which combines the shards of `simulate`. */
import { mergeShards } from '../checks/histories/shards.js';
import { historiesReport } from '../checks/report.js';
import type { CommandSpec } from './command.js';
import { reserveStreams } from '../report/output/destination.js';
import { writeResult } from '../report/output/files.js';
import { outputTable, resolveOutputs } from './output/flags.js';
import { print, printPath } from './output/terminal.js';

/** The command `merge`. */
export const merge: CommandSpec = {
  usage: 'merge <results...>',
  description:
    'Reads the JSON files written by `simulate --shard` and prints one combined result. Exits with 1 ' +
    'if seeds are missing or any history failed.',
  examples: [
    'simulate --shard 1/2 --json 1.json',
    'simulate --shard 2/2 --json 2.json',
    'merge 1.json 2.json',
  ],
  options: { json: outputTable.json, force: outputTable.force },
  run: async ([given], files) => {
    const { json } = resolveOutputs(given, '"schema":"electorate-histories/1"');
    const screen = reserveStreams(json);
    const { merged, missing, shards } = await mergeShards(files);
    const gap = missing.length === 0 ? null : `Missing seeds: ${missing.join(', ')}.`;
    print(historiesReport(merged, gap), screen);
    if (missing.length > 0 || merged.failedSeeds.length > 0) process.exitCode = 1;
    const written = { ...merged, complete: missing.length === 0, ...(shards && { shards }) };
    if (json !== null) printPath(await writeResult(json, written), screen);
  },
};
