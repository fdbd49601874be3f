/** Extracts the frames from the stack of an error. */
import { fileURLToPath } from 'node:url';
import { packageFiles } from './package-files.js';

const frame = /\n +at .*/gu;

/** Returns the frames of a thrown value, each after a line break. They are empty if it has no stack. */
export function framesOf(thrown: unknown): string {
  const { stack } = Object(thrown) as { readonly stack?: unknown };
  return typeof stack === 'string' ? (stack.match(frame) ?? []).join('') : '';
}

/** Like {@link framesOf}, but without the frames of Node.js and of this package. */
export function userFramesOf(thrown: unknown): string {
  const built = new URL('..', packageFiles.watchdog());
  // With source maps, frames name the sources beside the build. A frame has either a URL or a path.
  const own = ['src/', 'workers/', '../src/', '../workers/'].map((folder) => new URL(folder, built));
  const foreign = ['(node:', ' node:', ...own.flatMap((url) => [url.href, fileURLToPath(url)])];
  return framesOf(thrown).replaceAll(frame, (line) => (foreign.some((at) => line.includes(at)) ? '' : line));
}
