/**
 * Frames a drawing as an SVG file that looks the same in a browser and elsewhere. librsvg, resvg and ImageMagick know
 * no CSS variables and no font `system-ui`, so a file has the literal colours of light mode and names common fonts.
 */
import { escapeMarkup } from '../browser/escape.js';
import { colours, patternDefs, signCss } from '../draw/palette.js';

interface Drawing {
  readonly title: string;
  readonly viewBox: readonly [x: number, y: number, width: number, height: number];
  readonly fontSize: number;
  /** Rules in addition to those of the timeline's symbols. */
  readonly css?: string;
  /** SVG elements, which begin with the background. */
  readonly content: string;
}

/** Without quotes, because resvg skips a quoted name in a list. */
const fonts = 'system-ui, Segoe UI, Helvetica, Arial, Liberation Sans, DejaVu Sans, sans-serif';

/** Returns the text of the file. */
export function svgFile({ title, viewBox, fontSize, css = '', content }: Drawing): string {
  const [, , width, height] = viewBox;
  return withLiteralColours(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="${viewBox.join(' ')}" width="${width}" height="${height}" role="img" aria-labelledby="title" font-size="${fontSize}" fill="var(--ink)" color="var(--ink)">
<title id="title">${escapeMarkup(title)}</title>
<style>${signCss}${css}
text { font-family: ${fonts}; white-space: pre; }</style>
<defs>${patternDefs}</defs>
${content}
</svg>
`);
}

/** Replaces the variables in tags and in the style sheet. The text between tags may be a user's, and stays as it is. */
function withLiteralColours(svg: string): string {
  return svg.replaceAll(/<style>[^<]*|<[^>]*>/gu, (markup) =>
    markup.replaceAll(/var\(--(\w+)\)/gu, (variable, name: string) => colours[name]?.[0] ?? variable),
  );
}
