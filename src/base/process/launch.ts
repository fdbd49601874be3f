/**
 * The flags and environment for each thread and process that electorate starts. By default they would inherit
 * the application's preloads, which may open ports or patch modules. Only a state machine's thread gets those,
 * because it may need a loader.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ElectorateError } from '../errors.js';
import { checkCanStartProcesses } from '../installation.js';
import { readConfigFile } from './config-file.js';
import { hostedMachine } from './hosted-machine.js';
import {
  acceptedByWorkers,
  formatNodeOptions,
  isForMainThread,
  isPnp,
  isPreload,
  joinValues,
  parseNodeOptions,
} from './node-flags.js';

/** How the application was started. */
export interface Application {
  /** The flags of its command line, `NODE_OPTIONS` and configuration file that a worker thread can take. */
  readonly flags: readonly string[];
  readonly nodeOptions: string | null;
  /** Whether a tool that no flag names compiles its TypeScript: Vitest, Jest or ts-node. */
  readonly isCompiledByTool: boolean;
  /** The application's module, if the application is itself the state machine of a node. */
  readonly machineModule?: string | undefined;
}

/** Options for `new Worker`. */
interface ThreadOptions {
  readonly execArgv: string[];
  readonly env: NodeJS.ProcessEnv;
}

/** The environment variable that carries the {@link Application} through our threads and processes. */
const variable = 'ELECTORATE_APPLICATION';

/** The variables with paths that Node.js uses. They may be relative, and some of our processes run in another folder. */
const pathVariables = [
  'TMPDIR',
  'TMP',
  'TEMP',
  'NODE_COMPILE_CACHE',
  'NODE_EXTRA_CA_CERTS',
  'NODE_REDIRECT_WARNINGS',
  'NODE_ICU_DATA',
  'OPENSSL_CONF',
];

/** The file is read at once, because the application may change its folder or environment. */
const configured = readConfigFile(joinValues(process.execArgv));

/**
 * Checks that the application's flags are known. Otherwise a thread could escape its permissions.
 *
 * @throws {ElectorateError} `startFailed`
 */
export function checkFlags(): void {
  if (configured.problem !== undefined) throw new ElectorateError('startFailed', configured.problem);
}

/** Describes the application, whether it is called there or in a thread or process of ours. */
export function application(): Application {
  const { [variable]: inherited, NODE_OPTIONS: nodeOptions = null } = process.env;
  if (inherited !== undefined) return JSON.parse(inherited) as Application;
  const flags = [
    ...parseNodeOptions(nodeOptions ?? ''),
    ...configured.flags,
    ...joinValues(process.execArgv),
  ];
  return {
    flags: acceptedByWorkers(flags.filter((flag) => !isForMainThread(flag))).map(withAbsolutePath),
    nodeOptions,
    isCompiledByTool:
      'VITEST' in process.env ||
      'JEST_WORKER_ID' in process.env ||
      Symbol.for('ts-node.register.instance') in process,
    machineModule: hostedMachine()?.module,
  };
}

/** Returns the options for a thread that runs only our code. The threads that it starts inherit them. */
export function ownThreadOptions(): ThreadOptions {
  const app = application();
  return { execArgv: app.flags.filter((flag) => !isPreload(flag) || isPnp(flag)), env: environment(app) };
}

/**
 * Returns the options for the threads of a Piscina pool. Piscina tries `require` before `import`, and Node.js aborts
 * the whole process if a thread is terminated while `require` links an ES module.
 */
export function poolThreadOptions(): { readonly execArgv: string[]; readonly env: Record<string, string> } {
  const { execArgv, env } = ownThreadOptions();
  const onlyImport = acceptedByWorkers(['--no-require-module']);
  return { execArgv: [...execArgv, ...onlyImport], env: env as Record<string, string> };
}

/** Returns the options for a thread that runs the user's code. */
export function userThreadOptions(): ThreadOptions {
  const app = application();
  return { execArgv: [...app.flags], env: environment(app) };
}

/** Gives a thread with {@link userThreadOptions} the application's environment back. */
export function restoreEnvironment({ nodeOptions }: Application): void {
  delete process.env[variable];
  if (nodeOptions !== null) process.env['NODE_OPTIONS'] = nodeOptions;
}

/**
 * Runs the main function of a thread whose entry point is bundled as CommonJS, and so cannot `await`. A rejection
 * ends the thread with that error, whatever `--unhandled-rejections` says.
 */
export function runThread(main: () => Promise<void>): void {
  // `process.report.getReport()` makes each thread look up the names of its sockets, which would block our heartbeats.
  // The setting belongs to this thread, so the application's own part of the report stays complete.
  Object.assign(process.report, { excludeNetwork: true });
  main().catch((error: unknown) =>
    process.nextTick(() => {
      throw error;
    }),
  );
}

/**
 * Returns the environment for a process that runs only our code. Start it without `execArgv`.
 *
 * @throws {ElectorateError} `startFailed` in a single executable application, or if the flags are unknown
 */
export function ownProcessEnvironment(): NodeJS.ProcessEnv {
  checkCanStartProcesses();
  checkFlags();
  const app = application();
  const settings = parseNodeOptions(app.nodeOptions ?? '').filter(
    (flag) => !isPreload(flag) && !isForMainThread(flag),
  );
  const env = environment(app);
  for (const name of pathVariables) if (env[name]) env[name] = resolve(env[name]);
  return { ...env, NODE_OPTIONS: formatNodeOptions([...settings, ...resolverFlags(app)]) };
}

/** Returns the flags without which a process would not find our modules. */
export function resolverFlags({ flags }: Application = application()): string[] {
  return flags.filter((flag) => isPnp(flag) || flag.startsWith('--preserve-symlinks'));
}

function environment(app: Application): NodeJS.ProcessEnv {
  // `node --watch` sets the second variable, which makes Node.js post each loaded file to the parent.
  const { NODE_OPTIONS: _flags, WATCH_REPORT_DEPENDENCIES: _watch, ...rest } = process.env;
  return { ...rest, [variable]: JSON.stringify(app) };
}

/** Some of our processes run in another folder, where a relative path would not lead to Yarn's files. */
function withAbsolutePath(flag: string): string {
  const [, name, path] = /^(.*?)=(\..*)$/u.exec(flag) ?? [];
  if (path === undefined || !isPnp(flag)) return flag;
  return `${name}=${name === '--require' ? resolve(path) : pathToFileURL(path).href}`;
}
