/**
 * The fault policy of one direction of a link. Decisions about messages are pure and seeded; the router owns
 * the timers.
 */
import { drawDelayNs, resolveDelay, type Delay } from '../../../base/options/delay.js';
import { maxDurationMs } from '../../../base/limits.js';
import {
  refuseOption,
  resolveOptions,
  type OptionsOf,
  type ResolvedOptions,
} from '../../../base/options/option-table.js';
import { happens, drawBetween, type RandomState } from '../../../raft/random.js';
import { includesKind, resolveKinds, type MessageKind } from './message-kind.js';

const policyTable = {
  /**
   * Drops every message, including those in flight. With `messages`, it drops only those kinds, and the
   * `linkSet` event reports it as `loss: 1`.
   *
   * @default false
   */
  cut: { type: 'switch', default: false, about: 'drop all messages, including those in flight' },
  /**
   * The distribution of the delay of each message, or null for no delay. Delayed messages keep their order
   * unless `reordering` is set.
   *
   * @default null
   */
  delay: { type: 'custom', default: null as Delay | null, about: 'delay of each message' },
  /**
   * The probability that a message is dropped, from 0 to 1.
   *
   * @default 0
   */
  loss: { type: 'number', min: 0, max: 1, default: 0, about: 'probability that a message is dropped' },
  /**
   * The probability that a message is delivered twice, from 0 to 1. The delay of the duplicate is drawn
   * separately.
   *
   * @default 0
   */
  duplication: {
    type: 'number',
    min: 0,
    max: 1,
    default: 0,
    about: 'probability that a message is delivered twice',
  },
  /**
   * Drops messages that carry log entries or part of a snapshot, but lets heartbeats and votes through. This
   * imitates a path with a too small MTU.
   *
   * @default false
   */
  entriesLost: { type: 'switch', default: false, about: 'drop messages that carry log entries' },
  /**
   * Delivers delayed messages even if their sender crashes or exits meanwhile, as a real network does.
   *
   * @default false
   */
  outlivesSender: { type: 'switch', about: 'deliver delayed messages after their sender has exited' },
  /** Holds back some messages, so that later ones can overtake them. All other messages keep their order. */
  reordering: {
    type: 'group',
    about: 'hold back some messages so that later ones overtake them',
    of: {
      /**
       * The probability that a message is held back, from 0 to 1.
       *
       * @default 0
       */
      share: { type: 'number', min: 0, max: 1, default: 0, about: 'probability that a message is held back' },
      /**
       * The maximum extra delay of a held-back message, in ms. The delay is drawn uniformly.
       *
       * @default 0
       */
      withinMs: { type: 'number', min: 0, default: 0, about: 'maximum extra delay, in ms' },
    },
  },
} as const;

/**
 * The faults to inject into one direction of a link with {@link Cluster.setLink}. Every field is optional.
 * A field that is left out keeps the value that the link has, which at first is the default.
 *
 * @example
 * ```js
 * await cluster.setLink('n1', 'n2', {
 *   delay: { type: 'fixed', ms: 10 },
 *   loss: 0.05,
 *   reordering: { share: 0.2, withinMs: 30 },
 * });
 * ```
 */
export interface LinkPolicy extends OptionsOf<typeof policyTable> {
  /**
   * Limits every fault of the policy to these kinds of message, such as `'voteReply'`. Other kinds pass at once,
   * and overtake delayed messages.
   *
   * @default every kind
   */
  readonly messages?: MessageKind | readonly MessageKind[] | undefined;
}

/** A {@link LinkPolicy} as {@link Cluster.setLink} accepts it: `delay` may also be a number. */
export interface LinkPolicyInput extends Omit<LinkPolicy, 'delay'> {
  /**
   * The delay of each message: a number of ms, a distribution, or null for none. Delayed messages keep their
   * order unless `reordering` is set.
   *
   * @default null
   */
  readonly delay?: Delay | number | null | undefined;
}

/** A {@link LinkPolicy} with all defaults filled in. */
export interface ResolvedLinkPolicy extends ResolvedOptions<typeof policyTable> {
  /** The kinds of message that the faults apply to, or absent for every kind. `cut` always drops every kind. */
  readonly messages?: readonly MessageKind[];
  /**
   * The link's further policies, if any: those for other `messages`, and those that were set with `mode: 'add'`. They
   * apply as well, each to its own `messages`.
   */
  readonly added?: readonly ResolvedLinkPolicy[];
}

/** The policy of a link without faults. */
export const perfectLink: ResolvedLinkPolicy = Object.freeze(resolveOptions(policyTable, {}));

/** Splits a policy into itself and those that were added to it. None of the results has `added`. */
export function layersOf({ added = [], ...own }: ResolvedLinkPolicy): ResolvedLinkPolicy[] {
  return [own, ...added];
}

/** Whether the policy injects no fault at all. */
export function isPerfect(policy: ResolvedLinkPolicy): boolean {
  const { cut, delay, loss, duplication, entriesLost, reordering } = policy;
  const isUndisturbed = loss === 0 && duplication === 0 && !entriesLost && reordering.share === 0;
  return !cut && delay === null && isUndisturbed && (policy.added?.every(isPerfect) ?? true);
}

/**
 * Validates a policy and fills in the defaults.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveLinkPolicy(given: LinkPolicyInput): ResolvedLinkPolicy {
  const table = {
    ...policyTable,
    messages: { type: 'custom', default: undefined, about: 'kinds of message' },
  } as const;
  const { messages: kinds, ...policy } = resolveOptions(table, given, 'policy');
  const delay = policy.delay === null ? null : resolveDelay('policy.delay', policy.delay);
  if (kinds === undefined) return Object.freeze({ ...policy, delay });
  const messages = resolveKinds('policy.messages', kinds);
  if (policy.entriesLost && !dataKinds.some((kind) => includesKind(messages, kind)))
    refuseOption('policy.messages', kinds, "to include 'entries' or 'snapshotPart' if `entriesLost` is set");
  // Listeners read `cut` as "nothing passes".
  return Object.freeze({ ...policy, delay, messages, cut: false, loss: policy.cut ? 1 : policy.loss });
}

/** The fields that one call of `setLink` names, and the messages that they are for. */
export interface LinkChange {
  readonly messages: readonly MessageKind[] | undefined;
  readonly fields: Partial<ResolvedOptions<typeof policyTable>>;
}

/**
 * Validates a policy, and returns only what it names, or null for `{}`.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveLinkChange(given: LinkPolicyInput): LinkChange | null {
  const resolved = resolveLinkPolicy(given);
  // A resolved policy expresses a cut of some kinds as a loss, but each of the two can be changed alone.
  const values = { ...resolved, cut: given.cut, loss: given.loss };
  const names = (Object.keys(policyTable) as (keyof typeof policyTable)[]).filter(
    (name) => given[name] !== undefined,
  );
  if (Object.keys(given).length === 0) return null;
  if (names.length === 0) refuseOption('policy', given, 'to name a fault, such as `loss: 1`');
  return {
    messages: resolved.messages,
    fields: Object.fromEntries(names.map((name) => [name, values[name]])),
  };
}

/** The kinds of message that `entriesLost` drops. */
const dataKinds: readonly MessageKind[] = ['entries', 'snapshotPart'];

/** Whether the policy's own faults, apart from `cut`, apply to this kind of message. */
export function appliesTo({ messages }: ResolvedLinkPolicy, kind: MessageKind): boolean {
  return messages === undefined || includesKind(messages, kind);
}

/** Whether no message of this kind can pass the link. */
export function dropsAll(policy: ResolvedLinkPolicy, kind: MessageKind): boolean {
  const isLost = policy.loss === 1 || (policy.entriesLost && dataKinds.includes(kind));
  return (
    policy.cut ||
    (isLost && appliesTo(policy, kind)) ||
    (policy.added?.some((each) => dropsAll(each, kind)) ?? false)
  );
}

/** One copy of a message that is to be delivered. */
interface Copy {
  readonly delayMs: number;
  /** Whether later messages may overtake this copy. */
  readonly reordered: boolean;
}

/**
 * Decides which copies of a message are delivered: none if a policy loses it, two if a policy duplicates it. The
 * delays of the policies add up. Advances `random` only for faults that they enable. The router handles `cut`,
 * `entriesLost` and `messages`.
 */
export function drawCopies(layers: readonly ResolvedLinkPolicy[], random: RandomState): readonly Copy[] {
  if (layers.some(({ loss }) => happens(loss, random))) return [];
  const copy = drawCopy(layers, random);
  return layers.some(({ duplication }) => happens(duplication, random))
    ? [copy, drawCopy(layers, random)]
    : [copy];
}

function drawCopy(layers: readonly ResolvedLinkPolicy[], random: RandomState): Copy {
  const copy = { delayMs: 0, reordered: false };
  for (const { delay, reordering } of layers) {
    if (delay !== null)
      copy.delayMs = Math.min(maxDurationMs, copy.delayMs + drawDelayNs(delay, random) / 1e6);
    if (!happens(reordering.share, random)) continue;
    copy.delayMs += drawBetween(random, 0, reordering.withinMs);
    copy.reordered = true;
  }
  return copy;
}
