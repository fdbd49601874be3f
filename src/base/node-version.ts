/** Detects an old Node.js. The command line loads this module first, so it keeps to the syntax of Node.js 12. */

/** The lower bound of `engines` in package.json. */
const oldestMajor = 26;

/** Returns a sentence that names the required version, or null if this version is supported. */
export function nodeVersionProblem(): string | null {
  const { node, bun, deno } = process.versions;
  // Bun and Deno report the version that they imitate, and are refused for reasons of their own.
  if (Number.parseInt(node, 10) >= oldestMajor || bun || deno) return null;
  return `electorate needs Node.js ${oldestMajor} or later, got ${node}`;
}
