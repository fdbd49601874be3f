/** Finds and runs the scripts of the README and of the pages on scripts. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const readme = [
  'README.md',
  'docs/benchmark.md',
  'docs/scripts.md',
  'docs/state-machines.md',
  'docs/stress.md',
  'docs/internals/architecture.md',
  'docs/internals/protocol.md',
]
  .map((page) => readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8'))
  .join('');

/** The code between two markers. */
export function codeBlock(name: string): string {
  const block = new RegExp(`<!-- ${name} -->\\s*\`\`\`\\w*\\n(.*?)\`\`\``, 'su').exec(readme)?.[1];
  if (block === undefined) throw new Error(`no page has the block ${name}`);
  return block;
}

/** The output of a script. */
export async function runScript(script: string): Promise<string> {
  // Inside the package its own name resolves to what `npm pack` exports. In any other folder of `dist`, the
  // script would make the build look stale.
  const folder = fileURLToPath(new URL(`../joined/readme-${process.pid}/`, import.meta.url));
  await mkdir(folder, { recursive: true });
  try {
    await writeFile(`${folder}script.mjs`, script);
    return (await promisify(execFile)(process.execPath, [`${folder}script.mjs`])).stdout;
  } finally {
    await rm(folder, { recursive: true });
  }
}
