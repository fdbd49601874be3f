/** The processes that host the map, as clients and faults see them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ElectorateError, type ClusterEvent } from '../../../src/index.js';
import type ReplicatedMap from '../../../src/runtime/machine/map.js';
import type { Look } from './history.js';

export type Request = Parameters<ReplicatedMap<string>['apply']>[0] | { readonly get: string };

export type Reply =
  | { readonly type: 'read'; readonly value: string | null }
  | { readonly type: 'applied'; readonly done: boolean }
  /** `refused` means that the error guarantees that nothing was replicated. */
  | { readonly type: 'refused' | 'unknown' }
  | { readonly type: 'unexpected'; readonly error: string };

/** The options of every node. */
export interface Settings {
  readonly stateMachine: string;
  readonly electionTimeoutMs: number;
  readonly quorumPatience: number;
  readonly snapshotAfter: number;
  readonly maxAppendEntries: number;
}

/** The observations that a group records while it runs. */
export interface Notes {
  readonly problems: string[];
  readonly looks: Look[];
}

/** How a replica is replaced by an empty data folder with the same name. */
export interface Replacement {
  /**
   * `diskLost`: the empty folder starts at the same address, and then the member is removed and added.
   * `diskSwapped`: the same, but the old process runs until it is removed.
   * `newMachine`: the empty folder starts at a new address, and the old process outlives the change.
   */
  readonly way: 'diskLost' | 'diskSwapped' | 'newMachine';
  /** The signal that ends the old process. With SIGTERM, the process notifies its peers. */
  readonly signal: 'SIGTERM' | 'SIGKILL';
  /** Runs one step of the replacement while another fault is injected. Resolves when both have ended. */
  readonly duringFault: (step: () => Promise<unknown>) => Promise<unknown>;
  /** With `newMachine`: runs after the change, and has to call `endOld`, which ends the old process. */
  readonly whileBothRun: (endOld: () => Promise<void>) => Promise<void>;
}

export interface Group extends AsyncDisposable {
  ids(): readonly string[];
  leader(): Promise<string>;
  /** Never rejects. May never resolve while that process is stopped. */
  call(at: string, request: Request, patienceMs: number): Promise<Reply>;
  /** SIGKILL. */
  kill(id: string): Promise<unknown>;
  restart(id: string): Promise<unknown>;
  /** SIGSTOP. */
  stop(id: string): Promise<unknown>;
  resume(id: string): Promise<unknown>;
  /** Cuts the link in one direction. */
  cut(from: string, to: string): Promise<unknown>;
  heal(): Promise<unknown>;
  /** Stops a node gracefully, and restarts it with its store at a new address. */
  move(id: string): Promise<unknown>;
  /** A node with an empty store takes this one's place. Replicas reuse the name; a cluster takes a new one. */
  replace(id: string, how: Replacement): Promise<unknown>;
}

interface MapCalls {
  propose(
    command: Exclude<Request, { get: string }>,
    options: { signal: AbortSignal },
  ): Promise<{ result: boolean }>;
  read(query: { get: string }, options: { signal: AbortSignal }): Promise<Readonly<Record<string, string>>>;
}

const refusals = new Set([
  'nodeDown',
  'unknownNode',
  'notLeader',
  'leaderUnconfirmed',
  'mailboxFull',
  'clusterStopped',
]);

/**
 * Makes one call. Errors are trusted: a refused write that later becomes visible makes the history illegal.
 */
export async function callMap(map: MapCalls, request: Request, patienceMs: number): Promise<Reply> {
  const signal = AbortSignal.timeout(patienceMs);
  try {
    if ('get' in request)
      return { type: 'read', value: (await map.read(request, { signal }))[request.get] ?? null };
    return { type: 'applied', done: (await map.propose(request, { signal })).result };
  } catch (error) {
    const code = error instanceof ElectorateError ? error.code : '';
    if (code === 'outcomeUnknown') return { type: 'unknown' };
    if (error === signal.reason || refusals.has(code)) return { type: 'refused' };
    return { type: 'unexpected', error: String(error) };
  }
}

/** None of these faults should make a node exit by itself, as it does when an assertion fails. */
export function problemsIn(event: ClusterEvent): string[] {
  const hasFailed =
    event.type === 'failed' || event.type === 'clusterFailed' || (event.type === 'exited' && !event.planned);
  return hasFailed ? [`${event.node} ${event.type}: ${event.reason}`] : [];
}

const passing = new Set([
  'changeInProgress',
  'configurationChanged',
  'catchUpFailed',
  'newQuorumMissing',
  'nodeDown',
  'outcomeUnknown',
]);

/** Retries a membership change for as long as it fails with an error that a busy machine can cause. */
export async function retryUntilDone(change: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await change();
    } catch (error) {
      if (!(error instanceof ElectorateError) || !passing.has(error.code)) throw error;
      await sleep(100);
    }
  }
}
