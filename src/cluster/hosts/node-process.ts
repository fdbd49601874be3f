/**
 * The supervisor's handle to one incarnation of a node that runs in its own process. It mirrors `NodeThread`,
 * with sockets instead of ports.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { SendWindow, windowedPipe } from '../../actor/send-window.js';
import { ElectorateError, messageOf } from '../../base/errors.js';
import { isRecord } from '../../base/guards.js';
import { ownProcessEnvironment } from '../../base/launch.js';
import { openTimeoutMs, stopGraceMs } from '../../base/limits.js';
import { connectToRelay } from '../../machine/output.js';
import type { PortName } from '../../network/frames.js';
import { asTerm, type NodeId, type Term } from '../../raft/brands.js';
import { unreachable } from '../../raft/invariant.js';
import type { FromHosted, ListenSettings, ToHosted, RemoteMethod } from './hosted-node.js';
import type { Channels, NodeIncarnation, NodeSettings, NodeThreadListener } from '../node-thread.js';

/** The signals that kill, freeze and resume a node process. */
export const signals = ['SIGKILL', 'SIGSTOP', 'SIGCONT'] as const;
export type Signal = (typeof signals)[number];

/** The process that runs the node, on this machine or on a host. */
interface HostingProcess {
  readonly connected: boolean;
  send(message: ToHosted, done: () => void): unknown;
  kill(signal: Signal): unknown;
  on(event: 'error', listener: () => void): unknown;
  on(event: 'message', listener: (message: FromHosted) => void): unknown;
  once(event: 'disconnect', listener: () => void): unknown;
  once(event: 'exit', listener: (code: number | null, signal: NodeJS.Signals | null) => void): unknown;
}

/** Runs a cluster's nodes as processes, either locally or on hosts. */
export interface Hosting {
  readonly channels: Channels<NodeProcess>;
  /**
   * Prepares for the first start of these nodes.
   *
   * @throws {ElectorateError} `startFailed` or `invalidOption`
   */
  prepare(ids: readonly NodeId[]): Promise<void>;
  createIncarnation(settings: NodeSettings, listener: NodeThreadListener): NodeProcess;
  /** The maximum error when comparing timestamps of two nodes, in ms. It is 0 if they share one clock. */
  readonly clockErrorMs: number;
  close(): Promise<void>;
}

const loopback: ListenSettings = { host: '127.0.0.1', name: '127.0.0.1', credentials: null };

/** Runs nodes as local processes, for `placement: 'processes'`. */
export function localHosting(): Hosting {
  const output = connectToRelay();
  const forkPrinting = (): ChildProcess =>
    forkNode().on('message', (message) => {
      if (isRecord(message) && message['type'] === 'printed') output?.postMessage(message);
    });
  return {
    channels: new SocketChannels(),
    prepare: async () => {},
    createIncarnation: (settings, listener) => new NodeProcess(settings, listener, forkPrinting(), loopback),
    clockErrorMs: 0,
    close: async () => output?.close(),
  };
}

/** Spawns a node process, which then waits for a `start` message. */
export function forkNode(): ChildProcess {
  const child = fork(new URL('../../../workers/node-process.js', import.meta.url), {
    execArgv: [],
    env: ownProcessEnvironment(),
    serialization: 'advanced',
    // Some loggers write to the file descriptors and not to `process.stdout`.
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  if (child.pid !== undefined) return process.platform === 'win32' ? withoutStopSignals(child) : child;
  // The spawn failed. Such a child never emits `exit`, and killing it would signal this process's whole
  // group.
  child.kill = () => false;
  child.once('error', (error) => {
    const reason = `its process could not be started: ${messageOf(error)}`;
    child.emit('message', { type: 'exited', reason, refused: null } satisfies FromHosted);
    child.emit('exit', null, null);
  });
  return child;
}

/** Windows cannot suspend a process, so the process blocks its node's thread instead. */
function withoutStopSignals(child: ChildProcess): ChildProcess {
  const kill = child.kill.bind(child);
  child.kill = (signal) => {
    if (signal !== 'SIGSTOP' && signal !== 'SIGCONT') return kill(signal);
    const verb = signal === 'SIGSTOP' ? 'hang' : 'resume';
    return child.send({ type: 'call', verb, values: [] } satisfies ToHosted, () => {});
  };
  return child;
}

const hostedTypes: Readonly<Record<FromHosted['type'], true>> = {
  opened: true,
  port: true,
  outgoing: true,
  storeFailed: true,
  shown: true,
  exited: true,
};

/** Tells a node process's own messages from those that Node.js or an injected agent sends on its channel. */
export function isFromHosted(message: unknown): message is FromHosted {
  return isRecord(message) && Object.hasOwn(hostedTypes, String(message['type']));
}

export class NodeProcess implements NodeIncarnation {
  readonly id: NodeId;
  readonly incarnation: number;
  readonly controlPort: MessagePort;
  readonly requestPort: MessagePort;
  readonly eventPort: MessagePort;
  readonly opened: NodeIncarnation['opened'];
  readonly exited: Promise<void>;
  readonly deliver: NodeIncarnation['deliver'];
  /** The counters as the process last reported them. */
  counters: { readonly highestSentTerm: Term; readonly sentDirect: number } = {
    highestSentTerm: asTerm(0),
    sentDirect: 0,
  };
  /** The address on which the process listens. It is empty until the store is open. */
  address = '';

  readonly #child: HostingProcess;
  readonly #ports: Readonly<Record<PortName, MessagePort>>;
  #reason: string | null = null;
  #refused: ElectorateError | null = null;
  #stopping = false;
  #stopTimer: NodeJS.Timeout | undefined;

  constructor(
    settings: NodeSettings,
    listener: NodeThreadListener,
    child: HostingProcess,
    reach: ListenSettings,
  ) {
    this.id = settings.id;
    this.incarnation = settings.incarnation;
    const [control, requests, events] = [new MessageChannel(), new MessageChannel(), new MessageChannel()];
    this.controlPort = control.port1;
    this.requestPort = requests.port1;
    this.eventPort = events.port1;
    this.#ports = { control: control.port2, requests: requests.port2, events: events.port2 };
    this.#child = child;
    this.deliver = windowedPipe(new SendWindow(settings, 'from'), (messages, done) =>
      this.#post({ type: 'call', verb: 'deliver', values: [messages] }, done),
    );
    // Ignore send errors, because the process may be killed at any time.
    this.#child.on('error', () => {});
    this.#post({ type: 'start', settings, reach });
    for (const port of ['control', 'requests'] as const)
      this.#ports[port].on('message', (data: unknown) => this.#post({ type: 'port', port, data }));
    this.exited = new Promise((resolve) => this.#child.once('exit', () => resolve()));
    this.opened = this.#listen(listener);
    // Prevent an unhandled rejection if the start fails before the supervisor awaits it.
    this.opened.catch(() => undefined);
  }

  begin: NodeIncarnation['begin'] = () => this.#call('begin');
  tellRoster: NodeIncarnation['tellRoster'] = (roster) => this.#call('tellRoster', roster);
  peerExited: NodeIncarnation['peerExited'] = (node, incarnation, term) =>
    this.#call('peerExited', node, incarnation, term);
  stallDisk: NodeIncarnation['stallDisk'] = (untilMs) => this.#call('stallDisk', untilMs);
  slowDisk: NodeIncarnation['slowDisk'] = (delay) => this.#call('slowDisk', delay);
  burden: NodeIncarnation['burden'] = (burden) => this.#call('burden', burden);

  /** Freezes the whole process, or on Windows the node's thread. */
  hang(): void {
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  terminate(reason: string): Promise<void> {
    this.#reason ??= reason;
    this.#child.kill('SIGKILL');
    return this.exited;
  }

  stop(reason: string): Promise<void> {
    this.#reason ??= reason;
    this.resume();
    this.#stopping = true;
    this.#call('stop', reason);
    this.#stopTimer ??= setTimeout(
      () => void this.terminate('it did not stop in time and was terminated'),
      2 * stopGraceMs,
    );
    return this.exited;
  }

  /**
   * Tells the process to open a socket channel to that incarnation of a peer. With null, messages go through
   * the supervisor instead.
   */
  setChannel(peer: NodeId, to: NodeProcess | null): void {
    const end = to === null ? null : { incarnation: to.incarnation, address: to.address };
    this.#post({ type: 'line', peer, to: end });
  }

  #listen(listener: NodeThreadListener): NodeIncarnation['opened'] {
    return new Promise((resolve, reject) => {
      const openTimer = setTimeout(() => {
        this.#refused = this.#startError(
          `its store was not open, or its state machine not loaded and restored, after ${openTimeoutMs} ms`,
        );
        void this.terminate(this.#refused.message);
      }, openTimeoutMs);
      this.#child.on('message', (message: FromHosted) => {
        if (!isFromHosted(message)) return;
        switch (message.type) {
          case 'opened': {
            clearTimeout(openTimer);
            const { address, threadId, term } = message;
            this.address = address;
            return resolve({ threadId, term });
          }
          case 'port':
            return this.#ports[message.port].postMessage(message.data);
          case 'outgoing':
            return listener.onOutgoing(message.messages, message.sentMs);
          case 'storeFailed':
            return listener.onStoreFailed(message.code, message.error);
          case 'shown':
            this.counters = { highestSentTerm: message.term, sentDirect: message.sentDirect };
            return;
          case 'exited': {
            const { reason, refused } = message;
            const details = { node: this.id };
            this.#reason ??= reason;
            if (refused !== null)
              this.#refused = new ElectorateError(refused.code, refused.message, { details });
            return;
          }
          default:
            return unreachable(message);
        }
      });
      // The IPC channel closes slightly before the `exit` event, so it is the earliest sign that the process
      // has died.
      this.#child.once('disconnect', () => {
        if (!this.#stopping) listener.onClosed();
      });
      this.#child.once('exit', (code, signal) => {
        clearTimeout(openTimer);
        clearTimeout(this.#stopTimer);
        for (const port of Object.values(this.#ports)) port.close();
        const reason = this.#reason ?? `its process exited unexpectedly with ${signal ?? code}`;
        reject(this.#refused ?? this.#startError(reason));
        listener.onExited(reason, this.#refused);
      });
    });
  }

  #startError(why: string): ElectorateError {
    const what = `Node ${this.id} did not start: ${why}`;
    return new ElectorateError('startFailed', what, { details: { node: this.id } });
  }

  #call(verb: RemoteMethod, ...values: readonly unknown[]): void {
    this.#post({ type: 'call', verb, values });
  }

  #post(message: ToHosted, done: () => void = () => {}): void {
    if (this.#child.connected) this.#child.send(message, done);
  }
}

/** Direct channels between node processes. Messages in flight may still arrive after a channel is closed. */
export class SocketChannels implements Channels<NodeProcess> {
  readonly #ends = new Map<NodeId, NodeProcess>();

  open(a: NodeProcess, b: NodeProcess): void {
    this.#ends.set(a.id, a).set(b.id, b);
    a.setChannel(b.id, b);
    b.setChannel(a.id, a);
  }

  close(from: NodeId, to: NodeId): number {
    this.#ends.get(from)?.setChannel(to, null);
    return 0;
  }
}
