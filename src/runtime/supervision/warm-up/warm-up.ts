/**
 * Warms up the JIT compiler on a node's thread. Elections are rare, and cold code is several times slower, so V8
 * would otherwise compile it during a real election. Three temporary nodes run on this thread and repeatedly replace
 * their leader. They use the real code, with a clock that skips all waiting.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { runActor } from '../../actor/port-host.js';
import type { EventLoop } from '../../../base/time/event-loop.js';
import type { NodeEvents } from '../../actor/node-events.js';
import type { NodeControl, Requests } from '../../actor/node-requests.js';
import { SharedCounters } from '../../actor/shared-counters.js';
import type {
  FromNode,
  ChannelEnd,
  NodeInit,
  StoreInit,
  ToNode,
  NodeSettings,
} from '../../actor/node-ports.js';
import { openVoteLog } from '../../actor/vote-log.js';
import { callsTo } from '../../actor/remote-calls.js';
import { pushPayload } from '../../../base/flat-entries.js';
import { asNodeId, type NodeId, type Term } from '../../../raft/brands.js';
import { createJournal } from '../../storage/memory-store.js';
import { FastForwardLoop, type Pause } from './fast-forward-loop.js';
import { PortChannels } from '../routing/port-channels.js';

const voters = ['n1', 'n2', 'n3'].map(asNodeId);
/** The size of each temporary node's journal. It is many times what the warm-up writes. */
const journalBytes = 1024 * 1024;

/** Short timeouts, so that few heartbeats and ticks happen between two elections. */
const times = { electionTimeoutMs: 10, electionJitterMs: 10, heartbeatMs: 5, voteTimeoutMs: null };

/**
 * Runs the warm-up elections. Resolves with false if they were cut short.
 *
 * @param node The real node. The warm-up uses its rules, so that it runs the same code paths.
 * @param realNowMs The clock that limits the duration, by default the shared clock.
 */
export async function warmUp(
  node: Pick<NodeInit, 'options' | 'mailbox' | 'snapshotAfter'>,
  elections: number,
  pause?: Pause,
  realNowMs?: () => number,
): Promise<boolean> {
  // With these times, a shorter patience would depose every leader between two heartbeats.
  const quorumPatience = Math.max(1, node.options.quorumPatience);
  const settings = {
    mailbox: node.mailbox,
    snapshotAfter: node.snapshotAfter,
    options: { ...node.options, ...times, quorumPatience, adaptiveTimeout: null, priorities: {} },
    group: 'rehearsal',
    roster: voters,
    configuration: { voters, oldVoters: null, learners: [] },
    stateMachine: null,
    stateMachineTimeoutMs: Number.POSITIVE_INFINITY,
    voteLog: null,
  };
  const loop = new FastForwardLoop(pause, realNowMs);
  const wiring = new PortChannels();
  const nodes = new Map<NodeId, WarmUpNode>();
  const start = async (id: NodeId, incarnation: number, store: StoreInit): Promise<void> => {
    const member = new WarmUpNode({ ...settings, id, incarnation, store, seed: nodes.size }, loop);
    await loop.until(() => member.isOpen);
    for (const other of nodes.values()) wiring.open(member, other);
    nodes.set(id, member);
    member.send({ type: 'begin' });
  };
  for (const id of voters) await start(id, 1, { kind: 'memory', journal: createJournal(journalBytes) });
  let term = 0;
  for (let election = 1; !loop.isCutShort; election += 1) {
    const elected = (): WarmUpNode | undefined => nodes.values().find(({ ledTerm }) => ledTerm > term);
    await loop.until(() => elected() !== undefined);
    const leader = elected();
    if (leader === undefined) continue;
    term = leader.ledTerm;
    leader.propose();
    await loop.until(() => leader.hasReply);
    if (election === elections) break;
    // Cycle through three cases: an exit that is detected as it would be for the real node, an exit that is detected
    // the other way, and a leadership transfer.
    const isNoticed = (election % 3 === 1) === node.options.rules.exitNotice;
    if (election % 3 === 0) {
      leader.transfer();
      continue;
    }
    const { id, incarnation, store } = leader;
    nodes.delete(id);
    await leader.stop();
    for (const other of nodes.values()) {
      wiring.close(id, other.id, false);
      wiring.close(other.id, id, false);
      if (isNoticed) other.send({ type: 'peerExited', node: id, incarnation, term: leader.ledTerm });
    }
    if (election + 1 < elections) await start(id, incarnation + 1, store);
  }
  await Promise.all([...nodes.values()].map((member) => member.stop()));
  return !loop.isCutShort;
}

/** One incarnation of a temporary node. */
class WarmUpNode {
  readonly id: NodeId;
  readonly incarnation: number;
  readonly store: StoreInit;
  isOpen = false;
  /** The last term in which this node was elected, or 0. */
  ledTerm = 0 as Term;
  /** Whether this node has replied to the latest proposal. */
  hasReply = false;
  readonly #port: MessagePort;
  readonly #requestPort: MessagePort;
  readonly #calls: ReturnType<typeof callsTo<NodeControl>>;
  readonly #ended: Promise<void>;

  constructor(settings: NodeSettings, loop: EventLoop) {
    this.id = settings.id;
    this.incarnation = settings.incarnation;
    this.store = settings.store;
    const raft = new MessageChannel();
    const control = new MessageChannel();
    const requests = new MessageChannel();
    const events = new MessageChannel();
    this.#port = raft.port1;
    this.#requestPort = requests.port1;
    this.#calls = callsTo<NodeControl>(control.port1);
    requests.port1.on('message', () => {
      this.hasReply = true;
    });
    raft.port1.on('message', ({ type }: FromNode) => {
      this.isOpen ||= type === 'opened';
    });
    events.port1.on('message', (batch: NodeEvents) => {
      for (const event of batch) if (event.type === 'elected') this.ledTerm = event.term;
    });
    const init: NodeInit = {
      ...settings,
      hangGate: new SharedArrayBuffer(4),
      counters: SharedCounters.allocate(),
      raftPort: raft.port2,
      controlPort: control.port2,
      requestPort: requests.port2,
      eventPort: events.port2,
      machinePort: undefined,
    };
    // Disable the send trace, because nothing is written to disk. Ignore errors: a bug will also show in the
    // real node.
    const parts = { loop, openVoteLog: (node: NodeInit) => openVoteLog(node, '') };
    this.#ended = runActor(init, parts).catch(() => {});
  }

  send(input: ToNode): void {
    this.#port.postMessage(input);
  }

  join(end: ChannelEnd): void {
    this.#port.postMessage({ type: 'join', ...end } satisfies ToNode, [end.port]);
  }

  propose(): void {
    this.hasReply = false;
    const rows: unknown[] = [1];
    pushPayload(rows, { type: 'command', json: '{}' });
    this.#requestPort.postMessage({ type: 'propose', rows } satisfies Requests);
  }

  transfer(): void {
    void this.#calls(async (node) => await node.transfer(null));
  }

  async stop(): Promise<void> {
    this.#port.close();
    await this.#ended;
  }
}
