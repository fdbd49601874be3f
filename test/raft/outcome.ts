/** Looks up the messages, writes, timers and events of a step. */
import assert from 'node:assert/strict';
import type { Effect, PersistEffect, Outcome as ReplyOutcome } from '../../src/raft/effects.js';
import type { CoreEvent } from '../../src/raft/events.js';
import type { Message } from '../../src/raft/messages.js';

/** The effects of one step, grouped by kind. */
export class Outcome {
  readonly effects: readonly Effect[];

  constructor(effects: readonly Effect[]) {
    this.effects = effects;
  }

  get sent(): Message[] {
    return this.#of('send').map(({ message }) => message);
  }

  get writes(): PersistEffect[] {
    return this.#of('persist');
  }

  get events(): CoreEvent[] {
    return this.#of('observe').map(({ event }) => event);
  }

  get replies(): ReplyOutcome[] {
    return this.#of('reply').map(({ outcome }) => outcome);
  }

  /** Every timer of a role that was armed or cleared, in order: `+election`, `-preVote`. */
  get timers(): string[] {
    return this.effects.flatMap((effect) => {
      if ('timer' in effect && effect.timer === 'resend') return [];
      if (effect.type === 'setTimer') return [`+${effect.timer}`];
      return effect.type === 'clearTimer' ? [`-${effect.timer}`] : [];
    });
  }

  /** The only event of its type. */
  event<Type extends CoreEvent['type']>(type: Type): Extract<CoreEvent, { type: Type }> {
    return only(
      this.events.filter((event): event is Extract<CoreEvent, { type: Type }> => event.type === type),
      type,
    );
  }

  has(type: CoreEvent['type']): boolean {
    return this.events.some((event) => event.type === type);
  }

  /** Every message of a type. */
  all<Type extends Message['type']>(type: Type): Extract<Message, { type: Type }>[] {
    return this.sent.filter((message): message is Extract<Message, { type: Type }> => message.type === type);
  }

  /** The only message of its type (to that peer). */
  message<Type extends Message['type']>(type: Type, to?: string): Extract<Message, { type: Type }> {
    return only(
      this.all(type).filter((message) => to === undefined || message.to === to),
      type,
    );
  }

  #of<Type extends Effect['type']>(type: Type): Extract<Effect, { type: Type }>[] {
    return this.effects.filter((effect): effect is Extract<Effect, { type: Type }> => effect.type === type);
  }
}

function only<Value>(values: readonly Value[], what: string): Value {
  const [value] = values;
  assert.ok(value !== undefined && values.length === 1, `expected one ${what}, got ${values.length}`);
  return value;
}
