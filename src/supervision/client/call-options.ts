/** Options of a call that can be cancelled. */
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
}
