/** Turns the faults of nodes into process warnings, which a program without a listener also sees. */
import { warn } from '../../base/warn.js';
import type { NodeId } from '../../raft/brands.js';
import { briefText } from '../../base/text/plain-text.js';
import type { NodeEvent } from '../actor/node-events.js';
import type { SupervisorEvent } from '../supervision/events.js';

/** A node that keeps failing for one reason causes one warning in this time, in ms. */
const repeatAfterMs = 60_000;

export class Warnings {
  readonly #origin: string;
  readonly #isAudited: boolean;
  /** The nodes whose last snapshot failed. They keep trying, but only the first failure is a warning. */
  readonly #failing = new Set<NodeId>();
  /** The nodes that have run. An earlier failure rejects the call that starts the node. */
  readonly #started = new Set<NodeId | null>();
  /** The incarnation of each node that a script has crashed last. */
  readonly #crashed = new Map<NodeId | null, number>();
  /** When each recent failure was last reported, by node or type of event, and by reason. */
  readonly #reportedMs = new Map<string, number>();

  /** @param origin The end of each warning, such as the seed of a simulation. */
  constructor(origin = '', { isAudited = false }: { readonly isAudited?: boolean } = {}) {
    this.#isAudited = isAudited;
    this.#origin = origin;
  }

  observe(event: NodeEvent | SupervisorEvent): void {
    switch (event.type) {
      case 'machineStuck':
        return this.#warn(`Node ${event.node} waits for ${event.waitsFor}`);
      case 'machineHalted':
        if (this.#isRepeated(event.type, event.atMs, event.waitsFor)) return;
        return this.#warn(
          `The state machine of node ${event.node} has halted, and waits for ${briefText(event.waitsFor)}`,
        );
      case 'outcomesDiffer':
        // Both nodes of each pair report a difference, and do so again after every restart and election.
        if (this.#isRepeated(event.type, event.atMs)) return;
        return this.#warn(
          `The state machines of ${event.node} and ${event.peer} have diverged: ` +
            (event.firstIndex === event.lastIndex
              ? `the command at index ${event.firstIndex}`
              : `a command between index ${event.firstIndex} and ${event.lastIndex}`) +
            ' had different results. Make `apply` deterministic, keep all state in the instance, ' +
            'and check that `snapshot` and `restore` lose nothing. ' +
            (this.#isAudited
              ? 'See "Limits of the audit"'
              : 'The option `audit` of a simulated cluster names the cause. See "Diverging results"') +
            ' in docs/state-machines.md',
        );
      case 'invariantViolated':
        if (this.#isRepeated(event.type, event.atMs, event.rule)) return;
        return this.#warn(
          `Node ${event.node} has found a violated invariant, ${event.rule}: ${event.detail}. ` +
            'Look for two processes with copies of one folder. Otherwise report this message as a bug',
        );
      case 'snapshotTaken':
      case 'snapshotInstalled':
        return void this.#failing.delete(event.node);
      case 'snapshotFailed':
        if (this.#failing.has(event.node)) return;
        this.#failing.add(event.node);
        return this.#warn(
          `Node ${event.node} cannot take a snapshot, so its log keeps growing: ${briefText(event.reason)}`,
        );
      case 'snapshotDamaged':
        return this.#report(event, 'has found a damaged snapshot, and will replace it', event.reason);
      case 'tailDropped':
        // A script that crashes a node expects a torn write.
        if (this.#crashed.get(event.node) === event.incarnation - 1) return;
        return this.#warn(
          `Node ${event.node} has dropped ${event.bytes} ${event.bytes === 1 ? 'byte' : 'bytes'} at offset ${event.offset} of ${event.file}. ` +
            'After a crash or power loss, that is an unacknowledged write. Otherwise check the disk',
        );
      case 'crashed':
        return void this.#crashed.set(event.node, event.incarnation);
      case 'nodeStarted':
      case 'restarted':
        return void this.#started.add(event.node);
      case 'storeFailed':
        return this.#report(event, 'has stopped participating', event.error);
      case 'storeLost':
        return this.#warn(
          `Node ${event.node} has stopped participating: its store has lost acknowledged entries`,
        );
      case 'exited':
        if (event.planned || !this.#started.has(event.node)) return;
        return this.#report(event, 'exited unexpectedly', event.reason, event.stack);
      case 'crashLooping':
        return this.#report(event, 'is in a crash loop', event.reason);
      case 'failed':
        if (this.#started.has(event.node))
          this.#warn(
            `Node ${event.node} has failed and will not be restarted. ${briefText(event.reason, 800)}`,
          );
        return;
      default:
      // Other events need no attention.
    }
  }

  #report({ node, atMs }: NodeEvent | SupervisorEvent, what: string, reason: string, stack?: string): void {
    if (this.#isRepeated(node, atMs, reason)) return;
    this.#warn(`Node ${node} ${what}: ${briefText(reason, 800)}${stack === undefined ? '' : `\n${stack}`}`);
  }

  /** Whether this reason was reported of the subject recently. If not, it counts as reported now. */
  #isRepeated(subject: string | null, atMs: number, reason = ''): boolean {
    for (const [key, reportedMs] of this.#reportedMs)
      if (atMs - reportedMs >= repeatAfterMs) this.#reportedMs.delete(key);
    // The numbers in a reason, such as indexes and times, often differ between two attempts.
    const key = `${subject} ${reason.replaceAll(/\d+/gu, '')}`;
    if (this.#reportedMs.has(key)) return true;
    this.#reportedMs.set(key, atMs);
    return false;
  }

  #warn(message: string): void {
    warn(message + this.#origin);
  }
}
