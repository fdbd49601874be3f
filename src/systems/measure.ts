/**
 * Implements `bench --system`: loads the adapters, rejects unsupported settings, and benchmarks the systems
 * in alternating runs.
 */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tmpdirVariable } from '../base/files/files.js';
import type { CellOptions } from '../lab/run/cell-options.js';
import { encodingOf } from '../base/files/text-file.js';
import { resolveCells, runCells, type ExperimentRun } from '../lab/run/experiment.js';
import type { Cell } from '../lab/result/cell.js';
import type { Result } from '../lab/result/result.js';
import { refuseOption } from '../options/option-table.js';
import { electorate } from './electorate.js';
import { etcd } from './etcd.js';
import type { System } from './system.js';
import { callModule, settingsOf, takeTurn } from './turn.js';
import { askEveryMs } from './group-observer.js';

interface SystemOptions extends CellOptions {
  /** The name of a built-in system, or the path of an adapter module. */
  readonly system: string;
}

/** The options that apply to every system. */
const shared = new Set([
  'name',
  'fault',
  'elections',
  'durationMs',
  'nodes',
  'electionTimeoutMs',
  'heartbeatMs',
  'seed',
]);

/** @throws {ElectorateError} `invalidOption` before anything is started; `systemFailed`; `trialTimedOut` */
export async function measureSystems(
  options: readonly SystemOptions[],
  run: ExperimentRun = {},
): Promise<Result> {
  const { signal = new AbortController().signal } = run;
  const systems = new Map<Cell, System>();
  for (const [at, cell] of resolveCells(options.map(cellOptionsOf)).entries()) {
    const { system: word } = options[at] as SystemOptions;
    const system = await load(word, signal);
    const { name } = system;
    if (cell.fault === 'transfer' && system.canTransfer !== true)
      refuseOption('fault', cell.fault, `to be kill or hang for ${name}, which cannot transfer leadership`);
    const about = String(await callModule(name, signal, () => system.describe(settingsOf(cell))));
    const { voters, electionTimeoutMs, heartbeatMs, seed } = cell.cluster;
    const cluster = { voters, electionTimeoutMs, heartbeatMs, seed } as Cell['cluster'];
    const named = cell.name.replace(`system ${word}`, () => name);
    systems.set({ ...cell, name: named, system: { name, about, askEveryMs }, cluster }, system);
  }
  return await runCells(
    'bench',
    [...systems.keys()],
    (cell, task) => takeTurn(systems.get(cell) as System, cell, task),
    run,
  );
}

function cellOptionsOf({ system, cluster = {}, ...cell }: SystemOptions): CellOptions {
  if (process.platform === 'win32')
    refuseOption('system', system, 'to be left out on Windows, which has no signals');
  const { rules, adaptiveTimeout, ...others } = cluster;
  if (cluster.dataDir !== undefined)
    refuseOption(
      'dataDir',
      cluster.dataDir,
      `to be left out with \`system\`, whose data is always temporary (set ${tmpdirVariable} to choose its disk)`,
    );
  for (const [option, value] of Object.entries({ ...cell, ...others, ...rules, ...adaptiveTimeout }))
    if (!shared.has(option))
      refuseOption(option, value, 'to be left out with `system`, which is measured as a black box');
  if (cluster.electionTimeoutMs === 'adaptive')
    refuseOption('electionTimeoutMs', 'adaptive', 'to be a number with `system`');
  // For a process, `crash` means the same as `kill`.
  const fault = cell.fault === 'crash' ? 'kill' : (cell.fault ?? 'kill');
  if (!['kill', 'hang', 'transfer'].includes(fault))
    refuseOption('fault', fault, 'to be kill, crash, hang or transfer with `system`');
  return { ...cell, fault, cluster: { ...cluster, placement: 'processes' } };
}

async function load(word: string, signal: AbortSignal): Promise<System> {
  const builtIn = [electorate, etcd].find(({ name }) => name === word.toLowerCase());
  if (builtIn !== undefined) return builtIn;
  if (!existsSync(word))
    refuseOption(
      'system',
      word,
      `to be electorate, etcd or the path of a module (there is no file ${resolve(word)})`,
    );
  const { default: system } = await callModule<{ default?: System }>(word, signal, () =>
    import(pathToFileURL(word).href).catch((error: unknown) => explainEncoding(word, error)),
  );
  if (
    typeof system?.name === 'string' &&
    typeof system.describe === 'function' &&
    typeof system.start === 'function'
  )
    return system;
  return refuseOption(
    'system',
    word,
    'to be a module whose default export has a name, describe() and start()',
  );
}

/** Node.js reads every module as UTF-8, and reports another encoding only as an invalid token. */
function explainEncoding(file: string, error: unknown): never {
  if (error instanceof SyntaxError && encodingOf(readFileSync(file)) !== 'utf-8')
    refuseOption('system', file, 'to be saved as UTF-8, because Node.js cannot load a module in UTF-16');
  throw error;
}
