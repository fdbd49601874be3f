/** Creates the parts that run on a replica's supervisor thread, connects them, and starts and stops them in order. */
import { nodeEventLoop, sharedNowMs } from '../base/time/clock.js';
import { Starvation } from '../base/time/starvation.js';
import { threadTicker } from '../base/time/ticker.js';
import type { NodeEvents } from '../runtime/actor/node-events.js';
import type { Delivery, NodeSettings } from '../runtime/actor/node-ports.js';
import { hasStore, recordClaim, recordReplica, storePathOf } from '../runtime/data-dir/data-dir.js';
import type { ReplicaRecord } from '../runtime/data-dir/identity.js';
import { measuresWarmNodes } from '../runtime/supervision/warm-up/measured.js';
import { NodeSupervisor } from '../runtime/supervision/node-supervisor.js';
import { deriveSeed } from '../runtime/supervision/seeds.js';
import { ElectorateError } from '../base/errors.js';
import type { FlatMessage } from '../base/flat-entries.js';
import type { ExitSocketSupport } from '../runtime/network/exit-socket/handshake.js';
import type { Hello } from '../runtime/network/hello.js';
import { Keyring } from '../runtime/network/tls/keyring.js';
import { Network, type RemoteIncarnation } from '../runtime/network/network.js';
import { PeerHistory } from '../runtime/network/peer-history.js';
import { fetchPeerInfo } from '../runtime/network/peer-info.js';
import { nodeOptions } from '../base/options/node-options.js';
import type { Term } from '../raft/brands.js';
import type { Configuration } from '../raft/configuration.js';
import type { ConfigurationInForce } from '../raft/log.js';
import { isLeaseEvent, LeaseManager } from '../runtime/lease/lease-manager.js';
import { PreviousReleaseGate } from '../runtime/lease/previous-release/gate.js';
import { machineClocks } from '../runtime/lease/suspension.js';
import { beforeAllEntries, Bootstrap } from './joining/bootstrap.js';
import type { EventPort } from './event-port.js';
import { ExitNotices, exitSocketSupport } from './exit-notices.js';
import { Generations } from './joining/generations.js';
import type { Monitor } from './health/monitor.js';
import { MetadataWriter } from './metadata-writer.js';
import { OldCopyGuard } from './joining/old-copy.js';
import { OtherGroupDetector } from './health/other-group.js';
import { PeerFailures } from './health/peer-failures.js';
import { LocalNode } from './local-node.js';
import { ReplicaRouter } from './router.js';
import { Ports } from './ports.js';
import type { ReplicaInit } from './supervisor-messages.js';
import { ReplicaCondition } from './health/condition.js';
import { SharedLease } from '../runtime/lease/shared-lease.js';
import { waits } from '../base/text/waits.js';
import { longestTimeout } from '../raft/options.js';

/** How long a peer may take for its health report, in ms. It waits up to a second for its own node. */
const healthTimeoutMs = 3_000;

export class ReplicaParts {
  readonly init: ReplicaInit;
  readonly events: EventPort;
  readonly starvation: Starvation = new Starvation(threadTicker);
  readonly network: Network;
  readonly exits: ExitNotices;
  readonly node: NodeSupervisor<LocalNode>;
  readonly generations: Generations;
  readonly leaseManager: LeaseManager;
  readonly ports: Ports;
  readonly otherGroup: OtherGroupDetector;
  readonly bootstrap: Bootstrap;
  readonly keyring: Keyring | null;
  readonly condition: ReplicaCondition = new ReplicaCondition(this);
  readonly #router: ReplicaRouter;
  readonly #previousRelease: PreviousReleaseGate;
  readonly #peerFailures: PeerFailures;
  readonly #metadata: MetadataWriter;
  readonly #oldCopy: OldCopyGuard;
  /** The node's newest incarnation. */
  #newestIncarnation: LocalNode | null = null;
  readonly #stopping = new AbortController();
  /** The node's newest incarnation that has joined the network. */
  #activeIncarnation: LocalNode | null = null;
  #monitor: Monitor | null = null;
  /** Resolves when the peers have been notified that the node has exited. */
  #goodbye: Promise<void> = Promise.resolve();

  constructor(init: ReplicaInit, events: EventPort, record: ReplicaRecord) {
    this.events = events;
    const { credentials, members, id } = init.options;
    this.keyring = credentials && new Keyring(credentials, (member) => this.#listedAt(member), members[id]);
    const options = { ...init.options, credentials: this.keyring };
    this.init = { ...init, options };
    this.#metadata = new MetadataWriter(options.dataDir, init.store);
    const history = new PeerHistory(record.sightings ?? [], (all, news) =>
      news === 'term' ? this.#metadata.addLater({ sightings: all }) : this.#metadata.add({ sightings: all }),
    );
    this.#router = new ReplicaRouter(id, (from, reason, detail) =>
      events.emit({ type: 'messageRejected', reason, detail }, { node: from }),
    );
    this.#previousRelease = new PreviousReleaseGate({
      id,
      allowRollback: options.allowRollback,
      helloOf: (peer) => this.network.helloOf(peer),
      disconnect: (isChosen, why) => this.network.disconnectPeers(isChosen, why),
      markFolder: (hasClaim) => recordClaim(options.dataDir, init.store, hasClaim),
    });
    this.leaseManager = this.#createLeaseManager();
    this.ports = new Ports({
      isMonitored: options.monitorAt !== null,
      isStarved: () => this.starvation.isStarved,
      timeoutMs: options.node.electionTimeoutMs,
      laneSize: options.node.mailbox.data,
      ask: (other, frame) => this.network.sendRequest(other, frame),
      post: (message, ports) => this.events.post(message, ports),
      observe: (batch) => this.#observe(batch),
    });
    this.generations = this.#createGenerations();
    this.otherGroup = new OtherGroupDetector(
      options,
      this.#stopping.signal,
      () => this.network.members.configuration,
    );
    const exitSocket = exitSocketSupport(options);
    this.network = this.#createNetwork(record.founding, history, exitSocket);
    this.exits = new ExitNotices(exitSocket, {
      options,
      events,
      network: this.network,
      keyring: this.keyring,
      isOldCopy: () => this.#oldCopy.isRefused,
      onExit: (peer) => this.node.peerExited(peer.id, peer.incarnation, history.termOf(peer), peer.store),
    });
    this.#peerFailures = this.#createPeerFailures();
    this.node = this.#createNode(record.lives);
    const parts = { options, store: init.store, node: this.node, events, signal: this.#stopping.signal };
    this.#oldCopy = new OldCopyGuard(record.oldCopy ?? null, { ...parts, metadata: this.#metadata });
    this.bootstrap = new Bootstrap(record.founding, {
      ...parts,
      network: this.network,
      ports: this.ports,
      oldCopy: this.#oldCopy,
      learnMembers: (known) => this.#learnMembers(known),
    });
  }

  async start(): Promise<void> {
    await this.#openMonitor();
    await this.network.listen(this.init.options.listen);
    await this.bootstrap.start();
  }

  async #openMonitor(): Promise<void> {
    const { monitorAt } = this.init.options;
    if (monitorAt === null) return;
    // Imported lazily, so that replicas without `monitorAt` do not load it.
    const { Monitor } = await import('./health/monitor.js');
    this.#monitor = new Monitor(this.condition);
    await this.#monitor.open(monitorAt);
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new ElectorateError('clusterStopped', 'The replica was stopped'));
    // Flush the metadata while the store's lock still keeps other processes out of the folder.
    this.#metadata.close();
    this.#peerFailures.close();
    if (this.node.status.lifecycle === 'up') await this.node.shutDown();
    await this.node.stop();
    await this.#goodbye;
    this.#router.close();
    this.ports.close();
    this.exits.watcher?.close();
    await this.network.close();
    await this.#monitor?.close();
    this.leaseManager.close();
    this.starvation.close();
  }

  /** Cuts the node off from its peers, and then says goodbye to them. */
  disconnect(): void {
    this.#router.close();
    this.exits.watcher?.close();
    const node = this.#activeIncarnation;
    if (node !== null) this.exits.sayGoodbye(node.incarnation, node.counters.highestSentTerm);
  }

  #createLeaseManager(): LeaseManager {
    const { options, store, lease } = this.init;
    const { id, node } = options;
    return new LeaseManager({
      id,
      storeName: store,
      timeoutMs: node.electionTimeoutMs,
      clocks: machineClocks,
      hostPatienceMs: options.hostPatienceMs,
      loop: nodeEventLoop,
      lease: new SharedLease(lease),
      leaseMs: () => (this.#previousRelease.mayClaim ? options.leaseMs : null),
      isHalted: () => (this.condition.haltReason() ?? this.condition.stuckCall()) !== null,
      notify: (service) => this.#newestIncarnation?.setService(service),
      begin: (term, offsets) => this.events.post({ type: 'leaseBegan', term, offsets }),
      end: (term, reason) => this.events.post({ type: 'leaseEnded', term, reason }),
      windUp: (term) => this.events.post({ type: 'transferPlanned', term }),
      send: (messages, sentMs) => this.#router.send(messages, sentMs),
    });
  }

  #createGenerations(): Generations {
    return new Generations(this.init.options, this.#stopping.signal, {
      hello: () => (this.#oldCopy.isRefused ? null : this.network.hello),
      configuration: () => this.network.members.configuration,
      nodeStatus: () => this.ports.nodeStatus(),
      onLeftOut: (leftOutBy, reason) => {
        this.#metadata.add({ leftOutBy });
        this.bootstrap.inBackground(this.#oldCopy.refuse(waits.emptyFolder(reason)));
      },
    });
  }

  #createNetwork(
    founding: Configuration | null,
    history: PeerHistory,
    exitSocket: ExitSocketSupport | undefined,
  ): Network {
    const { options, store } = this.init;
    const { id, group, members, credentials } = options;
    const address = members[id] ?? '';
    const timeoutMs = longestTimeout(options.node);
    const isStarved = (): boolean => this.starvation.isStarved;
    return new Network(
      {
        group,
        id,
        address,
        store,
        timeoutMs,
        credentials,
        addresses: members,
        history,
        exitSocket,
        isStarved,
      },
      beforeAllEntries(founding),
      {
        onMet: (remote) => this.#meet(remote),
        onMessages: (sender, messages) => this.#receive(sender, messages),
        onGoodbye: ({ id: from, incarnation, store: fromStore }, term) => {
          const wasCurrent = this.#router.disconnect(from, incarnation);
          this.node.peerExited(from, incarnation, term, fromStore);
          // The connection outlives a node that has failed, and calls to that node would get no reply.
          if (wasCurrent) this.ports.unbridge(from);
        },
        onCall: (inbound, frame) => this.ports.call(inbound, frame),
        onReply: (from, frame) => this.ports.reply(from, frame),
        onConnected: (hello) => {
          const { id: from, incarnation } = hello;
          this.#peerFailures.connected(from);
          this.events.emit({ type: 'connected' }, { node: from, incarnation });
          this.ports.bridge(from, incarnation);
          this.exits.watcher?.watch(hello);
        },
        onExitSocketRequest: (from, request) => this.exits.openSocket(from, request),
        onExitSocket: (socket, greeting) =>
          this.exits.watcher === null ? socket.destroy() : this.exits.watcher.acceptTcp(socket, greeting),
        onLost: (from, reason) => {
          this.ports.unbridge(from);
          this.events.emit({ type: 'disconnected', reason }, { node: from });
        },
        validateGeneration: (hello, refusal) =>
          this.otherGroup.refusing(hello, this.generations.validate(hello, refusal)),
        validateVersion: (hello) => this.#previousRelease.refuse(hello),
        onOldCopy: (by, detail) =>
          this.bootstrap.inBackground(this.#oldCopy.refuse(waits.newestFolder(by, detail))),
        onRefused: (refusal, by, times) => {
          const link = this.network.links.find((each) => each.id === by);
          const detail = link === undefined ? refusal.detail : this.otherGroup.refusedBy(link, refusal);
          this.events.emit({
            type: 'refused',
            reason: refusal.reason,
            detail: times === 1 ? detail : `${detail} (${times} times)`,
            by,
          });
        },
        introduce: () => this.bootstrap.introduce(),
        health: () => this.condition.health(),
      },
    );
  }

  #createPeerFailures(): PeerFailures {
    const { group, credentials, node } = this.init.options;
    return new PeerFailures({
      heartbeatMs: node.heartbeatMs,
      peers: () => this.network.links,
      healthOf: (peer, at) =>
        fetchPeerInfo({ id: peer, group, address: at }, credentials, {
          path: '/status',
          timeoutMs: healthTimeoutMs,
        }),
      isStarved: () => this.starvation.isStarved,
      isFailing: () => this.node.status.failure !== null,
      onChange: (peer, failure) => this.events.post({ type: 'peerFailure', node: peer, failure }),
    });
  }

  #createNode(previousIncarnations: number): NodeSupervisor<LocalNode> {
    const { id, node, dataDir } = this.init.options;
    return new NodeSupervisor<LocalNode>(id, {
      previousIncarnations,
      router: {
        connect: (local, term) => {
          this.#activeIncarnation = local;
          this.leaseManager.started(term);
          this.#router.connectNode(local);
          this.network.join(local.incarnation, term);
        },
        disconnect: (self, incarnation) => {
          this.leaseManager.ended();
          return this.#router.disconnect(self, incarnation);
        },
        route: (_from, _incarnation, messages, sentMs) => {
          const members = this.#activeIncarnation?.members ?? null;
          if (members !== null) this.#previousRelease.beforeSend(members);
          const leaving = this.leaseManager.filterOutgoing(messages as readonly FlatMessage[], sentMs);
          this.#router.send(leaving, sentMs);
        },
      },
      restart: node.restart,
      exitNotice: node.rules.exitNotice,
      createIncarnation: (settings, listener) =>
        (this.#newestIncarnation = new LocalNode(settings, listener, this.starvation)),
      settingsOf: (incarnation) => this.#settingsOf(incarnation),
      learnMembers: (known) => {
        this.#previousRelease.afterWrite(known);
        this.leaseManager.setConfiguration(known.configuration);
        this.#learnMembers(known);
      },
      isStoreLost: () => !hasStore(storePathOf(dataDir, id)),
      emit: (observation, about) => this.events.emit(observation, { node: id, ...about }),
      publishPorts: (local) => this.ports.handOut(local),
      notifyExit: (incarnation, term) => {
        this.#goodbye = this.#sayGoodbye(incarnation, term);
      },
    });
  }

  #settingsOf(incarnation: number): NodeSettings {
    const { id, group, node, dataDir } = this.init.options;
    // Persist the incarnation before its first message, so that its number is never reused.
    recordReplica(dataDir, this.init.store, { lives: incarnation });
    return {
      id,
      group,
      incarnation,
      roster: this.#router.ids,
      ...this.bootstrap.nodeSettings,
      ...nodeOptions(node),
      isReplica: true,
      isMeasured: measuresWarmNodes(),
      storeName: this.init.store,
      seed: deriveSeed(node.seed, 0, incarnation),
    };
  }

  #learnMembers(members: ConfigurationInForce): void {
    const { voters, oldVoters, learners } = members.configuration;
    for (const id of [...voters, ...(oldVoters ?? []), ...learners]) this.#router.add(id);
    this.condition.membersLearnedMs = sharedNowMs();
    this.network.setMembers(members);
  }

  /** The addresses that an operator has given a member, in the options and in the log. */
  #listedAt(member: string): (string | undefined)[] {
    return [this.init.options.members[member], this.network.members.configuration.places?.[member]?.address];
  }

  #meet(remote: RemoteIncarnation): void {
    this.#router.connectPeer(remote);
    this.node.tellRoster(this.#router.ids);
  }

  #receive({ id: from, incarnation, store }: Hello, deliveries: readonly Delivery[]): void {
    for (const { message } of deliveries) {
      // Take the sender's store from the connection's handshake, never from the message.
      (message as { fromStore?: string }).fromStore = store;
      if (message.type === 'appendEntries') this.#monitor?.heardLeader();
      if (message.type === 'appendEntries' || message.type === 'appendEntriesReply')
        this.#peerFailures.heardReplication();
    }
    this.leaseManager.observeIncoming(from, deliveries);
    this.#router.receive(from, incarnation, deliveries);
  }

  /**
   * Notifies the peers of the node's exit once the service has stopped acting as leader, so that they can
   * elect at once.
   */
  async #sayGoodbye(incarnation: number, term: Term): Promise<void> {
    await new Promise<void>((resolve) => this.leaseManager.ended(resolve));
    this.exits.sayGoodbye(incarnation, term);
  }

  #observe(batch: NodeEvents): void {
    this.#monitor?.observe(batch);
    for (const event of batch) {
      this.condition.observe(event);
      if (isLeaseEvent(event)) this.leaseManager.observe(event);
    }
  }
}
