/** Replaces a property for a while. */

export type Replacement = readonly [holder: object, name: string, value: unknown];

/** Returns a function that restores the property. */
export function replace([holder, name, value]: Replacement): () => void {
  const original = Reflect.getOwnPropertyDescriptor(holder, name);
  Reflect.defineProperty(holder, name, { value, configurable: true, writable: true });
  return () =>
    original ? Reflect.defineProperty(holder, name, original) : Reflect.deleteProperty(holder, name);
}

/** Like `replace`, but keeps a value that the user's test sets meanwhile, such as a mock. */
export function replaceDuringTest([holder, name, value]: Replacement): () => void {
  const restore = replace([holder, name, value]);
  return () => {
    if (Reflect.get(holder, name) === value) restore();
  };
}
