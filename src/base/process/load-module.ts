/** Loads a module without the thread pool, through which `import` reads every file. */
import { existsSync, realpathSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { isPreload, joinValues } from './node-flags.js';

/**
 * Resolves with the exports of the module at `url`. It uses `require`, which reads synchronously, wherever that
 * has the same result as `import`.
 */
export async function loadModule(url: string): Promise<unknown> {
  if (mayRequire(url))
    try {
      const path = fileURLToPath(url);
      return !isMainThread && isDeclaredEsm(path) ? requireThroughWrapper(url) : createRequire(url)(path);
    } catch (error) {
      // Node.js finds a top-level `await` before it runs any of the modules.
      if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_REQUIRE_ASYNC_MODULE') throw error;
    }
  return await import(url);
}

/**
 * `require` builds a facade for an ES module with a default export, and Node.js aborts the whole process if the
 * thread is terminated meanwhile. The wrapper has no default export, so it needs no facade. It exists only in memory.
 */
function requireThroughWrapper(url: string): unknown {
  const filename = `${fileURLToPath(url)}.wrapper.mjs`;
  const wrapper = new Module(filename) as Module & {
    _compile(source: string, filename: string, format: 'module'): void;
  };
  // oxlint-disable-next-line no-underscore-dangle -- No public function loads an ES module synchronously from a string.
  wrapper._compile(`export * as loaded from ${JSON.stringify(url)};`, filename, 'module');
  const { loaded } = wrapper.exports as { loaded: Record<string, unknown> };
  // This export tells `require` what to return.
  return loaded['module.exports'] ?? loaded;
}

/**
 * Whether the extension or the package makes the file an ES module. The wrapper would change other files: CommonJS
 * would lose `module.parent`, and Node.js would warn of an ES module whose package has no type.
 */
function isDeclaredEsm(path: string): boolean {
  const file = realpathSync(path);
  if (!file.endsWith('.js')) return file.endsWith('.mjs');
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const manifest = join(folder, 'package.json');
    if (existsSync(manifest)) return (createRequire(file)(manifest) as { type?: unknown }).type === 'module';
    if (folder === dirname(folder) || folder.endsWith('node_modules')) return false;
  }
}

function mayRequire(url: string): boolean {
  return (
    process.features.require_module &&
    // These versions print a warning when `require` loads an ES module.
    !/^(?:22\.12|23\.[0-4])\./u.test(process.versions.node) &&
    // A preload may have registered hooks that only `import` runs.
    !joinValues(process.execArgv).some(isPreload) &&
    /^file:[^?#]*\.[cm]?js$/u.test(url) &&
    existsSync(new URL(url))
  );
}
