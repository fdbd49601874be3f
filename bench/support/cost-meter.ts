/** Counts the calls and messages of simulated clusters on this thread. */
import { readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { setFlagsFromString } from 'node:v8';

/** Totals, or means for one operation. */
export interface Counts {
  messages: number;
  bytes: number;
  /** The calls of each function, by its module and name. */
  readonly callsOf: Record<string, number>;
}

/** Runs `work`, and adds what it has cost to `counts`. */
export type Meter = (counts: Counts, work: () => Promise<unknown>) => Promise<void>;

const sourceFolder = new URL('../../src/', import.meta.url).href;
/** The functions whose names start with one of these do not count. */
const uncounted = [
  // The simulator, with its task queue and random delays, stands in for Node.js, whose calls do not count either.
  'cluster/simulator/',
  'base/time/event-queue ',
  'base/time/real-timers ',
  'raft/random ',
  // The simulation loads the nodes unbundled, but the bundles of real threads have these calls erased.
  'raft/brands ',
  // Real time limits how often this function runs.
  'base/call-site siteOf',
];

/** Starts counting. Import the library afterwards, because V8 adds its counters when it compiles a function. */
export async function startMeter(): Promise<Meter> {
  // The report leaves out a function whose calls all ran as optimized code.
  setFlagsFromString('--no-turbofan --no-maglev');
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  // With `detailed`, the counter is at the start of a function's body, so resuming after `await` is no call.
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  const { VirtualPort } = await import('../../src/cluster/simulator/port.js');
  const { postMessage } = VirtualPort.prototype;
  const names = new Map<string, string>();

  return async (counts, work) => {
    VirtualPort.prototype.postMessage = function (message, transferList) {
      counts.messages += 1;
      counts.bytes += bytesOf(message);
      postMessage.call(this, message, transferList);
    };
    // Taking the counters resets them.
    await session.post('Profiler.takePreciseCoverage');
    await work();
    const { result } = await session.post('Profiler.takePreciseCoverage');
    VirtualPort.prototype.postMessage = postMessage;

    for (const { url, functions } of result.filter((script) => script.url.startsWith(sourceFolder)))
      for (const { functionName, ranges } of functions) {
        const [body] = ranges;
        // V8 makes up functions such as `<instance_members_initializer>`, which differ between its versions.
        if (!body?.count || functionName.startsWith('<')) continue;
        const place = `${url}:${body.startOffset}`;
        const name = names.get(place) ?? nameOf(url, functionName, body);
        names.set(place, name);
        if (uncounted.some((start) => name.startsWith(start))) continue;
        counts.callsOf[name] = (counts.callsOf[name] ?? 0) + body.count;
      }
  };
}

/** Names a function so that edits elsewhere do not rename it. An anonymous one gets the start of its text. */
function nameOf(
  url: string,
  functionName: string,
  { startOffset, endOffset }: Profiler.CoverageRange,
): string {
  const source = readFileSync(new URL(url), 'utf8');
  // In a bundle, a comment precedes the code of each module.
  const header = [...source.slice(0, startOffset).matchAll(/^\/\/ (?:src\/)?(\S+\.m?js)$/gmu)].at(-1);
  const module = (header?.[1] ?? url.slice(sourceFolder.length)).replace(/\.m?js$/u, '');
  return `${module} ${functionName || source.slice(startOffset, endOffset).replaceAll(/\s+/gu, ' ').slice(0, 50)}`;
}

/**
 * Returns the size of a message: the length of each key, string and typed array, 8 bytes for a number, and 1 for any
 * other value. The size from `v8.serialize` depends on how V8 happens to store numbers and arrays.
 */
function bytesOf(value: unknown): number {
  if (typeof value === 'string' || ArrayBuffer.isView(value))
    return Buffer.byteLength(value as string | Uint8Array);
  if (Array.isArray(value)) return value.reduce((sum: number, item) => sum + bytesOf(item), 0);
  if (typeof value === 'number') return 8;
  return value?.constructor === Object ? bytesOf(Object.entries(value)) : 1;
}
