/** HTML templates that escape every interpolated value unless it is already `Markup`. */

import { escapeMarkup } from '../browser/escape.js';

/** A string that is safe to insert into HTML. Only {@link markup} and {@link trusted} create instances. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

type Value = string | number | Markup | readonly Markup[];

/**
 * A template tag that escapes values for use in elements and quoted attributes. Arrays of `Markup` are
 * concatenated.
 */
export function markup(strings: TemplateStringsArray, ...values: readonly Value[]): Markup {
  return new Markup(strings.reduce((text, part, i) => text + textOf(values[i - 1] ?? '') + part));
}

/**
 * Wraps a string without escaping it. Use this only for SVG, CSS and scripts that this program generated,
 * never for data from a result.
 */
export function trusted(text: string): Markup {
  return new Markup(text);
}

function textOf(value: Value): string {
  if (value instanceof Markup) return value.text;
  if (typeof value === 'object') return value.map(({ text }) => text).join('');
  return escapeMarkup(value);
}
