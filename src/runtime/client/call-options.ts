/** The limits of a call that waits. */
export interface CallOptions {
  /**
   * Cancels the call, which then rejects with the signal's reason. Work that has already started is not
   * undone. If the reason is the default one of `AbortSignal.timeout` or `abort()`, its message then says what
   * the call was waiting for.
   *
   * A proposal that was already sent to a node rejects with `outcomeUnknown` instead, except in {@link
   * NodeHandle.propose}.
   */
  readonly signal?: AbortSignal | undefined;
  /**
   * Cancels the call after this time, in ms on the cluster's clock. The call then rejects with `timedOut`, and the
   * message says what the nodes were doing. A proposal that was already sent to a node rejects with
   * `outcomeUnknown` instead.
   *
   * @default 30000 for `waitFor`, `settle` and `campaign`; otherwise Infinity, or in a simulation at least 60000
   */
  readonly timeoutMs?: number | undefined;
}

/** The names of the {@link CallOptions}. */
export const limits: readonly (keyof CallOptions)[] = ['timeoutMs', 'signal'];
