/** Resolves the cases of `--system`: loads the adapters, and refuses the settings that they do not support. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tmpdirVariable } from '../base/files/files.js';
import type { CellOptions } from '../lab/run/cell-options.js';
import { encodingOf } from '../base/files/text-file.js';
import { resolveCells } from '../lab/run/experiment.js';
import type { Cell } from '../lab/result/cell.js';
import { refuseOption } from '../options/option-table.js';
import { electorateFor, type SystemCommand } from './electorate.js';
import { etcd } from './etcd.js';
import type { System } from './system.js';
import { callModule, settingsOf } from './adapter.js';

export interface SystemOptions extends CellOptions {
  /** The name of a built-in system, or the path of an adapter module. */
  readonly system: string;
}

/** The options that apply to every system. */
const shared = ['name', 'fault', 'durationMs', 'nodes', 'electionTimeoutMs', 'heartbeatMs', 'seed'];
const applicable: Readonly<Record<SystemCommand, readonly string[]>> = {
  bench: [...shared, 'contention', 'elections'],
  stress: [...shared, 'contention', 'runs', 'clients', 'clientIntervalMs'],
};

/**
 * Returns each case with its system, in the order of the options.
 * @throws {ElectorateError} `invalidOption`; `systemFailed`
 */
export async function resolveSystemCases(
  command: SystemCommand,
  options: readonly SystemOptions[],
  askEveryMs: number,
  signal: AbortSignal = new AbortController().signal,
): Promise<Map<Cell, System>> {
  const systems = new Map<Cell, System>();
  for (const [at, cell] of resolveCells(options.map((each) => cellOptionsOf(command, each))).entries()) {
    const { system: word } = options[at] as SystemOptions;
    const system = await load(command, word, signal);
    const { name } = system;
    if (cell.fault === 'transfer' && system.canTransfer !== true)
      refuseOption('fault', cell.fault, `to be kill or hang for ${name}, which cannot transfer leadership`);
    const about = String(await callModule(name, signal, () => system.describe(settingsOf(cell))));
    const { voters, electionTimeoutMs, heartbeatMs, seed } = cell.cluster;
    const cluster = { voters, electionTimeoutMs, heartbeatMs, seed } as Cell['cluster'];
    const named = cell.name.replace(`system ${word}`, () => name);
    systems.set({ ...cell, name: named, system: { name, about, askEveryMs }, cluster }, system);
  }
  return systems;
}

function cellOptionsOf(
  command: SystemCommand,
  { system, cluster = {}, ...cell }: SystemOptions,
): CellOptions {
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
    if (value !== undefined && !applicable[command].includes(option))
      refuseOption(option, value, 'to be left out with `system`, which is measured as a black box');
  if (cluster.electionTimeoutMs === 'adaptive')
    refuseOption('electionTimeoutMs', 'adaptive', 'to be a number with `system`');
  // For a process, `crash` means the same as `kill`.
  const fault = cell.fault === 'crash' ? 'kill' : (cell.fault ?? (command === 'bench' ? 'kill' : undefined));
  if (fault !== undefined && !['kill', 'hang', 'transfer'].includes(fault))
    refuseOption('fault', fault, 'to be kill, crash, hang or transfer with `system`');
  return { ...cell, fault, cluster: { ...cluster, placement: 'processes' } };
}

async function load(command: SystemCommand, word: string, signal: AbortSignal): Promise<System> {
  const builtIn = [electorateFor(command), etcd].find(({ name }) => name === word.toLowerCase());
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
