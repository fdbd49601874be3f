/** Set operations on time intervals. No side effects. */

/** A time interval in ms on one clock, with `fromMs < untilMs`. */
export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Returns the union as sorted, disjoint spans. */
export function unionOf(spans: readonly Span[]): Span[] {
  const joined: { fromMs: number; untilMs: number }[] = [];
  for (const { fromMs, untilMs } of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (untilMs <= fromMs) continue;
    if (last !== undefined && fromMs <= last.untilMs) last.untilMs = Math.max(last.untilMs, untilMs);
    else joined.push({ fromMs, untilMs });
  }
  return joined;
}

/** Returns the intersection of two sets of spans. */
export function commonOf(a: readonly Span[], b: readonly Span[]): Span[] {
  const others = unionOf(b);
  return unionOf(a).flatMap((span) =>
    others
      .map((other) => ({
        fromMs: Math.max(span.fromMs, other.fromMs),
        untilMs: Math.min(span.untilMs, other.untilMs),
      }))
      .filter(({ fromMs, untilMs }) => untilMs > fromMs),
  );
}

/** Returns the parts of `spans` that are not in `cut`. */
export function without(spans: readonly Span[], cut: readonly Span[]): Span[] {
  let left = unionOf(spans);
  for (const hole of unionOf(cut)) {
    left = left.flatMap(({ fromMs, untilMs }) => [
      { fromMs, untilMs: Math.min(untilMs, hole.fromMs) },
      { fromMs: Math.max(fromMs, hole.untilMs), untilMs },
    ]);
    left = left.filter(({ fromMs, untilMs }) => untilMs > fromMs);
  }
  return left;
}

/** Returns the total length of the spans, counting overlaps once. */
export function lengthOf(spans: readonly Span[]): number {
  return unionOf(spans).reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0);
}
