/**
 * A build step that writes the entry points for `require`, and their types. Node.js itself loads the ES modules for
 * `require` too (the condition `module-sync`), but Jest has a `require` of its own that cannot.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { bundleAsCommonJs } from './pack-modules.js';

/** @param entries The ES modules that the package exports, as paths from the root. */
export async function packCommonJs(root: string, entries: readonly string[]): Promise<void> {
  shareErrorClass(join(root, 'dist/src/base/errors.js'));
  for (const entry of entries) {
    const stem = join(root, entry.slice(0, -'.js'.length));
    const from = `./${basename(entry)}`;
    const hasDefault = /^export default /mu.test(readFileSync(`${stem}.d.ts`, 'utf8'));
    writeFileSync(`${stem}.d.cts`, typesOf(from, hasDefault));
    // A second copy of the lab would be larger than all other entry points together.
    if (entry.includes('/lab/')) writeFileSync(`${stem}.cjs`, `module.exports = require('${from}');\n`);
    else
      await bundleAsCommonJs(dirname(stem), {
        absWorkingDir: root,
        entryPoints: [entry],
        outfile: `${stem}.cjs`,
        packages: 'external',
        minifyWhitespace: true,
        lineLimit: 120,
        sourcemap: false,
        // esbuild annotates only the named exports for static analysis.
        footer: { js: hasDefault ? '0 && (exports.__esModule = true, exports.default = null);' : '' },
      });
  }
}

/** Each bundle has a copy of `ElectorateError`. All of them use the one that was loaded first. */
function shareErrorClass(file: string): void {
  const text = readFileSync(file, 'utf8');
  const share = "ElectorateError = globalThis[Symbol.for('electorate.ElectorateError')] ??= ElectorateError;";
  // On the last line of the class, so that the source map stays valid.
  const changed = text.replace(/^export class ElectorateError [^]*?^\}/mu, `$& ${share}`);
  if (changed === text) throw new Error(`Expected the class ElectorateError in ${file}`);
  writeFileSync(file, changed);
}

/** Re-exports the declarations, because TypeScript would take two copies of a class for different types. */
function typesOf(from: string, hasDefault: boolean): string {
  const clauses = hasDefault ? ['*', '{ default }'] : ['*'];
  const comment =
    '// @ts-ignore With `"module": "node16"`, TypeScript does not know that `require` loads ES modules.';
  return clauses.map((clause) => `${comment}\nexport ${clause} from '${from}';\n`).join('');
}
