/** The child's side of a `ForkedReplica`. A process that imports this module exits when its parent has gone. */

export interface Call {
  readonly id: number;
  readonly name: string;
  readonly args: readonly unknown[];
}

export interface Reply {
  readonly type: 'reply';
  readonly id: number;
  readonly value?: unknown;
  readonly error?: object;
}

process.once('disconnect', () => process.exit());

/** Sends plain data to the parent's `onReport` listeners. The types `ready` and `reply` are reserved. */
export function sendReport<Report extends { readonly type: string }>(report: Report): void {
  // The callback swallows the error of a channel that has just closed.
  process.send?.(report, () => {});
}

/** Lets the parent call these functions, and reports that this process is ready. */
export function serveCalls(calls: object): void {
  // Node.js keeps the messages that have arrived before there is a listener.
  process.on('message', async ({ id, name, args }: Call) => {
    try {
      sendReport<Reply>({ type: 'reply', id, value: await Reflect.get(calls, name)(...args) });
    } catch (thrown) {
      const { name: errorName, code, message, details } = thrown as Record<string, unknown>;
      sendReport<Reply>({ type: 'reply', id, error: { name: errorName, code, message, details } });
    }
  });
  sendReport({ type: 'ready' });
}
