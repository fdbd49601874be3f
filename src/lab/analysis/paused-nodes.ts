/** Finds the time in which an election waited for nodes that were paused. No side effects. */
import { countUpTo } from '../../base/time/count-up-to.js';
import type { NodeId } from '../../raft/brands.js';
import type { Timeline, TimelineRound } from '../result/format/election.js';
import type { Costs } from '../result/format/result.js';

type Request = TimelineRound['requests'][number];

/** One stage of a vote request or its reply. */
interface Stage {
  readonly name: 'request' | 'requestQueued' | 'write' | 'reply' | 'replyQueued';
  /** The node at which the stage ends. */
  readonly node: NodeId;
  /** Its length without `pausedMs`. */
  readonly tookMs: number;
  /** How long it waited because that node was paused. */
  readonly pausedMs: number;
}

/** The pauses of one election. */
export class PausedNodes {
  /** The pauses of each node, in time order. */
  readonly #pauses: ReadonlyMap<NodeId, NonNullable<Timeline['pauses']>>;
  readonly #rounds: Timeline['rounds'];
  /** The time that a message takes to a running node. Pauses can delay most messages, so this is the lower quartile. */
  readonly #transitMs: number;
  /** The times between which nothing changes, in order. Without pauses, there are none. */
  readonly #changesMs: readonly number[];

  constructor(timeline: Timeline | null, { message }: Costs) {
    const pauses = timeline?.pauses ?? [];
    this.#pauses = Map.groupBy(pauses, ({ node }) => node);
    this.#rounds = timeline?.rounds ?? [];
    const transitsMs = pauses.length === 0 ? [] : message.toSorted((a, b) => a - b);
    this.#transitMs = transitsMs[Math.floor(transitsMs.length / 4)] ?? 0;
    this.#changesMs = pauses.length === 0 ? [] : changesOf(pauses, this.#rounds, this.#transitMs);
  }

  /** Returns for how long a node was paused between two times. */
  pausedMs(node: NodeId, fromMs: number, untilMs: number): number {
    return this.#pausesDuring(node, fromMs, untilMs).reduce(
      (sum, pause) => sum + Math.max(0, Math.min(untilMs, pause.untilMs) - Math.max(fromMs, pause.fromMs)),
      0,
    );
  }

  /** Returns the observed stages of a request and its reply, in order. A pause delays no message that is still on the link. */
  stagesOf(request: Request, candidate: NodeId): Stage[] {
    const { to, sentMs, arrivedMs, handledMs, decidedMs, answerArrivedMs, answerHandledMs } = request;
    const stages = [
      ['request', to, sentMs, arrivedMs, this.#transitMs],
      ['requestQueued', to, arrivedMs, handledMs, 0],
      ['write', to, handledMs, decidedMs, 0],
      ['reply', candidate, decidedMs, answerArrivedMs, this.#transitMs],
      ['replyQueued', candidate, answerArrivedMs, answerHandledMs, 0],
    ] as const;
    return stages.flatMap(([name, node, fromMs, untilMs, onLinkMs]) => {
      if (fromMs === null || untilMs === null) return [];
      const pausedMs = this.pausedMs(node, fromMs + onLinkMs, untilMs);
      return { name, node, tookMs: untilMs - fromMs - pausedMs, pausedMs };
    });
  }

  /**
   * Returns for how long only paused nodes could have advanced the election between two times. That time is listed by
   * node, in the order of the waits, and the nodes that were paused together share it.
   */
  waitBetween(
    fromMs: number,
    untilMs: number,
  ): { readonly ms: number; readonly byNode: ReadonlyMap<NodeId, number> } {
    const byNode = new Map<NodeId, number>();
    const cutsMs = this.#cutsBetween(fromMs, untilMs);
    for (const [at, beginMs] of cutsMs.slice(0, -1).entries()) {
      const endMs = cutsMs[at + 1] as number;
      const awaited = this.#awaitedAt((beginMs + endMs) / 2);
      for (const node of awaited)
        byNode.set(node, (byNode.get(node) ?? 0) + (endMs - beginMs) / awaited.length);
    }
    return { ms: byNode.values().reduce((sum, ms) => sum + ms, 0), byNode };
  }

  /** Returns the pauses of a node that end after `fromMs`, and have begun at `untilMs`. */
  #pausesDuring(node: NodeId, fromMs: number, untilMs: number): NonNullable<Timeline['pauses']> {
    const pauses = this.#pauses.get(node) ?? [];
    return pauses.slice(
      countUpTo(pauses, fromMs, (pause) => pause.untilMs),
      countUpTo(pauses, untilMs, (pause) => pause.fromMs),
    );
  }

  /** Returns the two times, and the changes between them. */
  #cutsBetween(fromMs: number, untilMs: number): number[] {
    const changesMs = this.#changesMs;
    const within = changesMs.slice(
      countUpTo(changesMs, fromMs, Number),
      countUpTo(changesMs, untilMs, Number),
    );
    return [fromMs, ...within.filter((ms) => ms < untilMs), untilMs];
  }

  /** Returns the paused nodes that hold up the latest round, or nothing if anything else is still to happen in it. */
  #awaitedAt(atMs: number): NodeId[] {
    const round = this.#rounds[countUpTo(this.#rounds, atMs, ({ openedMs }) => openedMs) - 1];
    if (round === undefined) return [];
    // A round that ended for lack of replies waits for them until the next one.
    const lackedReplies = round.outcome === 'timedOut' || round.outcome === 'onlySilentLeft';
    if (atMs >= (round.endedMs ?? Infinity) && !lackedReplies) return [];
    const open = round.requests.filter(({ answerHandledMs }) => (answerHandledMs ?? Infinity) > atMs);
    const holders =
      open.length === 0 ? [round.node] : open.map((request) => this.#holderOf(round, request, atMs));
    const paused = holders.filter(
      (node): node is NodeId => node !== null && this.#pausesDuring(node, atMs, atMs).length > 0,
    );
    return paused.length === holders.length ? [...new Set(paused)] : [];
  }

  /** Returns the node that has to act on a request or its reply, or null while either is on the link. */
  #holderOf(
    { node, openedMs }: TimelineRound,
    { to, sentMs, decidedMs }: Request,
    atMs: number,
  ): NodeId | null {
    if (decidedMs !== null && atMs >= decidedMs) return atMs >= decidedMs + this.#transitMs ? node : null;
    if (sentMs !== null && atMs < sentMs) return node;
    return atMs >= (sentMs ?? openedMs) + this.#transitMs ? to : null;
  }
}

function changesOf(
  pauses: NonNullable<Timeline['pauses']>,
  rounds: Timeline['rounds'],
  transitMs: number,
): number[] {
  const changesMs = new Set([
    ...pauses.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]),
    ...rounds.flatMap(({ openedMs, endedMs, requests }) => [
      openedMs,
      endedMs,
      ...requests.flatMap(({ sentMs, decidedMs, answerHandledMs }) => [
        (sentMs ?? openedMs) + transitMs,
        decidedMs,
        decidedMs === null ? null : decidedMs + transitMs,
        answerHandledMs,
      ]),
    ]),
  ]);
  return [...changesMs].filter((ms) => ms !== null).toSorted((a, b) => a - b);
}
