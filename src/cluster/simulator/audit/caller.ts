/** Tells from the call stack whose code sets a timer or adds a listener. A timer itself does not show that. */
import { replace } from './replace.js';

/** The modules of Node.js that only pass such a call on. */
const relays =
  /^node:(?:timers|events|internal\/(?:timers|events\/abort_listener|async_hooks|event_target|process\/task_queues))/u;
/** The package `undici` is the `fetch` of Node.js. One timer drives the timeouts of all its requests. */
const nodeFiles = /^node:|[\\/]node_modules[\\/]undici[\\/]/u;
const packageFiles = /[\\/]node_modules[\\/]/u;
/** About twice the frames that the relays take. */
const maxFrames = 16;

/** Returns whose code has caused the running call of `callee`. */
export function callerOf(callee: (...values: never[]) => unknown): 'node' | 'package' | 'application' {
  const undo = [
    replace([Error, 'stackTraceLimit', maxFrames]),
    replace([Error, 'prepareStackTrace', (_error: Error, frames: unknown) => frames]),
  ];
  const trace: { stack?: NodeJS.CallSite[] | string } = {};
  Error.captureStackTrace(trace, callee);
  // The stack stays a string if `Error` is frozen.
  const frames = Array.isArray(trace.stack) ? trace.stack : [];
  for (const restore of undo) restore();
  const file = frames.map((frame) => frame.getFileName()).find((name) => name && !relays.test(name)) ?? '';
  if (nodeFiles.test(file)) return 'node';
  return packageFiles.test(file) ? 'package' : 'application';
}
