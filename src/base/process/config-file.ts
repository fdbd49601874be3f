/**
 * Reads the flags of a configuration file such as `node.config.json`. Node.js shows them nowhere, and a thread that is
 * given its own flags or environment does not inherit them.
 */
import { existsSync, readFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { messageOf } from '../errors.js';

type Options = Readonly<Record<string, boolean | number | string | readonly string[]>>;

/** The other namespaces, such as `test` and `watch`, concern only the main thread. */
interface Config {
  readonly nodeOptions?: Options;
  readonly permission?: Options;
  readonly configs?: readonly { readonly nodeVersion: number; readonly config: Config }[];
}

/** The flags that a configuration file has given the application, or why they are unknown. */
interface Configured {
  readonly flags: readonly string[];
  readonly problem?: string;
}

/** @param commandLine The flags of the command line, each in one string. */
export function readConfigFile(commandLine: readonly string[]): Configured {
  const flag = commandLine.findLast((each) => /^--(?:experimental-)?(?:default-)?config-file\b/u.test(each));
  if (flag === undefined) return { flags: [] };
  const path = valueOf(flag) ?? 'node.config.json';
  try {
    const file = JSON.parse(readFileSync(path, 'utf8')) as Config;
    const major = Number.parseInt(process.versions.node, 10);
    const config = file.configs?.find(({ nodeVersion }) => nodeVersion === major)?.config ?? file;
    const flags = isOverridden(commandLine) ? [] : flagsOf(config.nodeOptions ?? {});
    // The namespace alone turns the permission model on.
    if (config.permission) flags.push(...flagsOf({ permission: true, ...config.permission }));
    return { flags };
  } catch (error) {
    const problem =
      `Cannot read the options of ${path}, which the threads of \`electorate\` need too. Name it by an absolute path ` +
      'that `--allow-fs-read` allows, or pass its options as flags, such as `--import`, `--conditions` and ' +
      `\`--permission\`: ${messageOf(error)}`;
    return { flags: [], problem };
  }
}

/** Node.js ignores `nodeOptions` if `NODE_OPTIONS` is set, unless an environment file has set it. */
function isOverridden(commandLine: readonly string[]): boolean {
  const { NODE_OPTIONS: nodeOptions } = process.env;
  if (nodeOptions === undefined) return false;
  const paths = commandLine
    .filter((flag) => flag.startsWith('--env-file'))
    .map((flag) => valueOf(flag) ?? '');
  return !paths.some(
    (path) => existsSync(path) && parseEnv(readFileSync(path, 'utf8'))['NODE_OPTIONS'] === nodeOptions,
  );
}

function flagsOf(options: Options): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (typeof value === 'boolean') return value ? `--${name}` : `--no-${name}`;
    return [value].flat().map((each) => `--${name}=${each}`);
  });
}

function valueOf(flag: string): string | undefined {
  return /=(.*)/su.exec(flag)?.[1];
}
