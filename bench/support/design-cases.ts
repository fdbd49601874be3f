/** The cases in which `designs.ts` compares a library with its design. */
import { faultNames, type FaultName } from '../../src/lab/model/faults.js';
import { modelScopes } from '../../src/lab/result/cases/model-scope.js';
import { invariant } from '../../src/raft/invariant.js';
import { isSmoke, size } from './harness.js';

export interface Case {
  readonly design: 'etcd' | 'hashicorp' | 'sofajraft';
  readonly fault: FaultName;
  readonly nodes: number;
  readonly timeoutMs: number;
  /** The design's heartbeat interval, if not its default. hashicorp/raft derives its own. */
  readonly heartbeatMs?: number;
  readonly linkDelay?: number;
  readonly linkLoss?: number;
  readonly storeDelay?: number;
  /** The interval between the writes of a client, if there is one. */
  readonly writeEveryMs?: number;
  /** The length of a `hang` or a `disk-stall`, if it ends. */
  readonly forMs?: number;
  /** Whose disks stall for that time, if not the leader's. */
  readonly disks?: 'all' | 'followers';
  /** Set if the shares of lost leaders are known to differ. */
  readonly judgesOnlyP50?: true;
}

/** The case from which the others differ. */
export const baseCase = { fault: 'crash', nodes: 5, timeoutMs: 1000 } as const;

const bothLibraries: readonly Partial<Case>[] = [
  ...faultNames.map((fault) => ({ fault })),
  { nodes: 3 },
  { nodes: 4 },
  { timeoutMs: 150 },
  { writeEveryMs: 50 },
  { fault: 'hang', forMs: 420 },
  { fault: 'hang', forMs: 600 },
  { fault: 'hang', forMs: 1500 },
  { fault: 'disk-stall', forMs: 1500 },
  { fault: 'disk-stall', forMs: 1500, writeEveryMs: 50 },
  { fault: 'disk-stall', forMs: 3000, disks: 'all' },
  { fault: 'disk-stall', forMs: 3000, disks: 'followers' },
];

const oneLibrary: Readonly<Record<'etcd' | 'hashicorp', readonly Partial<Case>[]>> = {
  etcd: [
    // The times of etcd's server.
    { heartbeatMs: 100 },
    { fault: 'hang', forMs: 1500, writeEveryMs: 50 },
    ...(['cut-in', 'disk-stall', 'transfer', 'start'] as const).map((fault) => ({
      fault,
      nodes: 3,
      linkDelay: 100,
      storeDelay: 100,
    })),
    // The library's timeouts end one tick early on average, which decides pauses of about T.
    { fault: 'hang', forMs: 800, heartbeatMs: 100 },
    { fault: 'hang', forMs: 1000, heartbeatMs: 100 },
    { fault: 'hang', forMs: 1200, heartbeatMs: 100, judgesOnlyP50: true },
  ],
  hashicorp: [
    // The times of Consul.
    { timeoutMs: 5000, heartbeatMs: 70 },
    { timeoutMs: 5000 },
    { storeDelay: 300 },
  ],
};

export const virtualTimeCases: readonly Case[] = (['etcd', 'hashicorp'] as const).flatMap((design) =>
  [...bothLibraries, ...limitsOf(design), ...oneLibrary[design]].map((change) => ({
    design,
    ...baseCase,
    ...change,
  })),
);

/** The Go libraries show here that virtual time does not distort them. SOFAJRaft has no virtual time. */
export const realTimeCases: readonly Case[] = [
  inRealTime('etcd', 5),
  inRealTime('hashicorp', 5),
  ...(isSmoke ? [3] : [3, 5]).map((nodes) => inRealTime('sofajraft', nodes)),
  { ...inRealTime('sofajraft', 3), fault: 'disk-stall' },
];

/** Returns each limit of the design's scope alone, and those of links and stores together. */
function limitsOf(design: Case['design']): Partial<Case>[] {
  const scope = modelScopes[design];
  invariant(scope !== null, 'the model of a library has a scope');
  const linkDelay = scope.maxLinkDelay * baseCase.timeoutMs;
  const storeDelay = scope.maxStoreDelay * baseCase.timeoutMs;
  const linkLoss = scope.maxLinkLoss;
  return [
    { nodes: scope.maxNodes },
    { linkDelay },
    { linkLoss },
    { storeDelay },
    { linkDelay, linkLoss, storeDelay },
  ];
}

function inRealTime(design: Case['design'], nodes: number): Case {
  return { design, ...baseCase, nodes, timeoutMs: size(baseCase.timeoutMs, 300) };
}

/** Names a case by its design, its fault and its differences from the base case. */
export function labelOf({ design, fault, ...settings }: Case): string {
  const base: Readonly<Record<string, unknown>> = baseCase;
  const changes = Object.entries(settings).filter(([name, value]) => value !== base[name]);
  return [design, fault, ...changes.map((change) => change.join(' '))].join(', ');
}
