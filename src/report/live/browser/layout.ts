/** Places the nodes of the diagram on a ring, as large as they can be without overlapping. */

export interface NodePosition {
  readonly id: string;
  readonly x: number;
  readonly y: number;
  readonly radius: number;
}

type Point = readonly [x: number, y: number];

/** A smaller node shows only its name, and neither its role, its term nor its log. */
export const minLabelledRadius = 24;
/** The widest row of a log with its count, and the room that the labels need above and below a node, in px. */
const labelRoom = { width: 108, above: 26, below: 36 };
/** The ring is measured in this many straight pieces. */
const ringPieces = 720;

/** Most frames have the layout of the frame before. */
let latestLayout: { readonly key: string; readonly places: readonly NodePosition[] } | null = null;

/** Places the nodes clockwise from the top. */
export function layoutNodes(ids: readonly string[], width: number, height: number): readonly NodePosition[] {
  const key = JSON.stringify([ids, width, height]);
  if (latestLayout?.key !== key) {
    const sorted = ids.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
    latestLayout = { key, places: largestLayout(sorted, width, height) };
  }
  return latestLayout.places;
}

function largestLayout(ids: readonly string[], width: number, height: number): NodePosition[] {
  const place = (radius: number, size: Point): NodePosition[] => {
    const ring: Point = [width / 2 - radius - 32, (height - labelRoom.above - labelRoom.below) / 2 - radius];
    const points = spreadOnRing(ids.length, ring, size);
    return ids.map((id, at) => {
      const [x, y] = points[at] as Point;
      return {
        id,
        radius,
        x: Math.round(width / 2 + x),
        y: Math.round(labelRoom.above + radius + ring[1] + y),
      };
    });
  };
  for (let radius = width < 500 ? 27 : 36; radius >= minLabelledRadius; radius -= 3) {
    const places = place(radius, [labelRoom.width, 2 * radius + labelRoom.above + labelRoom.below]);
    if (!places.some((a) => places.some((b) => a !== b && nodesOverlap(a, b)))) return places;
  }
  const circumference = Math.PI * Math.min(width, height) * 0.8;
  return place(Math.max(13, Math.min(minLabelledRadius - 1, circumference / ids.length / 2.6)), [1, 1]);
}

/** Returns points on an ellipse with these radii, at equal distances if measured in boxes of this size. */
function spreadOnRing(count: number, [radiusX, radiusY]: Point, [width, height]: Point): Point[] {
  const pointAt = (piece: number): Point => {
    const angle = (2 * Math.PI * piece) / ringPieces;
    return [radiusX * Math.sin(angle), -radiusY * Math.cos(angle)];
  };
  const distances = [0];
  let length = 0;
  for (let piece = 0; piece < ringPieces; piece += 1) {
    const [fromX, fromY] = pointAt(piece);
    const [toX, toY] = pointAt(piece + 1);
    length += Math.hypot((toX - fromX) / width, (toY - fromY) / height);
    distances.push(length);
  }
  return Array.from({ length: count }, (_, at) => {
    const wanted = (length * (at + 0.5 / ringPieces)) / count;
    return pointAt(distances.findLastIndex((distance) => distance <= wanted));
  });
}

/** Whether two labelled nodes touch. A node is as wide as its log only in the rows below its circle. */
function nodesOverlap(a: NodePosition, b: NodePosition): boolean {
  const [dx, dy] = [Math.abs(a.x - b.x), Math.abs(a.y - b.y)];
  if (dy >= 2 * a.radius + labelRoom.above + labelRoom.below) return false;
  // The label of a role, such as `voted for n12`, is wider than the circle.
  const halfWidth = Math.max(a.radius + 5, 40);
  return dx < labelRoom.width / 2 + (dy < labelRoom.below ? labelRoom.width / 2 : halfWidth);
}
