/** HTML from templates in which every value is escaped, unless it is markup itself. */

import { escapeMarkup } from './browser/escape.js';

/** Text that may stand in HTML as it is. Made by {@link markup} and {@link trusted} only. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Value = string | number | Markup | readonly Markup[];

/** `` markup`<p>${anything}</p>` ``: safe in elements and in quoted attributes; lists of markup are joined. */
export function markup(strings: TemplateStringsArray, ...values: readonly Value[]): Markup {
  return new Markup(strings.reduce((text, part, i) => text + textOf(values[i - 1] ?? '') + part));
}

/** Markup from text that this program made itself: SVG, style sheets, scripts. Never from a result. */
export function trusted(text: string): Markup {
  return new Markup(text);
}

function textOf(value: Value): string {
  if (value instanceof Markup) return value.text;
  if (typeof value === 'object') return value.map(({ text }) => text).join('');
  return escapeMarkup(value);
}
