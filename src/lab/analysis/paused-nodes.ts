/** Finds the time in which an election waited for nodes that were paused. No side effects. */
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
  readonly #pauses: NonNullable<Timeline['pauses']>;
  readonly #rounds: Timeline['rounds'];
  /** The time that a message takes to a running node. Pauses can delay most messages, so this is the lower quartile. */
  readonly #transitMs: number;

  constructor(timeline: Timeline | null, { message }: Costs) {
    this.#pauses = timeline?.pauses ?? [];
    this.#rounds = timeline?.rounds ?? [];
    const transitsMs = this.#pauses.length === 0 ? [] : message.toSorted((a, b) => a - b);
    this.#transitMs = transitsMs[Math.floor(transitsMs.length / 4)] ?? 0;
  }

  /** Returns for how long a node was paused between two times. */
  pausedMs(node: NodeId, fromMs: number, untilMs: number): number {
    return this.#pauses
      .filter((pause) => pause.node === node)
      .reduce(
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
    const cutsMs = this.#pauses.length === 0 ? [] : this.#cutsBetween(fromMs, untilMs);
    for (const [at, beginMs] of cutsMs.slice(0, -1).entries()) {
      const endMs = cutsMs[at + 1] as number;
      const awaited = this.#awaitedAt((beginMs + endMs) / 2);
      for (const node of awaited)
        byNode.set(node, (byNode.get(node) ?? 0) + (endMs - beginMs) / awaited.length);
    }
    return { ms: [...byNode.values()].reduce((sum, ms) => sum + ms, 0), byNode };
  }

  /** Returns the times between which nothing changes, in order. */
  #cutsBetween(fromMs: number, untilMs: number): number[] {
    const changesMs = [
      ...this.#pauses.flatMap((pause) => [pause.fromMs, pause.untilMs]),
      ...this.#rounds.flatMap(({ openedMs, endedMs, requests }) => [
        openedMs,
        endedMs ?? untilMs,
        ...requests.flatMap(({ sentMs, decidedMs, answerHandledMs }) => [
          (sentMs ?? openedMs) + this.#transitMs,
          decidedMs ?? untilMs,
          (decidedMs ?? untilMs) + this.#transitMs,
          answerHandledMs ?? untilMs,
        ]),
      ]),
    ];
    const within = new Set(changesMs.filter((ms) => ms > fromMs && ms < untilMs));
    return [fromMs, ...[...within].toSorted((a, b) => a - b), untilMs];
  }

  /** Returns the paused nodes that hold up the latest round, or nothing if anything else is still to happen in it. */
  #awaitedAt(atMs: number): NodeId[] {
    const round = this.#rounds.findLast(({ openedMs }) => openedMs <= atMs);
    if (round === undefined) return [];
    // A round that ended for lack of replies waits for them until the next one.
    const lackedReplies = round.outcome === 'timedOut' || round.outcome === 'onlySilentLeft';
    if (atMs >= (round.endedMs ?? Infinity) && !lackedReplies) return [];
    const open = round.requests.filter(({ answerHandledMs }) => (answerHandledMs ?? Infinity) > atMs);
    const holders =
      open.length === 0 ? [round.node] : open.map((request) => this.#holderOf(round, request, atMs));
    const paused = holders.filter((node): node is NodeId =>
      this.#pauses.some((pause) => pause.node === node && pause.fromMs <= atMs && atMs < pause.untilMs),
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
