/** The cases of `partial-failures.ts`. In each, some node can still work with a quorum. */
import { streamOf } from '../../src/base/random-streams.js';
import { drawInt, pick } from '../../src/checks/histories/faults.js';
import type { RandomState } from '../../src/raft/random.js';

/** The fixed election timeout of all cases, in ms. */
export const T = 150;

/** A lasting fault of one node, which is given by its position. The first node leads when the faults begin. */
export type NodeFault =
  | readonly [node: number, kind: 'crash' | 'hang' | 'mute' | 'deaf' | 'sends no entries' | 'gets no entries']
  | readonly [
      node: number,
      kind: 'disk ms' | 'round trip ms' | 'apply ms' | 'loss %' | 'cut to',
      value: number,
    ]
  | readonly [node: number, kind: 'stalls', forMs: number, everyMs: number];

export interface PartialCase {
  readonly seed: number;
  readonly voters: number;
  readonly faults: readonly NodeFault[];
  /** A node that can work with a quorum, and then the other nodes of that quorum. */
  readonly quorum?: readonly number[];
  readonly learners?: number;
  readonly isAdaptive?: boolean;
  readonly exitNotice?: boolean;
  readonly preferred?: number | null;
  /** Whether writes arrive at a fixed rate, instead of one after another. */
  readonly isBusy?: boolean;
  /** Whether a second client reads, at a fixed rate or one read after another, like the writer. */
  readonly hasReads?: boolean;
}

/** Regression cases. They take the first seeds, so that a short run includes them. */
// prettier-ignore
const regressions: readonly Omit<PartialCase, 'seed'>[] = [
  { voters: 3, faults: [[2, 'crash'], [1, 'disk ms', 400]] },
  { voters: 3, faults: [[0, 'mute'], [1, 'stalls', 90, 100]], isAdaptive: true },
  { voters: 5, faults: [[0, 'sends no entries'], [1, 'sends no entries']] },
  { voters: 5, faults: cutsOf(5, (from, to) => ['01', '12', '21', '23', '32'].includes(`${from}${to}`)) },
  { voters: 3, faults: [[0, 'sends no entries']], preferred: 0 },
];

/** Draws a sick minority beside a healthy quorum, a quorum that is slow itself, or a directed graph. */
export function drawPartialCase(seed: number): PartialCase {
  const regression = regressions[seed - 1];
  if (regression !== undefined) return { seed, ...regression };
  const random = streamOf(seed, 'partial failure');
  const voters = pick(random, [3, 3, 3, 4, 5, 5, 5, 7]);
  const [hub = 0, ...others] = positions(voters)
    .map((node) => ({ node, key: drawInt(random, 1e6) }))
    .toSorted((a, b) => a.key - b.key)
    .map(({ node }) => node);
  const spokes = others.splice(0, Math.floor(voters / 2));
  const isSpoke = (a: number, b: number): boolean => a === hub && spokes.includes(b);
  const sick = others.flatMap((node) =>
    positions(pick(random, [1, 1, 2])).map(() => drawSickness(random, node)),
  );
  const slow = [hub, ...spokes].flatMap((node) => drawSlowness(random, node));
  const cuts = cutsOf(voters, (a, b) => isSpoke(a, b) || isSpoke(b, a) || drawInt(random, 3) === 0);
  return {
    seed,
    voters,
    faults: pick(random, [
      [sick],
      [sick],
      [sick],
      [sick, slow],
      [sick, slow],
      [cuts],
      [cuts, slow],
      [cuts, sick, slow],
    ]).flat(),
    quorum: [hub, ...spokes],
    learners: pick(random, [0, 0, 0, 1]),
    isAdaptive: drawInt(random, 4) === 0,
    exitNotice: drawInt(random, 2) === 0,
    preferred: pick(random, [null, null, drawInt(random, voters)]),
    isBusy: drawInt(random, 6) === 0,
    hasReads: seed % 2 === 0,
  };
}

/** Draws a fault of any severity. */
function drawSickness(random: RandomState, node: number): NodeFault {
  const everyMs = pick(random, [100, 100, 200, 1000]);
  return pick<NodeFault>(random, [
    [node, pick(random, ['crash', 'hang'] as const)],
    [node, pick(random, ['mute', 'deaf', 'gets no entries'] as const)],
    [node, 'sends no entries'],
    [node, 'disk ms', pick(random, [30, 100, 200, 400, 1400, 5000])],
    [node, 'round trip ms', pick(random, [40, 100, 140, 400])],
    [node, 'apply ms', pick(random, [30, 100])],
    [node, 'loss %', pick(random, [30, 60])],
    [node, 'stalls', pick(random, [0.5, 0.9]) * everyMs, everyMs],
    [node, 'stalls', 400, pick(random, [2000, 3000])],
  ]);
}

/** Draws faults within the limits of the promise. */
function drawSlowness(random: RandomState, node: number): NodeFault[] {
  const stallMs = pick(random, [40, 90, 140]);
  const faults: NodeFault[] = [
    [node, 'disk ms', pick(random, [30, 100, 200, 400, 800, 1400])],
    [node, 'round trip ms', pick(random, [20, 60, 100, 140])],
    [node, 'stalls', stallMs, stallMs + pick(random, [10, 100])],
  ];
  return faults.filter(() => drawInt(random, 4) === 0);
}

/** Returns every directed graph of three nodes and every undirected one of five in which a node reaches a quorum. */
export function graphCases(): PartialCase[] {
  return [3, 5].flatMap((voters) => {
    const nodes = positions(voters);
    const nameOf = (a: number, b: number): string => (voters === 3 || a < b ? `${a}${b}` : `${b}${a}`);
    const links = [...new Set(nodes.flatMap((a) => nodes.flatMap((b) => (a === b ? [] : nameOf(a, b)))))];
    return positions(2 ** links.length).flatMap((seed) => {
      const isUp = (a: number, b: number): boolean =>
        a === b || ((seed >> links.indexOf(nameOf(a, b))) & 1) === 1;
      const hasHub = nodes.some((a) => nodes.filter((b) => isUp(a, b) && isUp(b, a)).length > voters / 2);
      return hasHub ? { seed, voters, faults: cutsOf(voters, isUp) } : [];
    });
  });
}

function cutsOf(voters: number, isUp: (from: number, to: number) => boolean): NodeFault[] {
  return positions(voters).flatMap((from) =>
    positions(voters)
      .filter((to) => from !== to && !isUp(from, to))
      .map((to): NodeFault => [from, 'cut to', to]),
  );
}

function positions(length: number): number[] {
  return Array.from({ length }, (_, at) => at);
}

export function describePartialCase(one: PartialCase): string {
  return [
    `${one.voters} voters`,
    one.learners && 'a learner',
    one.isAdaptive && 'adaptive',
    one.exitNotice && 'exit notices',
    typeof one.preferred === 'number' && `n${one.preferred + 1} preferred`,
    one.isBusy && 'busy',
    one.hasReads && 'reads',
    ...one.faults.map(([node, kind, ...values]) =>
      kind === 'cut to'
        ? `n${node + 1}↛n${Number(values) + 1}`
        : `n${node + 1} ${kind} ${values.join('/')}`.trim(),
    ),
  ]
    .filter(Boolean)
    .join(', ');
}
