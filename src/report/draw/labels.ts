/** Wraps the names above the rows of a chart, so that long ones fit on a phone. */
import { wrap } from '../render/wrap.js';

/** The size of a bold character in pixels, with some margin. */
const characterWidth = 8;
const lineHeight = 14;

/** Returns the label with line breaks for a chart of this width in pixels. */
export function wrapLabel(label: string, width: number): string {
  return wrap(label, Math.floor(width / characterWidth)).join('\n');
}

/** Returns the pixels that the tallest label needs beyond one line. */
export function extraLabelHeight(rows: readonly { readonly label: string }[], width: number): number {
  return lineHeight * Math.max(0, ...rows.map(({ label }) => wrapLabel(label, width).split('\n').length - 1));
}
