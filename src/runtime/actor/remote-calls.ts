/**
 * Remote calls between threads, over a dedicated port, using comlink. Comlink drops the class and code of an
 * error, so an {@link ElectorateError} is sent as plain data and rebuilt on the caller's side.
 */
import type { MessagePort } from 'node:worker_threads';
import { expose, type Endpoint, type Remote } from 'comlink';
import { isRecord } from '../../base/guards.js';
import { ElectorateError, fromWire, toWire, type WireError } from '../../base/errors.js';

/** Comlink's reply to a call: what the method has returned or thrown. */
type Reply = { readonly id: string } & (
  | { readonly type: 'RAW'; readonly value: unknown }
  | { readonly type: 'HANDLER'; readonly value: { readonly isError: boolean; readonly value: WireError } }
);

/** All ports share the count, so that a peer's late reply matches no call on the port of a new connection. */
let lastId = 0;

/** Serves calls to the methods of `target` until the port is closed. */
export function serveCalls(port: MessagePort, target: object): void {
  const replying = new Proxy(target, {
    get(_, name) {
      const method: unknown = Reflect.get(target, name);
      if (typeof method !== 'function') return undefined;
      return async (...values: unknown[]): Promise<unknown> => {
        try {
          return await Reflect.apply(method, target, values);
        } catch (error) {
          throw error instanceof ElectorateError ? toWire(error) : error;
        }
      };
    },
  });
  // A Node.js MessagePort is the EventTarget that comlink needs, although its type does not say so.
  const endpoint = port as unknown as Endpoint & EventTarget;
  endpoint.addEventListener('message', (event) => {
    if (!isCall((event as MessageEvent).data)) event.stopImmediatePropagation();
  });
  expose(replying, endpoint);
}

/**
 * Whether a comlink message is a plain method call or a release. Everything else is blocked, because comlink
 * can set any property that is reachable from the target, which would allow prototype pollution from another
 * process.
 */
function isCall(message: unknown): boolean {
  if (!isRecord(message)) return false;
  const { type, path, argumentList: values } = message;
  if (type === 'RELEASE') return true;
  const isMethod = type === 'APPLY' && Array.isArray(path) && path.length === 1;
  return (
    isMethod && Array.isArray(values) && values.every((value) => isRecord(value) && value['type'] === 'RAW')
  );
}

/**
 * Returns a function for calling the object at the other end of the port. A call rethrows the remote
 * ElectorateError. It never settles if the remote thread has exited, so race it against that exit.
 *
 * It writes comlink's messages itself. Comlink's `wrap` draws their ids from `Math.random`, so under a test's stub,
 * concurrent calls would get each other's replies.
 */
export function callsTo<T>(port: MessagePort): <R>(invoke: (remote: Remote<T>) => Promise<R>) => Promise<R> {
  const pending = new Map<string, (reply: Reply) => void>();
  port.on('message', (reply: Reply | null) => {
    if (!isRecord(reply)) return;
    pending.get(reply.id)?.(reply);
    pending.delete(reply.id);
  });
  const call = async (method: string, ...values: unknown[]): Promise<unknown> => {
    const id = String((lastId += 1));
    const argumentList = values.map((value) => ({ type: 'RAW', value }));
    port.postMessage({ id, type: 'APPLY', path: [method], argumentList });
    const reply = await new Promise<Reply>((resolve) => pending.set(id, resolve));
    if (reply.type === 'RAW') return reply.value;
    const { isError, value: thrown } = reply.value;
    throw isError ? Object.assign(new Error(thrown.message), thrown) : fromWire(thrown);
  };
  const remote = new Proxy({}, { get: (_, method: string) => call.bind(null, method) }) as Remote<T>;
  return async (invoke) => await invoke(remote);
}
