/** Pointer gestures on the diagram: a click selects a node, a drag cuts a link, and a loop partitions. */
import type { NodePosition } from './layout.js';

interface Gestures {
  readonly onSelect: (id: string) => void;
  readonly onCut: (from: string, to: string) => void;
  readonly onPartition: (ids: readonly string[]) => void;
}

/** Installs the gesture handlers. `places` returns the current node positions. */
export function attachGestures(
  svg: SVGSVGElement,
  places: () => readonly NodePosition[],
  on: Gestures,
): void {
  const path = svg.querySelector('.gesture') as SVGPathElement;
  let points: [number, number][] = [];
  let from: NodePosition | undefined;

  const pointOf = ({ clientX, clientY }: PointerEvent | Touch): [number, number] => {
    const { left, top } = svg.getBoundingClientRect();
    return [clientX - left, clientY - top];
  };
  const nodeAt = ([x, y]: readonly [number, number]): NodePosition | undefined =>
    places().find((place) => Math.hypot(place.x - x, place.y - y) < place.radius + 10);
  const end = (): void => {
    points = [];
    path.setAttribute('d', '');
  };

  // Browsers ignore `touch-action` inside an SVG, and would scroll on a vertical drag from a node.
  svg.addEventListener(
    'touchstart',
    (event) => {
      const touch = event.touches.item(0);
      if (touch !== null && nodeAt(pointOf(touch)) !== undefined) event.preventDefault();
    },
    { passive: false },
  );
  svg.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    points = [pointOf(event)];
    from = nodeAt(pointOf(event));
    svg.setPointerCapture(event.pointerId);
  });
  svg.addEventListener('pointermove', (event) => {
    if (points.length === 0) return;
    points.push(pointOf(event));
    const drawn = from === undefined ? points : [[from.x, from.y], pointOf(event)];
    path.setAttribute('d', `M${drawn.map((point) => point.join(' ')).join('L')}`);
  });
  svg.addEventListener('pointerup', (event) => {
    const to = nodeAt(pointOf(event));
    if (from !== undefined && to !== undefined) {
      if (from.id === to.id) on.onSelect(to.id);
      else on.onCut(from.id, to.id);
    } else if (from === undefined) {
      const inside = places().filter(({ x, y }) => isInside(points, x, y));
      if (inside.length > 0 && inside.length < places().length) on.onPartition(inside.map(({ id }) => id));
    }
    end();
  });
  svg.addEventListener('pointercancel', end);
  svg.addEventListener('keydown', (event) => {
    const id = (event.target as Element).getAttribute('data-node');
    if (id === null || (event.key !== 'Enter' && event.key !== ' ')) return;
    event.preventDefault();
    event.stopPropagation();
    on.onSelect(id);
  });
}

/** A point is inside a polygon if a ray from it to the left crosses an odd number of edges. */
function isInside(loop: readonly (readonly [number, number])[], x: number, y: number): boolean {
  let inside = false;
  for (const [at, [ax, ay]] of loop.entries()) {
    const [bx, by] = loop[(at + 1) % loop.length] as readonly [number, number];
    if (ay > y !== by > y && x > ax + ((y - ay) * (bx - ax)) / (by - ay)) inside = !inside;
  }
  return inside;
}
