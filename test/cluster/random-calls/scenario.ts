/** Generates scenarios: the options of a cluster and a list of calls. A scenario is JSON, and determines its run. */
import * as fc from 'fast-check';
import type { ClusterOptions } from '../../../src/index.js';
import { calls, type CallName } from './calls.js';

/** A node id, or a role that is resolved when the step runs. `followers` repeats the call for each of them. */
export type Target = 'leader' | 'follower' | 'followers' | `n${number}`;

export interface Step {
  /** The time since the previous step. With 0, both are issued in one turn of the event loop. */
  readonly afterMs: number;
  readonly call: CallName;
  readonly node: Target;
  /** Selects the call's other arguments. */
  readonly variant: number;
  readonly timeoutMs?: number;
  /** When the call's signal aborts. With 0, it has aborted before the call. */
  readonly abortMs?: number;
}

export interface Scenario {
  readonly options: ClusterOptions;
  /** The number of writes before the first step, or null if the steps begin before the first election. */
  readonly writes: number | null;
  /** Whether a state machine may get stuck. That is rare, because each stuck call costs real time. */
  readonly mayStick: boolean;
  readonly steps: readonly Step[];
}

/** Shrinks towards the first value. */
function weighted<const T>(...choices: readonly (readonly [T, number])[]): fc.Arbitrary<T> {
  return fc.noBias(
    fc.constantFrom<T[]>(...choices.flatMap(([value, weight]) => Array<T>(weight).fill(value))),
  );
}

const options = fc
  .record({
    seed: fc.noShrink(fc.noBias(fc.nat())),
    nodes: weighted([3, 8], [1, 1], [2, 1], [4, 1], [5, 2]),
    learners: weighted([[], 4], [['n6'], 1]),
    profile: weighted(['standard', 2], ['vanilla', 1]),
    routing: weighted(['direct', 2], ['supervisor', 1]),
    store: weighted(['disk', 2], ['memory', 1]),
    snapshotAfter: weighted([10_000, 1], [2, 2], [5, 1]),
    priorities: weighted([{}, 5], [{ n1: 2 }, 1]),
    restart: weighted<ClusterOptions['restart']>([{}, 2], [false, 1], [{ maxRestarts: 1 }, 1]),
    mailbox: weighted([{}, 5], [{ control: 8, data: 4 }, 1]),
  })
  .map(({ priorities, ...rest }): ClusterOptions =>
    rest.profile === 'vanilla' ? rest : { ...rest, priorities, rules: { exitNotice: rest.seed % 2 === 0 } },
  );

const afterMs = weighted([0, 8], [0.2, 2], [0.5, 2], [1, 2], [3, 2], [10, 2], [50, 1], [170, 1], [400, 1]);
const limitMs = weighted([0, 1], [0.3, 2], [1, 2], [3, 2], [20, 1], [200, 1]);
const limits = fc.oneof(
  { withCrossShrink: true },
  { arbitrary: fc.constant({}), weight: 7 },
  fc.record({ timeoutMs: limitMs }),
  fc.record({ abortMs: limitMs }),
  fc.record({ timeoutMs: limitMs, abortMs: limitMs }),
);
const ids = [1, 2, 3, 4, 5, 6].map((number) => [`n${number}`, 1] as const);
const node = weighted<Target>(['leader', 5], ['follower', 3], ['followers', 1], ...ids);
const variant = fc.noBias(fc.nat(63));

function step(
  call: fc.Arbitrary<CallName>,
  target = node,
  delay: fc.Arbitrary<number> = afterMs,
): fc.Arbitrary<Step> {
  return fc
    .tuple(fc.record({ afterMs: delay, call, node: target, variant }), limits)
    .map(([fields, limit]) => ({ ...fields, ...limit }));
}

const one = fc.constant;
const anyCall = weighted(
  ...Object.entries(calls).map(([name, { weight }]) => [name as CallName, weight] as const),
);
const leaderCall = fc.constantFrom<CallName[]>(
  'propose',
  'read',
  'transferLeadership',
  'addNode',
  'removeNode',
  'replaceNode',
  'changeMembers',
);
const soon = weighted([0, 3], [0.2, 1], [1, 1], [3, 1]);

/** Single steps, and two sequences that independent steps would seldom form. */
const episode = fc.oneof(
  { weight: 30, arbitrary: fc.tuple(step(anyCall)) },
  // The leader fails during a call.
  {
    weight: 2,
    arbitrary: fc.tuple(
      step(leaderCall),
      step(fc.constantFrom<CallName[]>('hang', 'crash', 'isolate', 'stallDisk'), one('leader'), soon),
    ),
  },
  // The followers fail for good during a call, if they have a snapshot.
  {
    weight: 1,
    arbitrary: fc.tuple(
      step(one('breakRestore')),
      step(one('restart'), one('followers'), soon),
      step(leaderCall, node, soon),
      step(one('repair'), node, one(20)),
    ),
  },
);

export const scenarios: fc.Arbitrary<Scenario> = fc.record({
  options,
  writes: weighted([0, 2], [null, 1], [6, 4]),
  mayStick: weighted([false, 49], [true, 1]),
  steps: fc.noBias(fc.array(episode, { maxLength: 30, size: 'max' })).map((episodes) => episodes.flat()),
});
