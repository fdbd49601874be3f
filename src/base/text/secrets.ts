/** Keeps secrets out of errors, which end up in logs. */

/** Replaces each private key in PEM format, even one that is cut short, and any PEM text that is encoded in base64. */
export function withoutKeys(text: string): string {
  // `inspect` prints a string of several lines as a sum of strings.
  return text
    .replaceAll(/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----.*?(?:PRIVATE KEY-----|$)/gsu, '<private key>')
    .replaceAll(/LS0tLS1CRUdJTi(?:[\w+/=\\\r\n]|' \+\s+')*/gu, '<PEM in base64>');
}

/** Returns what an error may show of a value that may be a secret in any encoding. */
export function withoutContent(value: unknown): unknown {
  if (typeof value === 'string') return `a string of ${value.length} characters`;
  return Object(value) === value ? Object.prototype.toString.call(value) : value;
}
