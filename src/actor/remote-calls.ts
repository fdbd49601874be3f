/**
 * Remote calls between threads, over a dedicated port, using comlink. Comlink drops the class and code of an
 * error, so an {@link ElectorateError} is sent as plain data and rebuilt on the caller's side.
 */
import type { MessagePort } from 'node:worker_threads';
import { expose, wrap, type Endpoint, type Remote } from 'comlink';
import { isRecord } from '../base/guards.js';
import { ElectorateError, fromWire, toWire, type WireError } from '../base/errors.js';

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
 */
export function callsTo<T>(port: MessagePort): <R>(invoke: (remote: Remote<T>) => Promise<R>) => Promise<R> {
  const remote = wrap<T>(port as unknown as Endpoint);
  return async (invoke) => {
    try {
      return await invoke(remote);
    } catch (error) {
      throw error instanceof Error ? error : fromWire(error as WireError);
    }
  };
}
