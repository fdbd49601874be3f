/** Places short labels beside the points of lines. All lengths are in pixels. */

interface Place {
  readonly left: number;
  readonly top: number;
}

const characterWidth = 6.6;
const labelHeight = 10;
const pointRadius = 5;

/** The directions from a point to its label, from the most to the least preferred. */
const directions = [[1, -0.5], [-1, 0.5], [1, 0], [-1, 0], [1, -1], [-1, 1], [0, -1.2], [0, 1.2]] as const; // prettier-ignore

/** Returns the offset of each label's centre. A label avoids lines if it can, and is omitted rather than cover a point or a label. */
export function placeLabels<Point extends Place & { readonly label: string }>(
  lines: readonly (readonly Point[])[],
): { readonly point: Point; readonly dx: number; readonly dy: number }[] {
  const strokes = lines.flatMap((line) =>
    line.flatMap((point, at) => placesBetween(point, line[at + 1] ?? point)),
  );
  const taken = lines.flat().map(({ left, top }) => ({ left, top, reach: pointRadius }));
  return lines.flat().flatMap((point) => {
    const reach = (characterWidth * point.label.length) / 2;
    const [best] = directions
      .flatMap(([across, down]) => {
        const dx = across * (reach + pointRadius + 2);
        const dy = down * labelHeight;
        const isNear = ({ left, top }: Place, x: number, y: number): boolean =>
          Math.abs(point.left + dx - left) < x && Math.abs(point.top + dy - top) < y;
        if (taken.some((other) => isNear(other, reach + other.reach, labelHeight))) return [];
        return { dx, dy, covered: strokes.filter((place) => isNear(place, reach, labelHeight / 2)).length };
      })
      .toSorted((a, b) => a.covered - b.covered);
    if (best === undefined || point.label === '') return [];
    taken.push({ left: point.left + best.dx, top: point.top + best.dy, reach: reach + 2 });
    return { point, dx: best.dx, dy: best.dy };
  });
}

function placesBetween(from: Place, to: Place): Place[] {
  const across = to.left - from.left;
  const down = to.top - from.top;
  const length = Math.ceil(Math.hypot(across, down) / 2);
  return Array.from({ length }, (_, at) => ({
    left: from.left + (across * at) / length,
    top: from.top + (down * at) / length,
  }));
}
