/** The ways in which editors, shells and the clipboard change a text file without changing what it says. */

const eachLine = (text: string, change: (line: string) => string): Buffer =>
  Buffer.from(text.split('\n').map(change).join('\n'));
const asPowerShell = (text: string): Buffer =>
  Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');

export const savedVariants: Readonly<Record<string, (text: string) => Buffer>> = {
  'a byte order mark': (text) => Buffer.from(`\uFEFF${text}`),
  'UTF-16 from PowerShell': asPowerShell,
  'big-endian UTF-16': (text) => asPowerShell(text).swap16(),
  CRLF: (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  'trailing spaces': (text) => eachLine(text, (line) => `${line} \t`),
  indentation: (text) => eachLine(text, (line) => `    ${line}`),
  'empty lines': (text) => eachLine(text, (line) => `\n${line}\n`),
  'no final newline': (text) => Buffer.from(text.trimEnd()),
};
