/** Replaces a property for a while. */
import { builtinModules, syncBuiltinESMExports } from 'node:module';

export type Replacement = readonly [holder: object, name: string, value: unknown, kind?: 'getter'];

/** Returns a function that restores the property. */
export function replace([holder, name, value, kind]: Replacement): () => void {
  const original = Reflect.getOwnPropertyDescriptor(holder, name);
  // The audit replaces each clock for each call, and an assignment is much faster than a definition.
  if (kind === undefined && original?.writable === true) {
    Reflect.set(holder, name, value);
    return () => void Reflect.set(holder, name, original.value);
  }
  const content = kind === 'getter' ? { get: value as () => unknown } : { value, writable: true };
  Reflect.defineProperty(holder, name, { ...content, configurable: true });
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

/** Returns a function that reads a property of its `this` as it does now, also once the property is replaced. */
export function getterOf(holder: object, name: string): () => unknown {
  const { get, value } = Reflect.getOwnPropertyDescriptor(holder, name) ?? {};
  const parent = Reflect.getPrototypeOf(holder);
  return get ?? (value === undefined && parent !== null ? getterOf(parent, name) : () => value);
}

/**
 * Replaces named exports of built-in modules for good, as ES modules see them. Node.js can only update all of these at
 * once, which would make the present mocks of a test permanent too, so those are lifted meanwhile.
 */
export async function replaceNamedExports(replacements: () => Replacement[]): Promise<void> {
  const loaded = (Reflect.get(process, 'moduleLoadList') ?? []) as string[];
  const ids = builtinModules.filter((id) => loaded.includes(`NativeModule ${id}`));
  const modules = await Promise.all(ids.map((id) => import(`node:${id}`)));
  const undo: (() => void)[] = [];
  for (const { default: holder, ...named } of modules)
    for (const [name, value] of Object.entries(named))
      if (typeof value === 'function' && holder[name] !== value) undo.push(replace([holder, name, value]));
  undo.push(...replacements().map(replace));
  syncBuiltinESMExports();
  for (const restore of undo.toReversed()) restore();
}
