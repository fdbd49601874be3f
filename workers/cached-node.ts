/** Entry point of a node's thread in a `Cluster`: runs `raft-node.js` with the code that other threads have compiled. */
import { fileURLToPath } from 'node:url';
import { workerData } from 'node:worker_threads';
import { compileWithCache } from '../src/supervision/code-cache.js';

if (typeof require === 'function') {
  const path = fileURLToPath(new URL('./bundled/raft-node.js', import.meta.url));
  const { bun, deno } = process.versions;
  // Node.js applies source maps, also for coverage reports, only to the files that it loads itself.
  if (process.sourceMapsEnabled || 'NODE_V8_COVERAGE' in process.env || (bun ?? deno) !== undefined)
    require(path);
  else {
    workerData.code = compileWithCache(path, workerData.codeCache);
    workerData.code.run();
  }
} else {
  // A build without bundles has no single file to cache.
  void import(new URL('./raft-node.js', import.meta.url).href);
}
