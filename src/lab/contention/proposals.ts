/** The client side of the `flood` contention: a stream of proposals to every node. */
import { setMaxListeners } from 'node:events';
import { ElectorateError } from '../../base/errors.js';
import type { JsonValue } from '../../base/json-value.js';
import type { NodeId } from '../../raft/brands.js';
import type { Committed } from '../../runtime/client/call-results.js';
import type { Nodes } from '../../runtime/client/nodes.js';
import type { RunningLoad } from './running-load.js';

type Remotes = Pick<Nodes, 'remote'>;

/** Chooses the command of each proposal. It takes the placeholder unless the case has commands of the user's. */
export interface CommandSource {
  commit(propose: (command: JsonValue) => Promise<Committed>, placeholder: JsonValue): Promise<unknown>;
}

/** The interval between bursts. It matches that of the message flood between the nodes. */
const beatMs = 100;
/**
 * Proposals per node and burst at a fill of 1. This is far fewer than the flood's messages, because a
 * proposal costs its sender much more and makes the leader flush.
 */
const perBeat = 64;
/** The maximum number of pending proposals per node, in bursts. Proposals beyond that are skipped. */
const pendingBeats = 4;

/**
 * Sends proposals in an open loop: every node, leader or not, gets a burst per interval without waiting for
 * earlier replies. It bypasses the public `propose`, which formats two stack traces for each refusal. That would
 * load no node, but block the thread on which the measuring clients run.
 */
export function floodWithProposals(
  nodes: Remotes,
  ids: readonly NodeId[],
  fill: number,
  commands: CommandSource,
): RunningLoad {
  const ended = new AbortController();
  const { signal } = ended;
  // Each pending proposal adds a listener, which would trigger the leak warning of Node.js.
  setMaxListeners(0, signal);
  const count = Math.max(1, Math.round(fill * perBeat));
  const pending = new Map<NodeId, Set<Promise<void>>>(ids.map((id) => [id, new Set()]));
  const timer = setInterval(() => {
    for (const [id, waiting] of pending) {
      const room = count * pendingBeats - waiting.size;
      for (let i = 0; i < Math.min(count, room); i += 1) {
        const proposal = proposeTo(nodes, id, commands, signal).finally(() => waiting.delete(proposal));
        waiting.add(proposal);
      }
    }
  }, beatMs);
  return {
    async end() {
      clearInterval(timer);
      ended.abort();
      await Promise.all([...pending.values()].flatMap((waiting) => [...waiting]));
    },
  };
}

/** Ignores the outcome, because a refused or lost proposal is still load. */
async function proposeTo(
  nodes: Remotes,
  id: NodeId,
  commands: CommandSource,
  signal: AbortSignal,
): Promise<void> {
  try {
    await commands.commit(
      (command) => nodes.remote(id).propose({ type: 'command', json: JSON.stringify(command) }, { signal }),
      'flood',
    );
  } catch (error) {
    if (!signal.aborted && !(error instanceof ElectorateError)) throw error;
  }
}
