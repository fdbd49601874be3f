/** Resolves the cases of `--system`: loads the adapters, and refuses the settings that they do not support. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ElectorateError } from '../../base/errors.js';
import { plainText } from '../../base/text/plain-text.js';
import { tmpdirVariable } from '../../base/files/files.js';
import { needsCycleWaits } from '../faults/cycle-waits.js';
import type { CellOptions } from '../run/options/cell-options.js';
import { decoderFor } from '../../base/files/text-file.js';
import { resolveCells } from '../run/options/cells.js';
import type { Cell } from '../model/cell.js';
import { nearestName, refuseOption } from '../../base/options/option-table.js';
import { electorateFor, type SystemCommand } from './electorate.js';
import { etcd } from './etcd.js';
import { traceOf } from './failures.js';
import { writesOf, type Adapter } from './group.js';
import { callModule, settingsOf } from './adapter.js';

export interface SystemOptions extends CellOptions {
  /** The name of a built-in system, or the path of an adapter module. */
  readonly system: string;
  /** That path, as it was resolved when the experiment began. */
  readonly modulePath?: string | undefined;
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
): Promise<Map<Cell, Adapter>> {
  const systems = new Map<Cell, Adapter>();
  for (const [at, cell] of resolveCells(options.map((each) => cellOptionsOf(command, each))).entries()) {
    const { system: word, modulePath = word } = options[at] as SystemOptions;
    const system = await load(command, word, modulePath, signal);
    const { name } = system;
    if (![...systems.values()].includes(system)) {
      checkProperties(system);
      checkKeys(system);
    }
    if (cell.fault === 'transfer' && system.canTransfer !== true)
      refuseOption('fault', cell.fault, `to be kill or hang for ${name}, which cannot transfer leadership`);
    const about = String(await callModule(name, signal, () => describe(system, cell)));
    const writes = writesOf(system);
    const { voters, electionTimeoutMs, heartbeatMs, seed } = cell.cluster;
    const cluster = { voters, electionTimeoutMs, heartbeatMs, seed } as Cell['cluster'];
    const named = cell.name.replace(`system ${word}`, () => name);
    const described = {
      name,
      about,
      askEveryMs,
      ...(writes !== 'all' && { writes }),
      ...(needsCycleWaits(word, cell) && { spreadsFaults: true }),
    };
    const clients = writes === 'none' ? null : cell.clients;
    systems.set({ ...cell, name: named, system: described, clients, cluster }, system);
  }
  return systems;
}

/** @throws {ElectorateError} `invalidOption` if an optional property of the adapter has a wrong value. */
function checkProperties(system: Adapter): void {
  const check = (property: keyof typeof optionalProperties, rule: string): void => {
    const value = system[property];
    if (value !== undefined && !optionalProperties[property](value))
      refuseOption(property, value, `of the adapter ${system.name} to be ${rule}`);
  };
  check('canTransfer', 'true or false');
  check('waitsForTimeout', 'true or false');
  check('writes', "'leader' or 'none', or left out if every member takes writes");
  check('restartOnExit', 'true or false');
  check('startTimeoutMs', 'a number of ms above 0');
}

const isBoolean = (value: unknown): boolean => typeof value === 'boolean';

/** The optional properties of an adapter, each with the test for its values. */
const optionalProperties: Readonly<
  Record<Exclude<keyof Adapter, 'name' | 'describe' | 'start'>, (value: unknown) => boolean>
> = {
  canTransfer: isBoolean,
  waitsForTimeout: isBoolean,
  writes: (value) => value === 'leader' || value === 'none',
  restartOnExit: isBoolean,
  startTimeoutMs: (value) => typeof value === 'number' && value > 0,
};

/**
 * Refuses a misspelled property. An adapter may have data of its own, so a key counts only if both its name and its
 * value fit a missing property.
 */
function checkKeys(system: Adapter): void {
  const missing = Object.entries(optionalProperties).filter(([property]) => !(property in system));
  // Unlike `Object.entries`, this calls no getter of the adapter.
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(system))) {
    const likely = nearestName(
      key,
      missing.flatMap(([property, accepts]) => (accepts(value) ? property : [])),
    );
    if (likely !== undefined)
      refuseOption(
        key,
        value,
        `to be renamed in the adapter ${system.name}, because there is no such setting (did you mean \`${likely}\`?)`,
      );
  }
}

/** An adapter refuses its settings with a plain `Error`, whose stack trace would only distract. */
async function describe(system: Adapter, cell: Cell): Promise<string> {
  try {
    return await system.describe(settingsOf(cell));
  } catch (error) {
    if (!Error.isError(error) || error.name !== 'Error') throw error;
    const why = plainText(`${system.name} can't be measured: ${error.message.trim()}`);
    throw new ElectorateError('systemFailed', why, { cause: error });
  }
}

function cellOptionsOf(
  command: SystemCommand,
  { system, modulePath: _modulePath, cluster = {}, ...cell }: SystemOptions,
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

async function load(
  command: SystemCommand,
  word: string,
  path: string,
  signal: AbortSignal,
): Promise<Adapter> {
  const builtIn = [electorateFor(command), etcd].find(({ name }) => name === word.toLowerCase());
  if (builtIn !== undefined) return builtIn;
  if (!existsSync(path))
    refuseOption(
      'system',
      word,
      `to be electorate, etcd or the path of a module (there is no file ${resolve(path)})`,
    );
  const { default: system } = await callModule<{ default?: Adapter }>(word, signal, () =>
    import(pathToFileURL(path).href).catch((error: unknown) => explainSyntaxError(word, path, error)),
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

/** Node.js reports an encoding other than UTF-8 only as an invalid token, and no syntax error with its line. */
function explainSyntaxError(file: string, path: string, error: unknown): never {
  if (!(error instanceof SyntaxError) || traceOf(error) !== '') throw error;
  if (decoderFor(readFileSync(path)).encoding !== 'utf-8')
    refuseOption('system', file, 'to be saved as UTF-8, because Node.js cannot load a module in UTF-16');
  const why = plainText(`${file} can't be measured: ${error.message}. \`node ${file}\` shows the line`);
  throw new ElectorateError('systemFailed', why, { cause: error });
}
