/** How link faults combine and repeat: in the router, and as the diagnosis learns them from events. */
import test from 'ava';
import { LinkFaults, type LinkEnd, type LinkMode } from '../../../src/cluster/supervisor/link-faults.js';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import { Conditions } from '../../../src/runtime/client/conditions.js';
import type { Direction, SupervisorObservation } from '../../../src/runtime/supervision/events.js';
import {
  dropsAll,
  resolveLinkChange,
  type LinkPolicyInput,
} from '../../../src/runtime/supervision/routing/link.js';

const a = asNodeId('a');
const b = asNodeId('b');
const c = asNodeId('c');
const d = asNodeId('d');
const e = asNodeId('e');
const lossy = { loss: 1 };

class Bench {
  members = [a, b, c];
  /** Faults are numbered from 1. */
  faults = 0;
  readonly conditions = new Conditions(() => 0);
  readonly blocked = new Map<string, boolean>();
  readonly links = new LinkFaults({
    router: {
      ids: this.members,
      add: () => {},
      setLink: (from, to, policy) => this.blocked.set(from + to, dropsAll(policy, 'heartbeat')),
    },
    isMember: (id) => this.members.includes(id),
    emit: (observation) => this.emit(observation),
  });

  emit(observation: SupervisorObservation, node: NodeId | null = null): this {
    this.conditions.faults.see(
      { ...observation, id: 1, cause: null, node, incarnation: 1, atMs: 0 },
      this.members,
    );
    return this;
  }

  set(from: LinkEnd, to: LinkEnd, policy: LinkPolicyInput, mode: LinkMode = 'update'): this {
    this.links.set(++this.faults, from, to, resolveLinkChange(policy), mode);
    return this;
  }

  cut(...given: [LinkEnd, LinkEnd, boolean]): this {
    this.links.cut(++this.faults, ...given);
    return this;
  }

  isolate(id: NodeId, direction: Direction = 'both'): this {
    this.links.isolate(++this.faults, id, direction);
    return this.emit({ type: 'isolated', direction }, id);
  }

  partitionWith(mode: LinkMode, ...groups: NodeId[][]): this {
    const { keepsCuts } = this.links.partition(++this.faults, groups, mode);
    const event = { type: 'partitioned', groups } as const;
    return this.emit(keepsCuts ? { ...event, added: true } : event);
  }

  partition(...groups: NodeId[][]): this {
    return this.partitionWith('update', ...groups);
  }

  end(fault: number): this {
    this.links.end(fault);
    return this;
  }

  heal(id?: NodeId): this {
    this.links.heal(id ?? '*');
    return this.emit({ type: id === undefined ? 'healed' : 'nodeHealed' }, id);
  }

  add(id: NodeId, voters = this.members): this {
    this.links.add(id, voters);
    this.members = [...this.members, id].toSorted();
    this.links.report([id]);
    return this;
  }

  remove(id: NodeId): this {
    this.members = this.members.filter((other) => other !== id);
    return this;
  }

  linksThat(holds: (from: NodeId, to: NodeId) => boolean): string {
    return this.members
      .flatMap((from) => this.members.filter((to) => holds(from, to)).map((to) => from + to))
      .join(' ');
  }
}

const cases: [title: string, act: (bench: Bench) => Bench, blocked: string][] = [
  ['the end of an isolation keeps another', (on) => on.isolate(b).isolate(a).end(2), 'ab ba bc cb'],
  ['a delay keeps a loss', (on) => on.set(a, b, lossy).set('*', '*', { delay: 5 }), 'ab'],
  ['a delay keeps the cut of a policy', (on) => on.set(a, b, { cut: true }).set(a, b, { delay: 5 }), 'ab'],
  [
    'an update ends the cut of a policy',
    (on) => on.set(a, '*', { cut: true }).set(a, b, { cut: false }),
    'ac',
  ],
  [
    'an undefined field changes nothing',
    (on) => on.set(a, b, lossy).set(a, b, { loss: undefined, delay: 5 }),
    'ab',
  ],
  [
    'the end of a delay keeps an earlier loss',
    (on) => on.set(a, b, lossy).set(a, b, { delay: 5 }).end(2),
    'ab',
  ],
  ['a loss can end after a delay', (on) => on.set(a, b, lossy).set(a, b, { delay: 5 }).end(1), ''],
  ['a replaced loss stays ended', (on) => on.set(a, b, lossy).set(a, b, { loss: 0.1 }).end(2), ''],
  [
    'a policy for some messages and one for all keep each other',
    (on) =>
      on
        .set(a, b, lossy)
        .set(a, '*', { messages: 'heartbeat', loss: 1 })
        .set(a, b, { messages: 'heartbeat', loss: 0 })
        .set(a, c, { loss: 0 }),
    'ab ac',
  ],
  [
    'two spellings of the same messages name one policy',
    (on) =>
      on
        .set(a, '*', { messages: 'appendEntries', loss: 1 })
        .set(a, b, { messages: ['entries', 'heartbeat'], loss: 0 }),
    'ac',
  ],
  [
    'a loss keeps the cut of the same messages',
    (on) =>
      on.set(a, b, { messages: 'heartbeat', cut: true }).set(a, b, { messages: 'heartbeat', loss: 0.1 }),
    'ab',
  ],
  [
    'an empty policy ends all policies, and no cut',
    (on) =>
      on
        .set(a, b, { cut: true })
        .set(a, c, lossy, 'add')
        .set(b, a, { messages: 'heartbeat', loss: 1 })
        .cut(b, c, true)
        .set('*', '*', {}),
    'bc',
  ],
  ['an empty added policy ends nothing', (on) => on.set(a, b, lossy).set(a, b, {}, 'add'), 'ab'],
  [
    'a new node inherits the fields of two calls',
    (on) => on.set('*', a, lossy).set('*', '*', { delay: 5 }).add(d),
    'ba ca da',
  ],
  ['a partition replaces a partition', (on) => on.partition([a]).partition([c]), 'ac bc ca cb'],
  [
    'a partition keeps a cut while it replaces a partition',
    (on) => on.cut(a, b, true).partition([a]).partition([c]),
    'ab ac bc ca cb',
  ],
  [
    'a new node meets an isolation that a partition has kept',
    (on) => on.isolate(a).partition([c]).end(2).add(d),
    'ab ac ad ba ca da',
  ],
  ['the end of a cut keeps an equal one', (on) => on.cut(a, b, true).cut(a, b, true).end(2), 'ab'],
  [
    'the end of a replaced policy keeps its successor',
    (on) => on.set(a, b, lossy).set(a, b, lossy).end(1),
    'ab',
  ],
  [
    'the end of a policy keeps an added one',
    (on) => on.set(a, '*', lossy).set(a, b, lossy, 'add').end(1),
    'ab',
  ],
  [
    'an update keeps cuts and added policies',
    (on) =>
      on.set(c, a, lossy).isolate(a, 'out').set(b, c, lossy, 'add').set('*', '*', { loss: 0, cut: false }),
    'ab ac bc',
  ],
  ['a replacement ends added policies', (on) => on.set(a, '*', lossy, 'add').set(a, b, {}, 'replace'), 'ac'],
  ['an added partition keeps a cut', (on) => on.cut(a, b, true).partitionWith('add', [c]), 'ab ac bc ca cb'],
  [
    'a new node takes a side in each partition',
    (on) => on.partition([a], [b, c]).partitionWith('add', [b], [a, c]).add(d).end(2),
    'ab ac ad ba ca da',
  ],
  ['a new node inherits an added policy', (on) => on.set('*', a, lossy, 'add').add(d), 'ba ca da'],
  [
    'an inherited fault ends with its original',
    (on) => on.isolate(a).set('*', b, lossy, 'add').add(d).end(1).end(2),
    '',
  ],
  ['a new node inherits no ended partition', (on) => on.partition([a], [b, c]).end(1).add(d), ''],
  ['a fault of a removed node can end', (on) => on.isolate(c).remove(c).end(1).add(c), ''],
  ['a second isolation replaces the first', (on) => on.isolate(a).isolate(a, 'in'), 'ba ca'],
  ['a second isolation keeps a cut', (on) => on.cut(a, b, true).isolate(a).isolate(a, 'in'), 'ab ba ca'],
  [
    "a second isolation keeps another node's",
    (on) => on.isolate(b, 'in').isolate(a).isolate(a, 'in'),
    'ab ba ca cb',
  ],
  [
    'a replacing partition ends cuts and keeps loss',
    (on) => on.set(a, b, lossy).set(b, a, { cut: true }).isolate(a).partitionWith('replace', [c]),
    'ab ac bc ca cb',
  ],
  [
    'an isolation cuts the kinds that a policy spares',
    (on) => on.set(a, b, { messages: 'voteReply', cut: true }).isolate(a, 'out'),
    'ab ac',
  ],
  ['a wildcard sender includes a later node', (on) => on.set('*', a, lossy).add(d), 'ba ca da'],
  ['a wildcard cut includes a later node', (on) => on.cut(a, '*', false).add(d), 'ab ac ad ba ca da'],
  [
    'two wildcards include two later nodes',
    (on) => on.set('*', '*', lossy).heal(a).heal(b).heal(c).add(d).add(e),
    'de ed',
  ],
  ['healing a node keeps the other links', (on) => on.cut('*', '*', false).heal(a), 'bc cb'],
  [
    'a node that is added after a heal has no fault',
    (on) => on.partition([a, b], [c]).set('*', a, lossy).heal().add(d),
    '',
  ],
  ['a new node joins the unlisted nodes', (on) => on.partition([a, b]).add(d), 'ac ad bc bd ca cb da db'],
  [
    'new nodes join the majority if every node is listed',
    (on) => on.partition([a], [b, c]).add(d).add(e),
    'ab ac ad ae ba ca da ea',
  ],
  ['learners make no majority', (on) => on.partition([a, b], [c]).add(d, [c]), 'ac ad bc bd ca cb da db'],
  ['a new node reaches a healed minority', (on) => on.partition([a], [b, c]).heal(a).add(d), ''],
  ['a node that returns keeps its group', (on) => on.partition([a], [b, c]).remove(a).add(a), 'ab ac ba ca'],
  [
    'a node that was removed before the partition joins the majority',
    (on) => on.add(d).remove(d).partition([a], [b, c]).add(d),
    'ab ac ad ba ca da',
  ],
  [
    'a wildcard restores the links of a removed node',
    (on) => on.isolate(c).remove(c).set('*', '*', {}, 'replace').add(c),
    '',
  ],
];

for (const [title, act, blocked] of cases) {
  test(`link faults: ${title}`, (t) => {
    const bench = act(new Bench());
    t.is(
      bench.linksThat((from, to) => bench.blocked.get(from + to) === true),
      blocked,
    );
    t.is(
      bench.linksThat(
        (from, to) =>
          bench.conditions.blocks(from, to, 'requests') || bench.conditions.blocks(from, to, 'replies'),
      ),
      blocked,
    );
  });
}

test('a link blocks replication only if it drops all of a kind that replication needs', (t) => {
  for (const [policy, requests, replies] of [
    [{ loss: 0.9, delay: 50 }, false, false],
    [{ messages: 'voteReply', loss: 1 }, false, false],
    [{ entriesLost: true }, true, false],
    [{ messages: 'heartbeat', cut: true }, true, false],
    [{ messages: 'appendEntriesReply', loss: 1 }, false, true],
  ] as const) {
    const { conditions } = new Bench().set(a, b, policy);
    t.deepEqual(
      [
        conditions.blocks(a, b, 'requests'),
        conditions.blocks(a, b, 'replies'),
        !conditions.reaches(a, b) || !conditions.reaches(b, a),
      ],
      [requests, replies, requests || replies],
    );
  }
});

test('the diagnosis names lost vote replies as the reason why there is no leader', (t) => {
  const { conditions, members } = new Bench().set('*', '*', { messages: 'voteReply', loss: 1 });
  const text = conditions.describe({ nodeIds: members, voters: members, leader: null, statuses: null });
  t.regex(text, /injected loss keeps every running voter from getting that many votes/);
  t.regex(text, /a: injected total loss of voteReply messages towards b and c/);
});

test('regression: the diagnosis does not call a quorum connected whose entries get lost', (t) => {
  const { conditions, members } = new Bench().set('*', '*', { entriesLost: true });
  const text = conditions.describe({ nodeIds: members, voters: members, leader: null, statuses: null });
  t.regex(text, /a winner whose entries get lost cannot commit/);
});
