/** Starts a cluster: checks the options and the machine, prepares the data folder, and starts the nodes. */
import { closeSync, openSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { absolutePaths } from '../base/options/paths.js';
import { ElectorateError, messageOf } from '../base/errors.js';
import { checkInstallation } from '../base/installation.js';
import { packageFiles } from '../base/package-files.js';
import { onAbort, PendingCalls } from '../base/pending-calls.js';
import {
  raisedTimeoutWarning,
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from '../base/options/cluster-options.js';
import { refuseOption } from '../base/options/option-table.js';
import { checkRuntime } from '../runtime/client/check-runtime.js';
import { limitedCall } from '../runtime/client/limited-call.js';
import { checkListener } from '../runtime/client/nodes.js';
import { adoptLastBenchmark } from '../runtime/data-dir/benchmark-folders.js';
import { makeTemporaryDataDir, openDataDir, type DataDir } from '../runtime/data-dir/data-dir.js';
import type { ClusterEvent } from '../runtime/supervision/events.js';
import { checkNiceness } from '../runtime/supervision/priority.js';
import { ClusterClient, type Internals } from './cluster-client.js';
import { warnOfIdleOptions } from '../base/options/idle-options.js';
import { diskTmpdir } from '../base/files/file-system.js';
import { threadsEngine, type Engine } from './engine.js';
import { overloadWarning } from './overload-warning.js';

/** The second argument of {@link Cluster.start}. */
export interface StartOptions {
  /**
   * An event listener, as for {@link Cluster.subscribe}, that also receives the events of the startup. On
   * threads, it keeps the process alive until the cluster is stopped.
   */
  readonly onEvent?: ((event: ClusterEvent) => void) | undefined;
  /** Cancels the startup. `start()` then rejects with the signal's reason and leaves nothing running. */
  readonly signal?: AbortSignal | undefined;
  /** Cancels the startup after this time, in ms. `start()` then rejects with `timedOut` and leaves nothing running. */
  readonly timeoutMs?: number | undefined;
}

const unfinished = 'The cluster had not finished starting.';

/** Resolves when every node is running. After a failure, nothing is left running. */
export async function startClient(
  given: ClusterOptions,
  internals: Internals,
  start: StartOptions = {},
): Promise<ClusterClient> {
  const { onEvent } = start;
  start.signal?.throwIfAborted();
  if (onEvent !== undefined) checkListener('onEvent', onEvent);
  const options = resolveClusterOptions(given);
  checkNiceness(options.niceness);
  const paths = internals.paths ?? absolutePaths(options);
  if (options.voteLog !== null) checkVoteLog(options.voteLog, paths.voteLog);
  // An experiment warns once for all of its clusters.
  if (internals.isMeasured !== true) warnOfIdleOptions([{ given, rules: options.rules }]);
  warn(raisedTimeoutWarning(given, options));
  const engine =
    options.engine === 'simulation' ? await loadSimulation(options, start.signal) : threadsEngine;
  return await limitedCall(
    start,
    ({ signal }) => startOn(engine, options, { ...internals, paths }, { onEvent, signal }),
    () => unfinished + engine.origin,
    engine.platform,
  );
}

/** Loading takes real time, so only the signal ends it. A `timeoutMs` would make the outcome depend on the machine. */
function loadSimulation(options: ResolvedClusterOptions, signal: AbortSignal | undefined): Promise<Engine> {
  return limitedCall(
    { signal },
    (limit) => new PendingCalls().race(simulationEngine(options), limit),
    () => unfinished,
  );
}

/**
 * Loads the simulation, and creates the engine of one cluster.
 *
 * @throws {ElectorateError} `startFailed` if a bundler has packed the package, or the runtime is not supported.
 */
async function simulationEngine(options: ResolvedClusterOptions): Promise<Engine> {
  checkInstallation();
  // With a literal in `import`, bundlers would pack the nodes and the loaders of state machines, and some fail on those.
  const url = packageFiles.simulation();
  const isSandboxed = runInThisContext('Object') !== Object;
  const loaded: unknown = isSandboxed
    ? requireOutsideSandbox(url)
    : await import(/* webpackIgnore: true */ url.href).catch((cause: unknown) => {
        const why = `Cannot load the simulation: ${messageOf(cause)}`;
        const remedy =
          'deno' in process.versions ? '. Deno is not supported. Run this program with Node.js' : '';
        throw new ElectorateError('startFailed', why + remedy, { cause });
      });
  return await (loaded as typeof import('./simulator/simulation.js')).createSimulation(options);
}

/**
 * Jest runs tests in a context whose loader cannot import a state machine. The nodes therefore run in the main context
 * with the loader of Node.js, as they do on threads.
 */
function requireOutsideSandbox(url: URL): unknown {
  const { createRequire } = (runInThisContext('process') as NodeJS.Process).getBuiltinModule('node:module');
  return createRequire(url.href)(fileURLToPath(url));
}

async function startOn(
  engine: Engine,
  options: ResolvedClusterOptions,
  internals: Internals,
  { onEvent, signal }: StartOptions,
): Promise<ClusterClient> {
  let dataDir: DataDir | null = null;
  if (engine === threadsEngine) {
    checkRuntime();
    if (options.hosts === null) warn(overloadWarning(options));
    dataDir = await prepareDataDir({ ...options, ...internals.paths }, internals);
  }
  const used = Object.freeze({ engine: 'threads' as const, ...options, dataDir: dataDir?.path ?? null });
  const client = new ClusterClient(used, engine, dataDir, internals);
  const removeListener = onAbort(signal, () => void client.stop());
  try {
    // The listener above misses an abort during the checks.
    signal?.throwIfAborted();
    if (onEvent !== undefined) client.nodes.subscribe(onEvent);
    await client.start();
    signal?.throwIfAborted();
    return client;
  } catch (error) {
    await client.stop();
    throw signal?.aborted === true ? signal.reason : error;
  } finally {
    removeListener();
  }
}

function warn(text: string | null): void {
  if (text !== null) process.emitWarning(text, 'ElectorateWarning');
}

async function prepareDataDir(
  options: ResolvedClusterOptions,
  { isMeasured }: Internals,
): Promise<DataDir | null> {
  if (options.store === 'memory') return null;
  if (options.dataDir === null)
    return await makeTemporaryDataDir(options, options.keep, isMeasured ? diskTmpdir() : undefined);
  adoptLastBenchmark(resolve(options.dataDir), options);
  return await openDataDir(options.dataDir, options);
}

/** Checks that the vote log is writable before any thread starts, because otherwise every node would fail. */
function checkVoteLog(given: string, path: string = given): void {
  try {
    closeSync(openSync(path, 'a'));
    // Windows opens a folder for appending too.
    if (!statSync(path).isDirectory()) return;
  } catch {
    // Refused below.
  }
  refuseOption('voteLog', given, 'to be the path of a writable file');
}
