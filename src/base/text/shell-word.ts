/** Quotes an argument of a command that a user is to paste, if this platform's shell needs that. */
export function shellWord(word: string): string {
  // PowerShell reads a comma as a list.
  if (process.platform === 'win32')
    return /^[\w:./\\=-]+$/u.test(word) ? word : `"${word.replaceAll('"', '""')}"`;
  // A shell expands no tilde that follows a slash.
  return /^(?:[\w@%+=:,./-]|(?<=\/)~)+$/u.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
