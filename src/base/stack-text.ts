/** Extracts the frames from the stack of an error. */

const frame = /\n +at .*/gu;
/** The frames of Node.js, and of the code that calls a state machine. */
const foreignFrame =
  /[( ]node:|[/\\](?:workers[/\\](?:bundled[/\\].*|state-machine)|src[/\\]machine[/\\](?:state-machine-host|serve-machine|sessions|load-class|compile|typescript-hooks)|src[/\\]cluster[/\\]virtual[/\\]\w+)\.[cm]?[jt]s:/u;

/** Returns the frames of a thrown value, each after a line break. They are empty if it has no stack. */
export function framesOf(thrown: unknown): string {
  const { stack } = Object(thrown) as { readonly stack?: unknown };
  return typeof stack === 'string' ? (stack.match(frame) ?? []).join('') : '';
}

/** Like {@link framesOf}, but only the frames of the user's state machine and of what it called. */
export function userFramesOf(thrown: unknown): string {
  return (framesOf(thrown).match(frame) ?? []).filter((line) => !foreignFrame.test(line)).join('');
}
