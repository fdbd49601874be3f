/** Loads a module without the thread pool, through which `import` reads every file. */
import { existsSync } from 'node:fs';
import nodeModule, { createRequire, type RegisterHooksOptions } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isPreload, joinValues } from './node-flags.js';

/**
 * Resolves with the exports of the module at `url`. It uses `require`, which reads synchronously, wherever that
 * has the same result as `import`.
 */
export async function loadModule(url: string): Promise<unknown> {
  if (mayRequire(url))
    try {
      return createRequire(url)(fileURLToPath(url));
    } catch (error) {
      // Node.js finds a top-level `await` before it runs any of the modules.
      if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_REQUIRE_ASYNC_MODULE') throw error;
    }
  return await import(url);
}

/** Adds module hooks to this thread. Bun, which can run a simulation, has none and compiles TypeScript itself. */
export function registerHooks(hooks: RegisterHooksOptions): void {
  nodeModule.registerHooks?.(hooks);
}

function mayRequire(url: string): boolean {
  return (
    process.features.require_module &&
    // A preload may have registered hooks that only `import` runs.
    !joinValues(process.execArgv).some(isPreload) &&
    /^file:[^?#]*\.[cm]?js$/u.test(url) &&
    existsSync(new URL(url))
  );
}
