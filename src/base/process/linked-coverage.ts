/**
 * Keeps `node --test --experimental-test-coverage` working on Node.js 20 when the package is linked. That version
 * applies the source maps of all files outside `node_modules`, and crashes on some of ours: it miscounts the
 * offsets of lines, and assumes that a function has one source. Importing this module takes effect for the thread,
 * so each entry point imports it, most of them through `launch.ts`.
 */
import { readdirSync, statSync } from 'node:fs';
import { Module } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const emptyMap = btoa(JSON.stringify({ version: 3, sources: [], names: [], mappings: '' }));
/** In two parts, or Node.js would take it for the comment of this file. */
const mapComment = ['//#', `sourceMappingURL=data:application/json;base64,${emptyMap}`].join(' ');

/** Node.js forgets the source map of a module that is garbage-collected. */
const placeholders: Module[] = [];

const linked = findLinkedDist();
if (linked !== null) {
  hideFromCoverage(linked);
  // Again for the modules that are loaded later. A thread that is terminated has no such event.
  process.once('exit', () => hideFromCoverage(linked));
}

/** Returns our `dist` folder if the test runner of Node.js 20 would apply its source maps, or else null. */
function findLinkedDist(): string | null {
  const { NODE_TEST_CONTEXT: runner, NODE_V8_COVERAGE: coverage } = process.env;
  if (!process.versions.node.startsWith('20.') || !coverage) return null;
  if (runner === undefined && !process.execArgv.includes('--experimental-test-coverage')) return null;
  // In an application's bundle, the URL is another one, or missing.
  const [, url] = /^(.*\/dist)\/src\/base\/[\w/-]+\.js$/u.exec(import.meta.url) ?? [];
  return url === undefined || url.includes('/node_modules/') ? null : fileURLToPath(url);
}

/**
 * Leaves our files out of this thread's coverage, as if they were installed. For each file it compiles a blank module of
 * the same name, whose map is empty. The coverage report uses the last map of a file.
 */
function hideFromCoverage(dist: string): void {
  for (const folder of [join(dist, 'src'), join(dist, 'workers')])
    for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
      if (name.endsWith('.js.map')) compileBlank(join(folder, name.slice(0, -'.map'.length)));
}

function compileBlank(file: string): void {
  const placeholder = new Module(file) as Module & { _compile(source: string, file: string): void };
  // Every offset in the real file must lie on a line of this one.
  const blank = ' '.repeat(statSync(file).size);
  // oxlint-disable-next-line no-underscore-dangle
  placeholder._compile(`${blank}\n${mapComment}`, file);
  placeholders.push(placeholder);
}
