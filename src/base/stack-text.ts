/**
 * Carries the stack of an error inside its text. The reason of a node's exit crosses threads, processes and hosts as
 * one string, and the stack is separated again for the events.
 */

const frame = /\n +at .*/gu;
/** The frames of Node.js, and of the code that calls a state machine. */
const foreignFrame =
  /[( ]node:|[/\\](?:workers[/\\](?:bundled[/\\].*|state-machine)|src[/\\]machine[/\\](?:state-machine-host|sessions|load-class|compile|typescript-hooks))\.[cm]?[jt]s:/u;

/** Returns the frames of a thrown value, each after a line break. They are empty if it has no stack. */
export function framesOf(thrown: unknown): string {
  const { stack } = Object(thrown) as { readonly stack?: unknown };
  return typeof stack === 'string' ? (stack.match(frame) ?? []).join('') : '';
}

/** Like {@link framesOf}, but only the frames of the user's state machine and of what it called. */
export function userFramesOf(thrown: unknown): string {
  return (framesOf(thrown).match(frame) ?? []).filter((line) => !foreignFrame.test(line)).join('');
}

/** Separates the frames in a text from the rest of it. `stack` is absent if there are none. */
export function splitStack(text: string): { readonly reason: string; readonly stack?: string } {
  const stack = framesOf({ stack: text }).slice(1);
  return stack === '' ? { reason: text } : { reason: text.replaceAll(frame, ''), stack };
}
