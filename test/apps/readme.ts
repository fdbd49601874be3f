/** Finds the code blocks of the README and the other pages of the manual, and runs their scripts. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { pages } from '../../tools/docs.js';

export interface Block {
  /** The path of the page, from the project's root. */
  readonly page: string;
  readonly language: string;
  /** From `<!-- name -->` above the block, or else from a file name in a comment at its top. */
  readonly name: string | undefined;
  readonly text: string;
}

const root = new URL('../../../', import.meta.url);
const fenced = /(?:^ *<!-- ([\w -]+) -->\s*\n)?^( *)```(\w*)\n(.*?)^ *```$/gmsu;
const fileName = /^(?:#!.*\n)?(?:\/\/|#) (\S+)\n/u;

/** Every fenced block of the pages that are written by hand, in order. */
export const blocks: readonly Block[] = pages.flatMap(blocksOf);

/** Returns the fenced blocks of a page. */
export function blocksOf(page: URL): Block[] {
  return [...readFileSync(page, 'utf8').matchAll(fenced)].map(
    ([, marker, indent, language = '', text = '']) => ({
      page: page.href.slice(root.href.length),
      language,
      name: marker ?? fileName.exec(text)?.[1],
      text: text.replaceAll(new RegExp(`^${indent}`, 'gmu'), ''),
    }),
  );
}

/** Returns the text of the block that has this name. */
export function codeBlock(name: string): string {
  const found = blocks.find((block) => block.name === name);
  if (found === undefined) throw new Error(`No page has the block ${name}`);
  return found.text;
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
