/** The calls that a scenario can make, with the errors that the API reference allows for each. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Cluster, ErrorCode, Fault } from '../../../src/index.js';
import { record, type Recording } from '../../../src/lab.js';
import type { History } from './history.js';
import { repair, shared, type Defect, type Kind, type default as List } from './machine.js';

/** What the calls of one run share. */
export interface Context {
  readonly cluster: Cluster<List>;
  readonly history: History;
  /** A folder for saved recordings. */
  readonly folder: string;
  /** Every fault so far, including those that have ended. */
  readonly faults: Fault[];
  recording?: Recording;
  unsubscribe?: () => void;
}

export interface Arguments {
  readonly id: string;
  readonly variant: number;
  readonly limits: { readonly timeoutMs?: number; readonly signal?: AbortSignal };
}

export interface Call {
  /** The relative frequency of the call. */
  readonly weight: number;
  /** The codes that it may reject with, besides those of a stop, a timeout and an abort. */
  readonly errors: readonly ErrorCode[];
  /** `leader`: a working leader must end the call. `none`: it takes no limits. `files`: it also takes real time. */
  readonly waitsFor: 'leader' | 'node' | 'none' | 'files';
  /** Makes the call, and asserts what its result promises. */
  run(context: Context, args: Arguments): unknown;
}

/** Too many nodes have failed for a leader to be elected. */
const outage = ['nodeDown', 'stateMachineFailed'] as const;
const node = ['unknownNode', 'nodeDown'] as const;
const busy = ['mailboxFull', 'unknownCommand'] as const;
const write = [...busy, 'commandFailed', 'outcomeUnknown'] as const;
const change = [
  ...outage,
  'invalidOption',
  'changeInProgress',
  'catchUpFailed',
  'newQuorumMissing',
  'configurationChanged',
] as const;

const kinds: readonly Kind[] = ['plain', 'async', 'plain', 'throw', 'reject', 'halt', 'stuck', 'plain'];
const ids = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const policies = [
  {},
  { delay: 20 },
  { loss: 0.2 },
  { duplication: 0.5 },
  { reordering: { share: 0.5, withinMs: 10 } },
  { messages: 'voteReply', loss: 1 },
  { delay: { type: 'uniform', minMs: 1, maxMs: 10 } },
] as const;

function pick<T>(values: readonly T[], variant: number): T {
  return values[variant % values.length] as T;
}

function call(weight: number, waitsFor: Call['waitsFor'], errors: Call['errors'], run: Call['run']): Call {
  return { weight, waitsFor, errors, run };
}

function fault(
  weight: number,
  waitsFor: Call['waitsFor'],
  errors: Call['errors'],
  inject: (context: Context, args: Arguments) => Promise<Fault>,
): Call {
  return call(weight, waitsFor, errors, async (context, args) =>
    context.faults.push(await inject(context, args)),
  );
}

function defect(name: Defect): Call {
  return call(1, 'none', [], () => shared.defects.add(name));
}

function recordingOf(context: Context): Recording {
  return (context.recording ??= record(context.cluster));
}

export type CallName =
  | 'propose'
  | 'read'
  | 'nodePropose'
  | 'nodeRead'
  | 'nodeStatus'
  | 'nodeLog'
  | 'status'
  | 'waitForLeader'
  | 'waitForNextLeader'
  | 'waitFor'
  | 'settle'
  | 'sleep'
  | 'campaign'
  | 'transferLeadership'
  | 'addNode'
  | 'removeNode'
  | 'replaceNode'
  | 'changeMembers'
  | 'crash'
  | 'shutDown'
  | 'restart'
  | 'hang'
  | 'resume'
  | 'isolate'
  | 'partition'
  | 'cut'
  | 'setLink'
  | 'stallDisk'
  | 'slowDisk'
  | 'burden'
  | 'addPartition'
  | 'combinePolicy'
  | 'healFault'
  | 'heal'
  | 'subscribe'
  | 'unsubscribe'
  | 'recordElections'
  | 'recordOutput'
  | 'recordStop'
  | 'stop'
  | 'breakApply'
  | 'breakSnapshot'
  | 'breakRestore'
  | 'repair';

export const calls: Readonly<Record<CallName, Call>> = {
  propose: call(16, 'leader', [...write, ...outage], ({ cluster, history }, { variant, limits }) =>
    history.write(pick(kinds, variant), (command) =>
      cluster.propose(command, { ...limits, retry: variant < 48 }),
    ),
  ),
  read: call(8, 'leader', [...busy, ...outage, 'queryFailed'], ({ cluster, history }, { variant, limits }) =>
    history.read('linearizable', () => cluster.read(pick(kinds, variant), limits)),
  ),
  nodePropose: call(
    4,
    'node',
    [...write, ...node, 'notLeader', 'leaderUnconfirmed'],
    ({ cluster, history }, { id, variant, limits }) =>
      history.write(pick(kinds, variant), (command) => cluster.node(id).propose(command, limits), 'node'),
  ),
  nodeRead: call(
    4,
    'node',
    [...busy, ...node, ...outage, 'queryFailed'],
    ({ cluster, history }, { id, variant, limits }) => {
      const consistency = variant < 48 ? 'linearizable' : 'local';
      return history.read(
        consistency,
        async () => (await cluster.node(id).read(pick(kinds, variant), { ...limits, consistency })).answer,
      );
    },
  ),
  nodeStatus: call(1, 'node', node, async ({ cluster }, { id, limits }) =>
    assert.equal((await cluster.node(id).status(limits)).id, id),
  ),
  nodeLog: call(1, 'node', node, async ({ cluster }, { id, variant, limits }) => {
    const entries = await cluster.node(id).log({ ...limits, from: 1 + (variant % 8), limit: 5 });
    assert.ok(entries.length <= 5 && entries.every(({ index }) => index > variant % 8));
  }),
  status: call(1, 'node', [], ({ cluster }, { limits }) => cluster.status(limits)),

  waitForLeader: call(2, 'leader', outage, ({ cluster }, { limits }) => cluster.waitForLeader(limits)),
  waitForNextLeader: call(1, 'node', outage, async ({ cluster }, { variant, limits }) => {
    const afterTerm = 1 + (variant % 3);
    assert.ok((await cluster.waitForLeader({ ...limits, afterTerm })).term > afterTerm);
  }),
  waitFor: call(1, 'node', [], async ({ cluster }, { variant, limits }) => {
    const type = pick(['elected', 'committed', 'exited', 'snapshotTaken'] as const, variant);
    assert.equal((await cluster.waitFor(type, limits)).type, type);
  }),
  settle: call(2, 'node', [...outage, 'unknownCommand'], ({ cluster }, { limits }) => cluster.settle(limits)),
  sleep: call(1, 'node', [], ({ cluster }, { variant, limits }) => cluster.sleep(variant, limits)),
  campaign: call(2, 'node', [...node, 'invalidOption'], ({ cluster }, { id, limits }) =>
    cluster.campaign(id, limits),
  ),
  transferLeadership: call(
    4,
    'leader',
    [...outage, 'unknownNode', 'transferFailed'],
    async ({ cluster }, { id, variant, limits }) => {
      const to = variant < 40 ? id : undefined;
      const leader = await cluster.transferLeadership(to, limits);
      assert.equal(leader.id, to ?? leader.id);
    },
  ),

  addNode: call(4, 'leader', change, async ({ cluster }, { id, variant, limits }) => {
    const added = variant < 48 ? pick(ids, variant) : id;
    await cluster.addNode(added, { ...limits, learner: variant % 5 === 4 });
    assert.ok(cluster.nodeIds.includes(added as never));
  }),
  removeNode: call(3, 'leader', [...change, 'unknownNode'], async ({ cluster }, { id, limits }) => {
    await cluster.removeNode(id, limits);
    assert.ok(!cluster.nodeIds.includes(id as never));
  }),
  replaceNode: call(2, 'leader', [...change, 'unknownNode'], async ({ cluster }, { id, variant, limits }) => {
    const by = pick(ids.toReversed(), variant);
    await cluster.replaceNode(id, by, limits);
    assert.ok(cluster.nodeIds.includes(by as never) && !cluster.nodeIds.includes(id as never));
  }),
  changeMembers: call(2, 'leader', change, async ({ cluster }, { id, variant, limits }) => {
    const voters = ids.filter((_, bit) => (variant >> bit) & 1);
    const learners = voters.includes(id) ? [] : [id];
    await cluster.changeMembers({ voters, learners }, limits);
    assert.deepEqual(cluster.nodeIds.toSorted(), [...voters, ...learners].toSorted());
  }),

  crash: fault(3, 'none', node, ({ cluster }, { id }) => cluster.crash(id)),
  shutDown: fault(2, 'node', node, ({ cluster }, { id, limits }) => cluster.shutDown(id, limits)),
  restart: call(5, 'node', [...node, 'stateMachineFailed', 'startFailed'], ({ cluster }, { id, limits }) =>
    cluster.restart(id, limits),
  ),
  hang: fault(2, 'none', node, ({ cluster }, { id }) => cluster.hang(id)),
  resume: call(2, 'none', node, ({ cluster }, { id }) => cluster.resume(id)),
  isolate: fault(2, 'none', ['unknownNode'], ({ cluster }, { id, variant }) =>
    cluster.isolate(id, pick(['both', 'in', 'out'] as const, variant)),
  ),
  partition: fault(1, 'none', ['unknownNode'], ({ cluster }, { variant }) =>
    cluster.partition([cluster.nodeIds.filter((_, bit) => (variant >> bit) & 1)]),
  ),
  cut: fault(1, 'none', ['unknownNode', 'invalidOption'], ({ cluster }, { id, variant }) =>
    cluster.cut(id, pick(['*', ...cluster.nodeIds], variant), { oneWay: variant >= 32 }),
  ),
  setLink: fault(2, 'none', ['unknownNode'], ({ cluster }, { id, variant }) =>
    cluster.setLink(variant < 32 ? id : '*', '*', pick(policies, variant)),
  ),
  stallDisk: fault(1, 'none', node, ({ cluster }, { id, variant }) =>
    cluster.stallDisk(id, variant < 16 ? {} : { forMs: 5 * variant }),
  ),
  slowDisk: fault(1, 'none', node, ({ cluster }, { id, variant }) => cluster.slowDisk(id, 1 + variant / 2)),
  burden: fault(1, 'none', node, ({ cluster }, { id, variant }) =>
    cluster.burden(
      id,
      pick(
        [null, { type: 'hog', forMs: 1 + variant, everyMs: 100 }, { type: 'flood', fill: 0.01 }] as const,
        variant,
      ),
    ),
  ),
  addPartition: fault(1, 'none', ['unknownNode'], ({ cluster }, { variant }) =>
    cluster.partition(
      [0, 1].map((side) => cluster.nodeIds.filter((_, bit) => ((variant >> bit) & 1) === side)),
      { mode: 'add' },
    ),
  ),
  combinePolicy: fault(2, 'none', ['unknownNode'], ({ cluster }, { id, variant }) =>
    cluster.setLink('*', variant < 32 ? id : '*', pick(policies, variant), {
      mode: variant % 4 === 0 ? 'update' : 'add',
    }),
  ),
  healFault: call(
    5,
    'none',
    ['nodeDown', 'stateMachineFailed', 'startFailed'],
    ({ cluster, faults }, { variant }) => (faults.length === 0 ? null : cluster.heal(pick(faults, variant))),
  ),
  heal: call(3, 'none', [], ({ cluster }, { variant }) =>
    cluster.heal(pick(['*', '*', ...cluster.nodeIds], variant)),
  ),

  subscribe: call(1, 'none', [], (context) => {
    context.unsubscribe?.();
    context.unsubscribe = context.cluster.subscribe(() => {});
  }),
  unsubscribe: call(1, 'none', [], ({ unsubscribe }) => unsubscribe?.()),
  recordElections: call(1, 'none', [], (context) => recordingOf(context).elections()),
  recordOutput: call(1, 'files', [], (context, { variant }) =>
    variant < 60 ? recordingOf(context).log() : recordingOf(context).save(join(context.folder, 'page.html')),
  ),
  recordStop: call(1, 'none', [], ({ recording }) => recording?.stop()),
  stop: call(1, 'none', [], ({ cluster }, { variant }) =>
    variant < 32 ? cluster.stop() : cluster[Symbol.asyncDispose](),
  ),

  breakApply: defect('halt'),
  breakSnapshot: defect('snapshot'),
  breakRestore: defect('restore'),
  repair: call(2, 'none', [], repair),
};
