/**
 * The policies of one link, as a list of single fields. Each field belongs to the call of `setLink` that set it, so
 * that a later call or a heal can end it alone. No side effects.
 */
import {
  perfectLink,
  type LinkChange,
  type ResolvedLinkPolicy,
} from '../../runtime/supervision/routing/link.js';
import { selectionOf } from '../../runtime/supervision/routing/message-kind.js';

/** One field of one policy of a link. */
export interface LinkSetting {
  /** The number of the call that set the field. */
  readonly fault: number;
  /** Identifies the policy: an added one by the number of its call, and any other by the messages that it selects. */
  readonly policy: number | string;
  readonly messages: LinkChange['messages'];
  readonly name: string;
  readonly value: unknown;
}

const allMessages = '';

/** Returns the settings that one call makes. With `isAdded`, they form a policy that no later call updates. */
export function settingsOf(fault: number, { messages, fields }: LinkChange, isAdded: boolean): LinkSetting[] {
  const selection = messages === undefined ? allMessages : selectionOf(messages);
  const policy = isAdded ? fault : selection;
  return Object.entries(fields).map(([name, value]) => ({ fault, policy, messages, name, value }));
}

/** Returns the settings of a link after a call. A new one replaces the same field of the same policy. */
export function withSettings(old: readonly LinkSetting[], set: readonly LinkSetting[]): LinkSetting[] {
  const kept = old.filter(
    (each) => !set.some(({ policy, name }) => policy === each.policy && name === each.name),
  );
  return [...kept, ...set];
}

/** Whether the setting cuts its link for all messages. */
export function cutsLink({ messages, name, value }: LinkSetting): boolean {
  return messages === undefined && name === 'cut' && value === true;
}

/**
 * Combines the settings into the policy that the router applies and that events report. Its own fields are those for
 * all messages, if any were set without `'add'`.
 *
 * @param isCut Whether another fault cuts the link.
 */
export function combine(settings: readonly LinkSetting[], isCut: boolean): ResolvedLinkPolicy {
  const keys = [...new Set(settings.map(({ policy }) => policy))];
  const layerOf = (key: LinkSetting['policy']): ResolvedLinkPolicy =>
    toPolicy(settings.filter(({ policy }) => policy === key));
  const updated = keys.filter((key) => typeof key === 'string').toSorted();
  const [own = perfectLink, ...others] = updated.map(layerOf);
  const added = [...others, ...keys.filter((key) => typeof key === 'number').map(layerOf)];
  const policy = { ...own, cut: isCut || settings.some(cutsLink) };
  return added.length === 0 ? policy : { ...policy, added };
}

/** Fills in the defaults of one policy. Listeners read `cut` as "nothing passes", so a cut of some kinds becomes a loss. */
function toPolicy(settings: readonly LinkSetting[]): ResolvedLinkPolicy {
  const policy = { ...perfectLink, ...Object.fromEntries(settings.map(({ name, value }) => [name, value])) };
  const messages = settings[0]?.messages;
  if (messages === undefined) return { ...policy, cut: false };
  return { ...policy, messages, cut: false, loss: policy.cut ? 1 : policy.loss };
}
