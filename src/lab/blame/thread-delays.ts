/**
 * Determines what delayed one thread during a period, from node events and operating system samples. No side
 * effects.
 */
import { isOfNode } from '../watch/recorder.js';
import { commonOf, lengthOf, without, type Span } from '../watch/spans.js';
import { eventsOf, type Slice, type WatchedRun } from '../watch/watched-run.js';
import { toleratedShare } from '../result/cases/tolerance.js';

/** A reason why a thread did not do its work on time. */
export type DelayCause =
  | 'runQueue'
  | 'throttled'
  | 'steal'
  | 'suspended'
  | 'garbageCollection'
  | 'eventLoop'
  | 'flush'
  | 'mailbox';

/** The delay of one thread by cause, in ms. The sum does not exceed the examined period. */
export interface ThreadDelays {
  readonly thread: string;
  readonly ms: Readonly<Record<DelayCause, number>>;
  /** The causes that hit the process of this node alone. */
  readonly ownCauses: readonly DelayCause[];
  /** When the first delay began, or null if there was none. */
  readonly sinceMs: number | null;
  /** The part of `runQueue` in which the thread waited for another thread that was starved of CPU. */
  readonly behindMs: number;
  /** The part of `behindMs` in which the thread waited for a write. */
  readonly unwrittenMs: number;
  /** The part of `eventLoop` or `garbageCollection` that was injected load. */
  readonly injectedMs: number;
}

/** A stall of a node's event loop. */
interface LoopGap extends Span {
  readonly gcMs: number;
  readonly burdenMs: number;
}

/**
 * Attributes a thread's delays during the given spans. The node reports exactly when its event loop stalled,
 * and the operating system reports the thread's CPU wait per slice. That wait is assigned to the stalls
 * first, and the remainder is spread over the rest of the slice. Stall time that is still unexplained counts
 * as the thread's own work or garbage collection.
 */
export function threadDelaysOf(run: WatchedRun, thread: string, during: readonly Span[]): ThreadDelays {
  const allStalls = stallsOf(run, thread);
  // These count without a stall, because a node that is still paused at the end of the run has reported none.
  const pauses = (run.pauses ?? []).filter((pause) => pause.node === thread && touch(pause, during));
  const pausedBy = (cause: DelayCause): Span[] => pauses.filter((pause) => pause.cause === cause);
  const suspended = commonOf([...commonOf(run.suspensions, allStalls), ...pausedBy('suspended')], during);
  const throttled = without(commonOf(pausedBy('throttled'), during), suspended);
  // A node that waits for a stalled disk would gain nothing from a free CPU.
  const onDisk = without(commonOf(diskStallsOf(run, thread), during), [...suspended, ...throttled]);
  const running = without(during, [...suspended, ...throttled, ...onDisk]);
  const whole = { fromMs: running[0]?.fromMs ?? Infinity, untilMs: running.at(-1)?.untilMs ?? Infinity };
  const slices = [...run.slices(whole)].filter((slice) => touch(slice, running));
  const stalls = allStalls.filter((stall) => touch(stall, [...slices, ...running]));
  const stalled = commonOf(stalls, running);

  const ms = { runQueue: 0, throttled: lengthOf(throttled), steal: 0, suspended: lengthOf(suspended) };
  // Before the first slice there is no sample that says whether the thread ran or waited.
  const [firstSlice] = run.slices({ ...whole, untilMs: Infinity });
  const watched = { fromMs: firstSlice?.fromMs ?? -Infinity, untilMs: Infinity };
  let unexplainedMs = lengthOf(commonOf(stalled, [watched]));
  let behindMs = 0;
  let sinceMs = Math.min(
    ...[suspended, throttled, onDisk, stalled].map(([first]) => first?.fromMs ?? Infinity),
  );
  for (const slice of slices) {
    const part = partOf(run, slice, { thread, running, stalls });
    ms.runQueue += part.runQueueMs + part.behindMs;
    ms.throttled += part.throttledMs;
    ms.steal += part.stealMs;
    behindMs += part.behindMs;
    unexplainedMs -= part.ofStallsMs;
    if (part.runQueueMs + part.throttledMs + part.stealMs > 0) {
      sinceMs = Math.min(sinceMs, Math.max(slice.fromMs, running[0]?.fromMs ?? slice.fromMs));
    }
  }
  const ownMs = Math.max(0, unexplainedMs);
  // If garbage collection took a large share, the time spent allocating is attributed to it too.
  const isGarbage = shareOf(stalls, 'gcMs', running) > ownMs / 3;

  const awake = without(running, stalls);
  const flushes = commonOf(flushesOf(run, thread), awake);
  const waits = without(commonOf(mailboxWaitsOf(run, thread), awake), flushes);
  // A separate thread performs the write, and may itself have waited for a CPU. The cap avoids double
  // counting when this thread waited at the same time.
  const unwrittenMs = Math.min(
    slices.reduce((sum, slice) => {
      return sum + Math.min(slice.waitedMs['others'] ?? 0, lengthOf(commonOf([slice], flushes)));
    }, 0),
    Math.max(0, lengthOf([...running, ...throttled]) - ms.runQueue - ms.throttled - ms.steal),
  );
  sinceMs = Math.min(sinceMs, flushes[0]?.fromMs ?? Infinity, waits[0]?.fromMs ?? Infinity);
  return {
    thread,
    ms: {
      ...ms,
      runQueue: ms.runQueue + unwrittenMs,
      garbageCollection: isGarbage ? ownMs : 0,
      eventLoop: isGarbage ? 0 : ownMs,
      flush: lengthOf(onDisk) + lengthOf(flushes) - unwrittenMs,
      mailbox: lengthOf(waits),
    },
    ownCauses: pauses.map(({ cause }) => cause),
    sinceMs: Number.isFinite(sinceMs) ? sinceMs : null,
    behindMs: behindMs + unwrittenMs,
    unwrittenMs,
    injectedMs: Math.min(ownMs, shareOf(stalls, 'burdenMs', running)),
  };
}

/** Sums a field of the stalls, in proportion to how much of each stall overlaps `during`. */
function shareOf(stalls: readonly LoopGap[], figure: 'gcMs' | 'burdenMs', during: readonly Span[]): number {
  return stalls.reduce((sum, stall) => {
    const share = lengthOf(commonOf([stall], during)) / (stall.untilMs - stall.fromMs);
    return sum + share * stall[figure];
  }, 0);
}

interface Part {
  readonly runQueueMs: number;
  readonly throttledMs: number;
  readonly stealMs: number;
  /**
   * The time in which the thread slept during a stall while another thread was starved of CPU, presumably
   * holding something that this thread needed.
   */
  readonly behindMs: number;
  /** How much of these delays fell within stalls. */
  readonly ofStallsMs: number;
}

/** Splits the waiting time of one slice by cause, for the part of the slice that is being examined. */
function partOf(
  { cores }: WatchedRun,
  slice: Slice,
  {
    thread,
    running,
    stalls,
  }: { readonly thread: string; readonly running: readonly Span[]; readonly stalls: readonly LoopGap[] },
): Part {
  const waited = slice.waitedMs[thread] ?? 0;
  const looked = commonOf([slice], running);
  const within = lengthOf(looked);
  const inStalls = lengthOf(commonOf(looked, stalls));
  const inAllStalls = lengthOf(commonOf([slice], stalls));
  const awake = slice.untilMs - slice.fromMs - inAllStalls;
  const waitedInStalls = Math.min(waited, inStalls);
  const spread = Math.max(0, waited - inAllStalls);
  const waitedAwake = awake > 0 ? Math.min(1, spread / awake) * Math.max(0, within - inStalls) : 0;

  // The operating system also counts cgroup throttling as run-queue wait, so it is subtracted below.
  const idle = inStalls + waitedAwake;
  const throttledMs = Math.min(slice.throttledMs, idle);
  const ranMs = slice.ranMs[thread] ?? Infinity;
  // During garbage collection a thread waits for CPUs that its own helper threads use, but it also runs. If
  // it hardly ran, other programs had the CPUs. Injected load lasts a fixed wall-clock time, whichever thread
  // runs.
  const gcMs = ranMs < inAllStalls / 10 ? 0 : shareOf(stalls, 'gcMs', looked);
  const knownMs = Math.max(gcMs, shareOf(stalls, 'burdenMs', looked));
  const busyMs = Math.min(knownMs, Math.max(0, inStalls - throttledMs));
  const runQueueMs = Math.min(
    Math.max(0, waitedInStalls + waitedAwake - throttledMs),
    idle - throttledMs - busyMs,
  );
  // Steal time affects only a running thread, so it cannot overlap with time spent waiting for a CPU.
  const stealMs = Math.min(slice.stealMs / cores, within - throttledMs - busyMs - runQueueMs);
  const explainedMs = Math.min(
    inStalls - busyMs,
    Math.max(0, throttledMs + runQueueMs - waitedAwake) + stealMs,
  );
  const asleepMs = Math.max(0, inStalls - busyMs - explainedMs - ranMs);
  const behindMs = Math.min(asleepMs, Math.max(0, ...Object.values(slice.waitedMs)));
  return { runQueueMs, throttledMs, stealMs, behindMs, ofStallsMs: explainedMs + behindMs };
}

function touch(span: Span, others: readonly Span[]): boolean {
  return others.some(({ fromMs, untilMs }) => span.fromMs < untilMs && span.untilMs > fromMs);
}

/** Returns the event-loop stalls of a thread. */
export function stallsOf(run: WatchedRun, thread: string): LoopGap[] {
  return eventsOf(run, 'stalled')
    .filter(({ node }) => node === thread)
    .map(({ atMs, durationMs, gcMs, burdenMs }) => ({
      fromMs: atMs - durationMs,
      untilMs: atMs,
      gcMs,
      burdenMs,
    }));
}

/** Returns the writes that the disk alone held up for long enough to cause a timeout, whatever the CPUs did meanwhile. */
export function diskStallsOf(run: WatchedRun, thread: string): Span[] {
  const minMs = toleratedShare(run.cluster) * run.cluster.electionTimeoutMs - run.cluster.heartbeatMs;
  // After a stall, a node runs its overdue timers within this time, even on a busy machine.
  const wakeMs = run.cluster.heartbeatMs;
  return eventsOf(run, 'written')
    .filter(({ node, durationMs }) => node === thread && durationMs >= minMs)
    .flatMap(({ atMs, durationMs, heldMs = 0 }) => {
      const fromMs = atMs - durationMs;
      const isInjected = heldMs >= minMs;
      const write = { fromMs, untilMs: isInjected ? fromMs + heldMs : atMs };
      const stalls = stallsOf(run, thread).filter((stall) => touch(stall, [write]));
      // A stalled node learns late that the disk is done. A real write has several steps, and each can end in a stall.
      const spans = without(
        [write],
        isInjected ? stalls.filter(({ untilMs }) => untilMs >= write.untilMs - wakeMs) : stalls,
      );
      const starvedMs = isInjected
        ? 0
        : [...run.slices(write)].reduce((sum, { waitedMs }) => sum + (waitedMs['others'] ?? 0), 0);
      return lengthOf(spans) - starvedMs >= minMs ? spans : [];
    });
}

/**
 * Returns the spans in which a node waited for a write, which blocks all its later inputs. Several short
 * writes together can explain a gap, but the shortest are ignored.
 */
function flushesOf(run: WatchedRun, thread: string): Span[] {
  const { electionTimeoutMs, heartbeatMs } = run.cluster;
  const shortestMs = (electionTimeoutMs - heartbeatMs) / 20;
  return eventsOf(run, 'written')
    .filter(({ node, durationMs }) => node === thread && durationMs >= shortestMs)
    .map(({ atMs, durationMs }) => ({ fromMs: atMs - durationMs, untilMs: atMs }));
}

/** Returns the spans from the arrival of an input in the mailbox until the node handled it. */
function mailboxWaitsOf({ events }: WatchedRun, thread: string): Span[] {
  return events.flatMap((event) => {
    if (event.node !== thread || !isOfNode(event) || event.cause.arrivedMs === null) return [];
    return [{ fromMs: event.cause.arrivedMs, untilMs: event.cause.handledMs }];
  });
}
