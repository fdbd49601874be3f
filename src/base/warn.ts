/** Emits the package's process warnings. */
import { briefText } from './text/plain-text.js';

const maxWarningLength = 2_000;

/** Emits an `ElectorateWarning`. The message may quote a user's text, so it is shortened and loses its control codes. */
export function warn(message: string): void {
  process.emitWarning(briefText(message, maxWarningLength), 'ElectorateWarning');
}
