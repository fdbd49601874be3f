/** Compares what the same programs did on two builds. */

/** What the programs did on one build. */
export interface Behavior {
  /** Each program's outcome as JSON, and its warnings. */
  readonly runs: Record<string, { readonly outcome: string; readonly warnings: readonly string[] }>;
  /** For each kind of event, result and error, and each object inside them: its fields, with their types but `null`. */
  readonly fields: Record<string, Record<string, string[]>>;
}

/** Lists what can break a program of the old build. Fewer or reworded warnings and new fields cannot. */
export function differences(old: Behavior, now: Behavior): string[] {
  const found: string[] = [];
  for (const [name, before] of Object.entries(old.runs)) {
    const { outcome, warnings = [] } = now.runs[name] ?? {};
    if (outcome !== before.outcome) found.push(`${name}: ${before.outcome} is now ${outcome}`);
    if (warnings.length > before.warnings.length) found.push(`${name}: warns: ${warnings.join(' ')}`);
  }
  for (const [path, before] of Object.entries(old.fields)) {
    const fields = now.fields[path];
    // Timing can leave a list empty or a field null. An object that is gone shows as a field of its parent.
    if (fields === undefined) continue;
    for (const [key, oldTypes] of Object.entries(before)) {
      const types = fields[key];
      if (types === undefined) found.push(`${path}.${key} is gone`);
      else if (oldTypes.length > 0 && types.some((type) => !oldTypes.includes(type)))
        found.push(`${path}.${key}: ${oldTypes.join(' or ')} is now ${types.join(' or ')}`);
    }
  }
  return found;
}
