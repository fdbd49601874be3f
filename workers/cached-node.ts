/**
 * Entry point of a node's thread in a `Cluster`: runs `raft-node.js` with the code that other threads have compiled.
 * It runs only as a CommonJS bundle.
 */
import { fileURLToPath } from 'node:url';
import { workerData } from 'node:worker_threads';
import { packageFiles } from '../src/base/package-files.js';
import { compileWithCache } from '../src/runtime/supervision/warm-up/code-cache.js';

const path = fileURLToPath(packageFiles.raftNode());
// Node.js applies source maps, also for coverage reports, only to the files that it loads itself.
if (process.sourceMapsEnabled || 'NODE_V8_COVERAGE' in process.env) require(path);
else {
  workerData.code = compileWithCache(path, workerData.codeCache);
  workerData.code.run();
}
