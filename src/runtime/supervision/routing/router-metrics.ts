/** The message counters of the router. */

/**
 * Message statistics of the supervisor's router. `routed`, `direct` and `dropped` count from the start of the
 * cluster. `maxDepth`, `arrived`, `lagMs` and `maxLagMs` cover the time since the previous `status()` call.
 */
export interface RouterMetrics {
  /** The number of messages that the router delivered, including duplicates. */
  readonly routed: number;
  /**
   * The number of messages that bypassed the router on a direct channel between two nodes, including those in
   * flight.
   */
  readonly direct: number;
  /** The number of dropped messages, by reason. */
  readonly dropped: {
    /** Messages dropped because their link was cut. */
    readonly cut: number;
    /** Messages dropped by the `loss` or `entriesLost` setting of their link. */
    readonly lost: number;
    /** Messages dropped because the sender or receiver was not running, or the sender had restarted. */
    readonly dead: number;
    /** Messages dropped because they were malformed, named a false sender, or had an unknown receiver. */
    readonly rejected: number;
    /** Messages dropped because the router already held its maximum of delayed messages. */
    readonly overflow: number;
  };
  /** The number of delayed messages that the router holds now. */
  readonly delayed: number;
  /**
   * The highest number of messages that the router held at once: the batch being routed plus the delayed
   * messages.
   */
  readonly maxDepth: number;
  /** The number of messages that reached the router since the previous `status()` call. */
  readonly arrived: number;
  /**
   * The mean time from the sending of a message until the router handled it, in ms. It is 0 if `arrived` is
   * 0.
   */
  readonly lagMs: number;
  /** The longest time from the sending of a message until the router handled it, in ms. */
  readonly maxLagMs: number;
}

/** The mutable counters behind {@link RouterMetrics}. */
export class RouterMeter {
  routed = 0;
  /**
   * Messages that past incarnations sent over direct channels, minus those lost when a channel was closed.
   */
  direct = 0;
  readonly dropped: { -readonly [K in keyof RouterMetrics['dropped']]: number } = {
    cut: 0,
    lost: 0,
    dead: 0,
    rejected: 0,
    overflow: 0,
  };
  #maxDepth = 0;
  #arrived = 0;
  #lagSumMs = 0;
  #maxLagMs = 0;

  /**
   * Records the arrival of a batch of messages.
   *
   * @param held The number of delayed messages when the batch arrived.
   */
  recordBatch(messages: number, lagMs: number, held: number): void {
    this.#arrived += messages;
    this.#lagSumMs += lagMs * messages;
    this.#maxLagMs = Math.max(this.#maxLagMs, lagMs);
    this.#maxDepth = Math.max(this.#maxDepth, messages + held);
  }

  /**
   * Returns the metrics, and resets the lag and depth figures.
   *
   * @param liveDirect The number of messages that the running incarnations have sent over direct channels.
   */
  read(delayed: number, liveDirect: number): RouterMetrics {
    const maxDepth = this.#maxDepth;
    const arrived = this.#arrived;
    const maxLagMs = this.#maxLagMs;
    const lagMs = arrived === 0 ? 0 : this.#lagSumMs / arrived;
    this.#maxDepth = 0;
    this.#arrived = 0;
    this.#lagSumMs = 0;
    this.#maxLagMs = 0;
    const { routed, dropped } = this;
    const direct = this.direct + liveDirect;
    return { routed, direct, dropped: { ...dropped }, delayed, maxDepth, arrived, lagMs, maxLagMs };
  }
}
