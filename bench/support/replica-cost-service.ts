/**
 * The process that `replica-cost.ts` measures: one replica of the build whose entry point is the first argument,
 * a floor if that argument is `bare-threads`, or an empty process without arguments. It imports nothing else, because
 * that would count as the replica's cost.
 */
import type { ReplicaOptions } from '../../src/replica/options.js';
import type * as Electorate from '../../src/replica/replica.js';
import type { Call, Reply } from './replica-child.js';

interface Usage {
  readonly cpuMs: number;
  readonly uptimeMs: number;
  readonly megabytes: number;
  readonly isLeading: boolean;
}

export interface Calls {
  /** The usage when the process had started. */
  started(): Usage;
  usage(): Usage;
}

const [library, options = ''] = process.argv.slice(2);
let isLeading = false;
if (library === 'bare-threads') await import('./bare-replica.js');
else if (library !== undefined) {
  const { Replica } = (await import(library)) as typeof Electorate;
  const replica = await Replica.start(JSON.parse(options) as ReplicaOptions);
  void replica.lead(({ signal }) => {
    isLeading = true;
    signal.addEventListener('abort', () => (isLeading = false));
  });
  await replica.waitForLeader();
}
const started = usage();
// These lines do the work of `serveCalls`, without its module.
process.once('disconnect', () => process.exit());
process.on('message', ({ id, name }: Call) =>
  process.send?.({ type: 'reply', id, value: name === 'started' ? started : usage() } satisfies Reply),
);
process.send?.({ type: 'ready' });

function usage(): Usage {
  const { user, system } = process.cpuUsage();
  const cpuMs = (user + system) / 1000;
  const megabytes = process.memoryUsage.rss() / 2 ** 20;
  return { cpuMs, uptimeMs: performance.now(), megabytes, isLeading };
}
