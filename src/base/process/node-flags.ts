/** Parses and classifies the command-line flags of Node.js. */
import { Worker } from 'node:worker_threads';
import { messageOf } from '../errors.js';

const longNames: Readonly<Record<string, string>> = { '-r': '--require', '-C': '--conditions' };

/** Returns one string per flag, in the form `--name` or `--name=value`. */
export function joinValues(words: readonly string[]): string[] {
  const flags: string[] = [];
  for (const word of words)
    flags.push(word.startsWith('-') ? (longNames[word] ?? word) : `${flags.pop()}=${word}`);
  return flags;
}

/** Splits `NODE_OPTIONS` as Node.js does: at spaces, except in double quotes, where a backslash escapes. */
export function parseNodeOptions(text: string): string[] {
  const words = text.match(/(?:[^ "]|"(?:[^"\\]|\\.)*")+/gsu) ?? [];
  return joinValues(words.map((word) => word.replaceAll(/"((?:[^"\\]|\\.)*)"/gsu, unquote)));
}

function unquote(_: string, quoted: string): string {
  return quoted.replaceAll(/\\(.)/gsu, '$1');
}

/** The inverse of {@link parseNodeOptions}. */
export function formatNodeOptions(flags: readonly string[]): string {
  return flags.map((flag) => `"${flag.replaceAll(/["\\]/gu, '\\$&')}"`).join(' ');
}

/** Whether the flag runs a module before the entry point. */
export function isPreload(flag: string): boolean {
  return /^--(?:require|import|(?:experimental[-_])?loader)=/u.test(flag);
}

/** Whether the flag loads Yarn Plug'n'Play, without which no package can be imported. */
export function isPnp(flag: string): boolean {
  return isPreload(flag) && /[/\\]\.pnp\.(?:c?js|loader\.mjs)$/u.test(flag);
}

/**
 * Whether the flag says what the main thread runs, or opens a debugger's port. In another thread or process it
 * would replace the entry point, wait for a debugger, or bring back the preloads of an environment or configuration file.
 */
export function isForMainThread(flag: string): boolean {
  return /^(?:-[a-z]+(?:=|$)|--(?:eval|print|interactive|input-type|entry-url|test|watch|inspect|debug-port|env-file|(?:experimental-)?(?:default-)?config-file)\b)/u.test(
    flag,
  );
}

/**
 * Leaves out the flags that `new Worker` refuses, such as `--max-old-space-size`. They apply to the whole
 * process anyway. They differ between versions, and only the error of `new Worker` lists them.
 */
export function acceptedByWorkers(flags: readonly string[]): string[] {
  const doubtful = flags.filter((flag) => !isPreload(flag));
  if (doubtful.length === 0) return [...flags];
  try {
    // The unknown flag makes the constructor throw before it starts a thread.
    const execArgv = [...doubtful, '--unknown-flag'];
    void new Worker('', { eval: true, execArgv, env: {} }).terminate();
    return [...flags];
  } catch (error) {
    return flags.filter((flag) => !messageOf(error).includes(` ${flag},`));
  }
}
