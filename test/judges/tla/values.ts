/** Values of TLA+: an array is a sequence, an object a record. Strings have no spaces, and numbers are whole. */
export type Value = string | number | boolean | Value[] | Set<Value> | Fields;

export interface Fields {
  [name: string]: Value;
}

/** For `Lines.java`: each word begins with its kind, and a collection tells its size before its members. */
export function encode(value: Value): string {
  if (typeof value === 'string') return `"${value}`;
  if (typeof value === 'number') return `#${value}`;
  if (typeof value === 'boolean') return `?${Number(value)}`;
  if (Array.isArray(value)) return `<${value.length} ${value.map(encode).join(' ')}`;
  if (value instanceof Set) return `{${value.size} ${[...value].map(encode).join(' ')}`;
  const names = Object.keys(value);
  return names.reduce((text, name) => `${text} ${name} ${encode(value[name] ?? '')}`, `[${names.length}`);
}

/** As TLA+ writes it. */
export function show(value: Value): string {
  if (typeof value === 'string') return `"${value}"`;
  if (typeof value !== 'object') return String(value).toUpperCase();
  if (Array.isArray(value)) return `<<${value.map(show).join(', ')}>>`;
  if (value instanceof Set) return `{${[...value].map(show).join(', ')}}`;
  const fields = Object.entries(value).map(([name, field]) => `${name} |-> ${show(field)}`);
  return `[${fields.join(', ')}]`;
}
