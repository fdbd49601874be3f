/** Draws the cases of `slow-elections.ts`: a network, the options of a cluster, and a fault. */
import { streamOf } from '../../src/base/random-streams.js';
import { drawBetween, type RandomState } from '../../src/raft/random.js';
import { drawInt, pick } from '../../src/checks/histories/faults.js';
import { faults, type Fault } from './election-faults.js';
import type { Setup } from './election-trial.js';

/** A cluster with the fault to inject. */
export interface Case extends Setup {
  readonly faultName: string;
  readonly fault: Fault;
  /** A known mean time to compare with, for a case in which the other rules are slow too. */
  readonly knownMs?: number;
}

type Place = readonly [x: number, y: number];

/** Each network places its members on a plane, where a distance is a one-way delay in ms. */
const networks = {
  local: (members) => Array.from({ length: members }, () => [0, 0]),
  spread: (members, random) => Array.from({ length: members }, () => drawPlace(random)),
  detours: (members, random) => Array.from({ length: members }, () => drawPlace(random)),
  regions: (members, random) => {
    const sites = [drawPlace(random), drawPlace(random), drawPlace(random)];
    return Array.from({ length: members }, (_, at) => sites[at % sites.length] ?? [0, 0]);
  },
  'two sites': (members, random) => {
    const near = 1 + drawInt(random, members - 1);
    const farMs = drawBetween(random, 20, 130);
    return Array.from({ length: members }, (_, at) => [at < near ? 0 : farMs, 0]);
  },
} satisfies Record<string, (members: number, random: RandomState) => Place[]>;

function drawPlace(random: RandomState): Place {
  return [drawBetween(random, 0, 150), drawBetween(random, 0, 80)];
}

/** Returns the delays between members that stand on a line, at these one-way delays from its start. */
function onLine(...placesMs: number[]): number[][] {
  return placesMs.map((from) => placesMs.map((to) => Math.max(0.1, Math.abs(from - to))));
}

/** Regression cases. They take the first seeds, so that a short run includes them. */
const regressions: readonly (Partial<Case> & Pick<Case, 'faultName' | 'delays'>)[] = [
  { faultName: 'start', delays: onLine(0, 120, 240), isAdaptive: true, timeoutMs: 1000 },
  { faultName: 'isolate', delays: onLine(0, 0, 100), isAdaptive: true, timeoutMs: 400 },
  {
    faultName: 'the nearest minority crashes',
    delays: onLine(0, 0, 40, 40, 110),
    exitNotice: true,
    // One pre-vote, one vote and one commit over the round trip of 140 ms, and one more for the tie-break.
    knownMs: 560,
    timeoutMs: 1000,
  },
  { faultName: 'the preferred node is distant', delays: onLine(0, 0, 0), preferred: 2 },
  { faultName: 'the preferred node reaches only the leader', delays: onLine(0, 0, 0, 0, 0), preferred: 4 },
  { faultName: 'crash beside a slow disk', delays: onLine(0, 0, 0, 0, 0) },
  { faultName: 'restart with the first voters down', delays: onLine(...Array.from({ length: 25 }, () => 0)) },
];

export function drawCase(seed: number): Case {
  const regression = regressions[seed - 1];
  const fault = faults[regression?.faultName ?? ''];
  if (regression === undefined || fault === undefined) return drawRandomCase(seed);
  const network = { network: 'line', voters: regression.delays.length, learners: 0, jitter: 0, loss: 0 };
  const options = { timeoutMs: 150, isAdaptive: false, exitNotice: false, preferred: null };
  return { seed, fault, losesInFlight: true, ...network, ...options, ...regression };
}

function drawRandomCase(seed: number): Case {
  const random = streamOf(seed, 'case');
  const [faultName, fault] = pick(random, Object.entries(faults) as [[string, Fault]]);
  const voters = pick(random, fault.voters ?? [3, 3, 4, 5, 5, 7]);
  const learners = pick(random, [0, 0, 0, 1, 2]);
  const network = pick(random, Object.keys(networks) as [keyof typeof networks]);
  const places = networks[network](voters + learners, random);
  // Routes are not straight, so the way over a third node can be the faster one.
  const detourOf = (a: number, b: number): number =>
    network === 'detours' ? drawBetween(streamOf(seed, `${a + b} ${a * b}`), 0.5, 1) : 1;
  const delays = places.map(([x, y], a) =>
    places.map(([toX, toY], b) =>
      Math.max(0.1, Math.round(detourOf(a, b) * Math.sqrt((x - toX) ** 2 + (y - toY) ** 2))),
    ),
  );
  const roundTripMs = 2 * Math.max(...delays.flat());
  const preferred = drawInt(random, voters);
  const isAdaptive = drawInt(random, 4) === 0;
  return {
    seed,
    faultName,
    fault,
    voters,
    learners,
    network,
    delays,
    jitter: pick(random, [0, 0, 0.05, 0.2]),
    loss: pick(random, [0, 0, 0, 0.02]),
    timeoutMs: Math.max(150, Math.ceil(roundTripMs * (isAdaptive ? 2 : pick(random, [2, 3, 5, 10])))),
    isAdaptive,
    exitNotice: drawInt(random, 2) === 0,
    preferred: faultName.includes('preferred') ? voters - 1 : pick(random, [null, null, null, preferred]),
    losesInFlight: drawInt(random, 2) === 0,
  };
}

export function describeCase(one: Case): string {
  return [
    one.faultName,
    `${one.voters} voters`,
    one.learners > 0 && `${one.learners} learners`,
    `${one.network} up to ${Math.max(...one.delays.flat())} ms`,
    one.jitter > 0 && `jitter ${one.jitter}`,
    one.loss > 0 && `loss ${one.loss}`,
    one.isAdaptive ? 'adaptive' : `timeout ${one.timeoutMs} ms`,
    one.exitNotice && 'exit notices',
    one.preferred !== null && `n${one.preferred + 1} preferred`,
    one.losesInFlight && 'messages in flight lost',
  ]
    .filter(Boolean)
    .join(', ');
}
