/**
 * The colours, patterns and shapes of all charts. Lines also differ by letters and dashes, areas by patterns,
 * and marks by shapes and letters, so a chart stays readable in black and white.
 */
import type { BlameCause, Phases } from '../../lab/result/format/election.js';
import { causeWords, phaseWords } from '../words.js';

/** Each colour in light and in dark mode. Drawings name a colour as a CSS variable, such as `var(--ink)`. */
export const colours: Readonly<Record<string, readonly [light: string, dark: string]>> = {
  paper: ['#ffffff', '#11161c'],
  panel: ['#f5f7f9', '#19212a'],
  ink: ['#16202c', '#e8edf2'],
  muted: ['#566273', '#a3b0bf'],
  grid: ['#dfe3e8', '#2f3a46'],
  alert: ['#9d1c4a', '#ff8fb1'],
  s0: ['#0a58a8', '#74b6ff'],
  s1: ['#a84608', '#f3a35c'],
  s2: ['#0d6e5c', '#5fd0b5'],
  s3: ['#9d1c4a', '#ff8fb1'],
  s4: ['#6b3fa0', '#c3a0ff'],
  s5: ['#7a5a00', '#e3c14f'],
  s6: ['#00707f', '#62d2e6'],
  s7: ['#4a5563', '#b7c2cf'],
  detect: ['#cfdbe9', '#2d4560'],
  warning: ['#fdf3d7', '#3a3113'],
  good: ['#0d6e5c', '#5fd0b5'],
};

/** The CSS that gives a page these variables, in the reader's mode. */
export const paletteCss: string = `
:root { ${variablesOf(0)} }
@media (prefers-color-scheme: dark) { :root { ${variablesOf(1)} } }`;

function variablesOf(mode: 0 | 1): string {
  return Object.entries(colours)
    .map(([name, values]) => `--${name}: ${values[mode]};`)
    .join(' ');
}

/** The CSS for the symbols of timelines. */
export const signCss: string = `
.lane { stroke: var(--grid); }
.write { stroke: var(--s5); stroke-width: 7; }
.request { stroke: var(--muted); }
.granted { stroke: var(--good); stroke-width: 2; }
.refused { stroke: var(--alert); stroke-width: 1.6; stroke-dasharray: 4 3; }
.suspicion, .round, .known { stroke: var(--ink); stroke-width: 1.6; fill: var(--paper); }
.elected, .ready { stroke: var(--ink); stroke-width: 1.6; fill: var(--s0); }`;

const paletteSize = 8;
/** Steps of this angle never repeat a hue, and keep neighbours far apart. */
const goldenAngle = 137.5;

/** Returns the CSS colour of a series. No two series share one, and null gives a colour that stands for none. */
export function seriesColour(series: number | null): string {
  if (series === null) return 'var(--ink)';
  if (series < paletteSize) return `var(--s${series})`;
  return `hsl(${Math.round(series * goldenAngle) % 360}, 70%, 44%)`;
}

/** The SVG `stroke-dasharray` for each origin of a curve. */
export const dashes: Readonly<Record<'measured' | 'computed' | 'published', string>> = {
  measured: 'none',
  computed: '7 4',
  published: '1 4',
};

/** The colour and fill pattern of each phase. A pattern is an SVG path in a 6 × 6 tile. */
const patterns: Readonly<Record<keyof Phases, readonly [colour: string, pattern: string]>> = {
  detect: ['var(--detect)', ''],
  lostRounds: ['var(--alert)', 'M0 0L6 6M6 0L0 6'],
  preVote: ['var(--s0)', 'M-1 1L1 -1M0 6L6 0M5 7L7 5'],
  vote: ['var(--s0)', 'M0 3H6M3 0V6M0 0H6M0 0V6'],
  establish: ['var(--s5)', 'M0 2H6'],
  ready: ['var(--good)', 'M3 0V6'],
};

/** The phase patterns as `<defs>` content. Include this once per document. */
export const patternDefs: string = Object.entries(patterns)
  .map(
    ([phase, [colour, pattern]]) =>
      `<pattern id="phase-${phase}" width="6" height="6" patternUnits="userSpaceOnUse">` +
      `<rect width="6" height="6" style="fill:var(--paper)"/>` +
      `<rect width="6" height="6" style="fill:${colour};opacity:${pattern === '' ? '1' : '0.16'}"/>` +
      `<path d="${pattern}" style="stroke:${colour};stroke-width:1.7;fill:none"/></pattern>`,
  )
  .join('');

/**
 * Returns the label, letter, fill and legend swatch of a phase or cause. The document must include {@link
 * patternDefs}.
 */
export function styleOf(part: keyof Phases | BlameCause): {
  readonly words: string;
  readonly letter: string;
  readonly fill: string;
  readonly swatch: string;
} {
  const [letter, words, fill] =
    part in patterns
      ? (['', phaseWords[part as keyof Phases], `url(#phase-${part})`] as const)
      : ([
          ...causeWords[part as BlameCause].slice(0, 2),
          `var(${causeWords[part as BlameCause][2]})`,
        ] as const);
  const text = `<text x="14" y="10" text-anchor="middle" style="fill:var(--paper);font-size:11px;font-weight:700">${letter}</text>`;
  return {
    words,
    letter,
    fill,
    swatch: `<rect width="28" height="12" style="fill:${fill}"/>${letter === '' ? '' : text}`,
  };
}
