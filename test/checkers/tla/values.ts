/**
 * TLA+ values: an array is a sequence and an object is a record. Strings have no spaces, and numbers are
 * integers.
 */
export type Value = string | number | boolean | Value[] | Set<Value> | Fields;

export interface Fields {
  [name: string]: Value;
}

/**
 * Encodes a value for `Lines.java`: each token begins with its kind, and a collection gives its size before
 * its members.
 */
export function encode(value: Value): string {
  if (typeof value === 'string') return `"${value}`;
  if (typeof value === 'number') return `#${value}`;
  if (typeof value === 'boolean') return `?${Number(value)}`;
  if (Array.isArray(value)) return `<${value.length} ${value.map(encode).join(' ')}`;
  if (value instanceof Set) return `{${value.size} ${[...value].map(encode).join(' ')}`;
  const names = Object.keys(value);
  return names.reduce((text, name) => `${text} ${name} ${encode(value[name] ?? '')}`, `[${names.length}`);
}

/** Formats a value in TLA+ syntax. */
export function show(value: Value): string {
  if (typeof value === 'string') return `"${value}"`;
  if (typeof value !== 'object') return String(value).toUpperCase();
  if (Array.isArray(value)) return `<<${value.map(show).join(', ')}>>`;
  if (value instanceof Set) return `{${[...value].map(show).join(', ')}}`;
  const fields = Object.entries(value).map(([name, field]) => `${name} |-> ${show(field)}`);
  return `[${fields.join(', ')}]`;
}
