/** Explains a failure on an old Node.js. Like `main.ts`, this module keeps to the syntax of Node.js 12. */

/**
 * Returns the line that names the required version, or null if this version is supported. Print it only after a
 * failure, because many commands work on versions that are not supported.
 */
export function unsupportedNodeLine(): string | null {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) return null;
  return `error: electorate needs Node.js ^20.19.0 || >=22.12.0, got ${process.versions.node}`;
}
