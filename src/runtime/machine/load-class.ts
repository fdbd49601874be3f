/** Loads the user's state machine class, on the state machine's thread or, in a simulation, on the caller's. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../base/errors.js';
import { application, restoreEnvironment, type Application } from '../../base/process/launch.js';
import { loadModule, registerHooks } from '../../base/process/load-module.js';
import { isPreload } from '../../base/process/node-flags.js';
import type { MachineInit } from './machine-worker.js';
import { redirectOutput } from './output.js';
import type { StateMachine } from './state-machine.js';
import {
  findSource,
  isTypeScript,
  loadCompiled,
  loadRetried,
  loadUnstripped,
  resolve,
  resolveRetried,
  resolveStripped,
  retryUrlOf,
} from './typescript-hooks.js';

/** The default export of a state machine module. */
export type MachineClass = new () => StateMachine<unknown, unknown, unknown, unknown>;

/**
 * Prepares the thread for the user's code, and imports the module. Call it once per thread.
 *
 * @throws if the module fails to load, or its default export is not a class
 */
export async function loadClass({ module }: MachineInit): Promise<MachineClass> {
  const app = application();
  restoreEnvironment(app);
  redirectOutput();
  return await importClass(module, app);
}

/**
 * Imports the module on the current thread.
 *
 * @throws if the module fails to load, or its default export is not a class
 */
export async function importClass(module: string, app: Application = application()): Promise<MachineClass> {
  const url = module.startsWith('file:') ? findSource(module, module) : module;
  let loaded: unknown;
  try {
    loaded = await importModule(url, app);
  } catch (error) {
    const advice = remedy(url, error);
    const message = advice === '' ? messageOf(error) : messageOf(error).replace(/\.$/u, '');
    throw new Error(locationOf(error) + message + advice, { cause: error });
  }
  // `import` presents the `exports` of a CommonJS module as its default, so a compiled default is one deeper.
  for (let depth = 0; depth < 2 && typeof loaded === 'object'; depth += 1)
    loaded = (loaded as { default?: unknown } | null)?.default;
  if (typeof loaded !== 'function')
    throw new Error('Expected the default export of the state machine module to be a class');
  return loaded as MachineClass;
}

const requiredMethods = ['apply', 'snapshot', 'restore'] as const;

/**
 * Creates a node's instance of the class. Only an instance shows all methods, because they may be fields.
 *
 * @throws if the constructor throws, or a required method is missing
 */
export function createInstance(Machine: MachineClass): InstanceType<MachineClass> {
  const instance = new Machine();
  const missing = requiredMethods.filter((method) => typeof instance[method] !== 'function');
  if (missing.length === 0) return instance;
  const names = missing.map((method) => `\`${method}\``).join(' and ');
  throw new Error(
    `The class lacks ${names}. A state machine needs \`apply\`, and \`snapshot\` and \`restore\` so that its log can be compacted: see docs/state-machines.md`,
  );
}

/** This thread's module hooks are registered only once. */
let hasHooks = false;
let hasRetryHooks = false;

async function importModule(url: string, app: Application): Promise<unknown> {
  const require = createRequire(import.meta.url);
  if (isTypeScript(url) && !runsUnderTsx(app)) {
    // A preload such as `ts-node/register` teaches only `require` to compile.
    const hasRequireHook =
      Symbol.for('ts-node.register.instance') in process ||
      app.flags.some((flag) => /^--require=.*register/u.test(flag));
    if ('.ts' in require.extensions && hasRequireHook)
      try {
        return require(fileURLToPath(url));
      } catch (error) {
        if (codeOf(error) !== 'ERR_REQUIRE_ESM') throw error;
      }
    if (!hasHooks) addHooks(app);
    hasHooks = true;
  }
  try {
    return await loadModule(url);
  } catch (error) {
    return await retryWithCompiler(url, error);
  }
}

/**
 * Loads a module again if its syntax was refused. A compiler is only the fallback, because it may change the meaning of a
 * module that Node.js can run.
 */
async function retryWithCompiler(url: string, error: unknown): Promise<unknown> {
  const isSyntax = codeOf(error).endsWith('_TYPESCRIPT_SYNTAX') || mayComeFromDecorator(url, error);
  if (!isSyntax) throw error;
  if (!hasRetryHooks) registerHooks({ resolve: resolveRetried, load: loadRetried });
  hasRetryHooks = true;
  if (codeOf(error) === 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX')
    try {
      return await loadModule(retryUrlOf(url, false));
    } catch (again) {
      if (!mayComeFromDecorator(url, again)) throw again;
    }
  return await loadModule(retryUrlOf(url, true));
}

/** V8 refuses a decorator with an error that has no code. Rolldown lowers a legacy one to helpers that it does not ship. */
function mayComeFromDecorator(url: string, error: unknown): boolean {
  return (
    isTypeScript(url) && (error instanceof SyntaxError || messageOf(error).includes('@oxc-project/runtime'))
  );
}

/** Whether the application runs under tsx, whose preload registers its own hooks on every thread. */
function runsUnderTsx({ flags }: Application): boolean {
  return flags.some((flag) => isPreload(flag) && /^[^=]*=tsx(?:\/|$)|[/\\]tsx[/\\]dist[/\\]/u.test(flag));
}

function addHooks({ isCompiledByTool }: Application): void {
  if (!process.features.typescript) registerHooks({ resolve, load: loadUnstripped });
  // Code that a tool compiles may use what type stripping cannot handle, such as enums.
  else if (isCompiledByTool) registerHooks({ resolve: resolveStripped, load: loadCompiled });
  else registerHooks({ resolve: resolveStripped });
}

/** Returns the file and line of a mistake that type stripping has found, which Node.js puts only into the stack. */
function locationOf(error: unknown): string {
  if (codeOf(error) !== 'ERR_INVALID_TYPESCRIPT_SYNTAX') return '';
  const [, file, line] = /^([^?\n]+)(?:\?.*)?:(\d+)\n/u.exec((error as Error).stack ?? '') ?? [];
  return file === undefined ? '' : `${file}:${line}: `;
}

/** Returns a sentence on what to do about an error that comes from how TypeScript is run, or nothing. */
function remedy(url: string, error: unknown): string {
  const code = codeOf(error);
  const underTsx =
    'run the program with tsx (`--import tsx`), or compile the state machine and pass its .js file';
  const isUnsupported = /^ERR_(?:UNSUPPORTED_\w*TYPE|UNKNOWN_FILE_EXTENSION)/u.test(code);
  if (isUnsupported)
    return `. Node.js cannot run this module, or one that it imports, by itself: ${underTsx}`;
  if (/^(?:Cannot use import statement outside|Unexpected token 'export')/u.test(messageOf(error)))
    return '. Node.js loads this module, or one that it imports, as CommonJS: set `"type": "module"` in its package.json, or give the file the extension .mjs or .mts';
  if (!isTypeScript(url))
    return /^(?:module|exports|require) is not defined(?: in ES module scope)?$/u.test(messageOf(error))
      ? '. Node.js loads a file as an ES module if its package.json has `"type": "module"`, or if its extension is .mjs: use `import` and `export`, or give the file the extension .cjs'
      : '';
  if (code === 'ERR_MODULE_NOT_FOUND')
    return `. The aliases and plugins of a test runner or bundler do not apply to a state machine: install the package, import by a relative path, ${underTsx}`;
  if (messageOf(error) === 'Invalid or unexpected token')
    return `. If the module has a decorator, install esbuild, or TypeScript up to version 6. You can also ${underTsx}`;
  if (error instanceof SyntaxError || error instanceof ReferenceError || code.startsWith('ERR_IMPORT_'))
    return `. If the file is valid TypeScript, write it as an ES module that imports types with \`import type\`, ${underTsx}`;
  return '';
}

function codeOf(error: unknown): string {
  return String((error as { code?: unknown } | null)?.code);
}
