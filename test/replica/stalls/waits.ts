/** Every wait that excludes stalls, set up so that the awaited reply never comes. Each runs in a child process. */
import dns from 'node:dns';
import { EventEmitter, once } from 'node:events';
import { IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import {
  handshakeMs,
  peerPings,
  startTimeoutMs,
  stopGraceMs,
  supervisorStopMs,
} from '../../../src/base/limits.js';
import { callerPlatform, workerPlatform, type Platform } from '../../../src/base/platform.js';
import { SupervisorThread } from '../../../src/runtime/client/supervisor-thread.js';
import { Hosts } from '../../../src/cluster/hosts/hosts.js';
import { NodeProcess } from '../../../src/cluster/hosts/node-process.js';
import { readBody } from '../../../src/runtime/network/body.js';
import { watchLiveness } from '../../../src/runtime/network/liveness.js';
import { asNodeId } from '../../../src/raft/brands.js';
import { gatherHealth } from '../../../src/replica/health/health.js';
import { awaitFounding, exchangeHello, introductionOf } from '../../../src/replica/joining/discovery.js';
import { findLaterMembers } from '../../../src/replica/joining/later-members.js';
import { outsider } from '../../../src/replica/joining/founding.js';
import { awaitPredecessor } from '../../../src/replica/joining/predecessor.js';
import { resolveReplicaOptions, type ReplicaOptions } from '../../../src/replica/options.js';
import { findRunning } from '../../../src/replica/recovery.js';
import { Replica } from '../../../src/replica/replica.js';
import { NodeThread } from '../../../src/runtime/supervision/node-thread.js';

interface Scene {
  /** The options of replica a, which lists only itself. */
  readonly alone: ReplicaOptions;
  /** The address of a server that accepts connections and never replies. */
  readonly silent: string;
  /** Replica a, if the wait has `needsReplica`. */
  readonly replica: Replica | null;
}

interface Wait {
  readonly timeoutMs: number;
  /** Matches the result or the error of the wait. */
  readonly conclusion: RegExp;
  readonly needsReplica?: true;
  run(scene: Scene): Promise<unknown>;
}

const a = asNodeId('a');
const b = asNodeId('b');
const { signal } = new AbortController();
const ignore = (): void => {};
const never = (): Promise<never> => new Promise(ignore);
/** Stands in for an argument of which the wait reads only these fields. */
const partial = <T>(fields: object): T => fields as T;
const settings = {
  id: a,
  roster: [a, b],
  mailbox: { control: 80, data: 80 },
  stateMachineTimeoutMs: 1,
  store: { kind: 'memory' },
};

export const waits: Readonly<Record<string, Wait>> = {
  'an existing group': {
    timeoutMs: 1_500,
    conclusion: /voters: \[ 'a' \]/u,
    run({ alone }) {
      const self = { id: a, group: 'test', store: 'store', members: [a], founding: null };
      return awaitFounding(self, resolveReplicaOptions(alone), signal, ignore, () => false);
    },
  },
  'later members': {
    timeoutMs: 500,
    conclusion: /^null$/u,
    run({ alone, silent }) {
      const options = resolveReplicaOptions({ ...alone, members: { ...alone.members, b: silent } });
      const status = { id: a, incarnation: 1, lastLogTerm: 1, lastLogIndex: 1, configuration: outsider };
      return findLaterMembers(partial(status), 'store', options, signal, ignore);
    },
  },
  'a predecessor': {
    timeoutMs: 1_000,
    conclusion: /still in use/u,
    run({ alone, silent }) {
      const options = resolveReplicaOptions({
        ...alone,
        members: { a: silent },
        predecessorTimeoutMs: 1_000,
      });
      return awaitPredecessor(options, 'store', { isCancelled: () => false, onSlow: ignore });
    },
  },
  'a new member': {
    timeoutMs: 10_000,
    conclusion: /b is unreachable/u,
    needsReplica: true,
    run: async ({ alone, silent, replica }) => await replica?.changeMembers({ ...alone.members, b: silent }),
  },
  'a certificate': {
    timeoutMs: 10_000,
    conclusion: /timed out after/u,
    run: ({ alone }) => Replica.start({ ...alone, tls: never }),
  },
  'a member that runs during a recovery': {
    timeoutMs: 2_000,
    conclusion: /^\[\]$/u,
    run({ silent }) {
      // A loopback connection is accepted or refused at once, so the lookup hangs instead.
      Object.assign(dns, { lookup: ignore });
      const address = silent.replace('127.0.0.1', 'localhost');
      return findRunning(partial({ survivor: { id: a }, address, generation: { leftOut: [] } }));
    },
  },
  'the status of its node': {
    timeoutMs: 1_000,
    conclusion: /does not reply/u,
    run: ({ alone }) =>
      gatherHealth(
        partial({
          options: resolveReplicaOptions(alone),
          configuration: outsider,
          nodeStatus: never,
          status: () => ({ waitsFor: null, links: [], node: { failure: null } }),
          failure: () => null,
          isLeading: () => false,
          isHalted: () => false,
          work: ignore,
        }),
      ),
  },
  'an introduction': {
    timeoutMs: handshakeMs,
    conclusion: /ABORT_ERR/u,
    run: ({ alone, silent }) => introductionOf(b, silent, resolveReplicaOptions(alone)),
  },
  'a handshake': {
    timeoutMs: handshakeMs,
    conclusion: /^null$/u,
    run: ({ alone, silent }) =>
      exchangeHello(
        { id: b, address: silent },
        partial({ id: a, group: 'test' }),
        resolveReplicaOptions(alone),
        signal,
      ),
  },
  'a response body': {
    timeoutMs: handshakeMs,
    conclusion: /timed out reading/u,
    run: () => readBody(new IncomingMessage(new Socket()), 100),
  },
  'a pong': {
    timeoutMs: peerPings.timeoutMs,
    conclusion: /terminated/u,
    run: () =>
      new Promise((resolve) => {
        const socket = { terminate: () => resolve('terminated'), once: ignore };
        watchLiveness(socket, { bytesRead: 0, bytesWritten: 0 }, { ping: ignore }, () => peerPings);
      }),
  },
  'a host': {
    timeoutMs: 6_000,
    conclusion: /Cannot connect to host.*timed out/u,
    run: ({ silent }) => new Hosts({ group: 'test', hosts: [silent], certificate: null }).prepare([a]),
  },
  'a node process to start': {
    timeoutMs: startTimeoutMs(1),
    conclusion: /killed/u,
    run: () => untilKilled(ignore),
  },
  'a node process to stop': {
    timeoutMs: 2 * stopGraceMs,
    conclusion: /killed/u,
    run: () => untilKilled((node) => void node.stop('it was asked to')),
  },
  'a node thread to start': {
    timeoutMs: startTimeoutMs(1),
    conclusion: /terminated/u,
    run: () => untilTerminated(workerPlatform, nodeThreadOn),
  },
  'a node thread to stop': {
    timeoutMs: stopGraceMs,
    conclusion: /terminated/u,
    run: () => untilTerminated(workerPlatform, (platform) => nodeThreadOn(platform).stop('it was asked to')),
  },
  'a supervisor thread to stop': {
    timeoutMs: supervisorStopMs,
    conclusion: /terminated/u,
    run: () =>
      untilTerminated(callerPlatform, (platform) =>
        new SupervisorThread({}, null, { onMessage: ignore, onExited: ignore }, platform).stop(),
      ),
  },
};

function nodeThreadOn(platform: Platform): NodeThread {
  return new NodeThread(partial(settings), null, partial({}), undefined, platform);
}

function untilTerminated(platform: Platform, use: (platform: Platform) => unknown): Promise<unknown> {
  return new Promise((resolve) => {
    const terminate = async (): Promise<void> => resolve('terminated');
    const thread = { on: ignore, once: ignore, ref: ignore, unref: ignore, terminate };
    use({ ...platform, startThread: () => thread });
  });
}

function untilKilled(use: (node: NodeProcess) => void): Promise<unknown> {
  const events = new EventEmitter();
  const child = Object.assign(events, {
    connected: false,
    send: ignore,
    kill: (name: string) => events.emit(name, 'killed'),
  });
  use(new NodeProcess(partial(settings), partial({}), child, partial({})));
  return once(events, 'SIGKILL');
}
