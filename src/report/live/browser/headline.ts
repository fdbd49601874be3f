/** Shortens a line of the event log to a headline. It works on the text, because recordings store nothing else. */

/** Returns the first sentence, within two lines of 80 columns. The explanation of an election has its latency already. */
export function headlineOf(line: string): string {
  const [sentence = ''] = line.replace(/^Election latency [^:]*: /u, '').split(/(?<=\.) (?=[A-Z])/u);
  if (/^.{0,80}(?: .{1,80})?$/u.test(sentence)) return sentence;
  return `${/^.{0,80}(?= )(?: .{1,78}(?= ))?/u.exec(sentence)?.[0] ?? ''} …`;
}
