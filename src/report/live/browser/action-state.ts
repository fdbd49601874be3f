/** What the server of the live page knows about the user's actions. Every open page renders the same state. */
import type { SliderValues } from './slider-calls.js';

/** One action, and what became of it. */
export interface ShownAction {
  /** The action's position in the order of arrival, from 1. */
  readonly number: number;
  /** The call, as in `crash('n1')`. */
  readonly text: string;
  /** A write succeeds as `committed`, and any other action as `done`. */
  readonly outcome: 'pending' | 'done' | 'committed' | 'refused' | 'unknown';
  /** The log entry of a write, the reason for a failure, or the nodes that were left out. It may be empty. */
  readonly detail: string;
}

/** The server sends this whole state to each new page, and to all pages after each change. */
export interface ActionState {
  /** The latest actions and all pending ones, oldest first. */
  readonly actions: readonly ShownAction[];
  /** The latest failure, until the next action arrives. Empty if there is none. */
  readonly error: string;
  readonly sliders: SliderValues;
  /** A module that repeats the actions on a new cluster. */
  readonly script: string;
}

/** The list shows a write as a call of `propose`, so its outcome repeats the word on the button. */
const outcomeWords: Partial<Record<ShownAction['outcome'], string>> = {
  committed: 'write committed',
  unknown: 'outcome unknown',
};

/** Returns the outcome in words, followed by its detail. */
export function describeOutcome({ outcome, detail }: ShownAction): string {
  const word = outcomeWords[outcome] ?? outcome;
  return detail === '' ? word : `${word}: ${detail}`;
}
