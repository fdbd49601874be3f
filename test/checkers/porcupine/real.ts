/** One history of real processes. The seed determines the options and the faults, but not the timing. */
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { ElectorateError, messageOf } from '../../../src/base/errors.js';
import { createRandom } from '../../../src/raft/random.js';
import { streamOf } from '../../../src/base/random-streams.js';
import { drawInt, roundMs } from '../../../src/checks/histories/faults.js';
import type { Operation } from '../../../src/checks/oracles/linearizability.js';
import { Clients } from './clients.js';
import type { Group, Notes, Settings } from './group.js';
import { lockOperations, pick, type History } from './history.js';
import { Injector } from './injector.js';

export interface Plan {
  readonly seed: number;
  /** The faults to inject, in random order. */
  readonly kinds: readonly string[];
  /** Checked after each fault. */
  readonly isTimeOver: () => boolean;
  readonly signal: AbortSignal;
}

/** A step takes seconds. One that takes this long is stuck, unless the machine is overloaded. */
const stuckMs = 120_000;
/**
 * A third of the calls that clients normally complete in that time. A machine that serves this many is not
 * overloaded.
 */
const healthyCalls = 4_000;

export async function recordReal(
  start: (nodes: number, settings: Settings, notes: Notes) => Promise<Group>,
  { seed, kinds, isTimeOver, signal }: Plan,
): Promise<History> {
  const beganMs = sharedNowMs();
  const random = createRandom(seed);
  const timeoutMs = pick(random, [200, 300, 500]);
  const settings = {
    stateMachine: new URL('../../../src/machine/map.js', import.meta.url).href,
    electionTimeoutMs: timeoutMs,
    quorumPatience: pick(random, [1, 3]),
    snapshotAfter: pick(random, [20, 200, 10_000]),
    maxAppendEntries: pick(random, [4, 1024]),
  };
  const notes: Notes = { problems: [], looks: [] };
  const struck: History['faults'][number][] = [];
  let givenUp: string | undefined;
  let clients: Clients | undefined;
  let callsBeforeStep = 0;
  const countCalls = (): number => clients?.operations.length ?? 0;
  const step = <T>(what: string, work: Promise<T>): Promise<T> => {
    callsBeforeStep = countCalls();
    return unlessStuck(what, work, signal);
  };
  try {
    await using group = await start(pick(random, [3, 3, 3, 5]), settings, notes);
    clients = new Clients(group, streamOf(seed, 'clients'), notes.problems);
    const injector = new Injector({ group, clients, random, timeoutMs }, (kind, node) =>
      struck.push({ kind, node, atMs: sharedNowMs() - beganMs }),
    );
    await step('the first writes', clients.writeAt(group.ids()));
    for (const left = [...kinds]; left.length > 0;) {
      const [kind = ''] = left.splice(drawInt(random, left.length), 1);
      const scene = await step('a leader', injector.drawScene());
      await step(`the end of ${kind}`, injector.inject(kind, scene));
      await step(`writes at every node after ${kind}`, clients.writeAt(group.ids()));
      if (isTimeOver()) break;
    }
    await step('the last reads', clients.readAll());
  } catch (error) {
    const isLate = error instanceof ElectorateError && ['trialTimedOut', 'startFailed'].includes(error.code);
    const isOverloaded = (loadavg()[0] ?? 0) > 2 * availableParallelism();
    const isSlow = countCalls() - callsBeforeStep < healthyCalls;
    if (isLate && isOverloaded && isSlow) givenUp = messageOf(error);
    else notes.problems.push(messageOf(error));
  }
  await clients?.end();
  const operations = [...(clients?.operations ?? []), ...lockOperations(notes.looks)];
  return {
    operations: operations.map((operation) => since(beganMs, operation)),
    faults: struck,
    problems: notes.problems,
    givenUp,
  };
}

async function unlessStuck<T>(what: string, work: Promise<T>, signal: AbortSignal): Promise<T> {
  const ended = new AbortController();
  const stuck = async (): Promise<never> => {
    // Counts one-second sleeps instead of reading a clock, because the whole machine may be paused.
    for (let waitedMs = 0; waitedMs < stuckMs; waitedMs += 1_000) {
      signal.throwIfAborted();
      await sleep(1_000, null, { signal: ended.signal });
    }
    throw new ElectorateError('trialTimedOut', `Waited ${stuckMs / 1_000} s for ${what}`);
  };
  try {
    return await Promise.race([work, stuck()]);
  } finally {
    ended.abort();
  }
}

function since(beganMs: number, operation: Operation): Operation {
  const { calledAt, returnedAt } = operation;
  return {
    ...operation,
    calledAt: roundMs(calledAt - beganMs),
    returnedAt: returnedAt === null ? null : roundMs(returnedAt - beganMs),
  };
}
