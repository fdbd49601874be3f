/** The error that the parser throws for a malformed file of pauses. `read.ts` turns it into `invalidOption`. */
import { briefText } from '../../base/text/plain-text.js';

/** The message is a clause that gives the cause. */
export class UnreadablePauses extends Error {}

/** Quotes a part of the file for a message. */
export function quoted(text: string): string {
  return `"${briefText(text, 60)}"`;
}

/** Ends the reading of a file. */
export function refuse(cause: string): never {
  throw new UnreadablePauses(cause);
}

/** The remedy for every doubt about a column or a unit of a table. */
export const headerAdvice =
  'write a header with the units of your values, such as start_s,duration_ms or start_s,duration_s';
