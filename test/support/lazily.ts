/** Returns a function that computes a value on its first call, because a quick file cannot await at the top level. */
export function lazily<Value>(compute: () => Promise<Value>): () => Promise<Value> {
  let value: Promise<Value> | undefined;
  return () => (value ??= compute());
}
