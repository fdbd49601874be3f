/** What a recording says before its events: the first failure, and how to repeat the run. No side effects. */
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { designOf } from '../../base/options/designs.js';
import type { ClusterEvent } from '../../runtime/supervision/events.js';
import { eventDescriber } from './event-text.js';

/** The events that show a defect. An injected fault is none. */
const failureTypes: ReadonlySet<ClusterEvent['type']> = new Set([
  'clusterFailed',
  'failed',
  'invariantViolated',
  'machineHalted',
  'machineStuck',
  'outcomesDiffer',
  'snapshotFailed',
  'storeFailed',
  'storeLost',
] as const);

/** Returns the text of an event that reports a failure, or null. */
export function failureOf(event: ClusterEvent): string | null {
  const isFailure = event.type === 'exited' ? !event.planned : failureTypes.has(event.type);
  return isFailure ? `Failure: ${eventDescriber()(event)}` : null;
}

export function originOf(options: ResolvedClusterOptions): string {
  return `design ${designOf(options)}, engine ${options.engine ?? 'threads'}, seed ${options.seed}`;
}
