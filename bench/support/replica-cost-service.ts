/**
 * The process that `replica-cost.ts` measures: one replica of the build whose entry point is the first argument,
 * or an empty process without arguments. It imports nothing else, because that would count as the replica's cost.
 */
import type { ReplicaOptions } from '../../src/replica/options.js';
import type * as Electorate from '../../src/replica/replica.js';

/** What the process sends when it has started, and in response to every message. */
export interface Usage {
  readonly cpuMs: number;
  readonly uptimeMs: number;
  readonly megabytes: number;
  readonly isLeading: boolean;
}

const [library, options = ''] = process.argv.slice(2);
let isLeading = false;
if (library !== undefined) {
  const { Replica } = (await import(library)) as typeof Electorate;
  const replica = await Replica.start(JSON.parse(options) as ReplicaOptions);
  void replica.lead(({ signal }) => {
    isLeading = true;
    signal.addEventListener('abort', () => (isLeading = false));
  });
  await replica.waitForLeader();
}
report();
process.on('message', report).once('disconnect', () => process.exit());

function report(): void {
  const { user, system } = process.cpuUsage();
  const [cpuMs, megabytes] = [(user + system) / 1000, process.memoryUsage.rss() / 2 ** 20];
  process.send?.({ cpuMs, uptimeMs: performance.now(), megabytes, isLeading } satisfies Usage);
}
