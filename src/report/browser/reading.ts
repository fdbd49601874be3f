/**
 * Lets the user inspect a chart with the pointer or keyboard: a cursor highlights one point and a tooltip
 * describes it.
 */
import type { PageData } from './data.js';
import { demand } from './elements.js';

/**
 * Makes a `<figure>` interactive. Without JavaScript, the figure remains a static image.
 *
 * @param open called with the index of the election to show
 */
export function attachReading(
  figure: HTMLElement,
  { points, places }: PageData['charts'][number],
  open: (election: number) => void,
): void {
  const plot = demand<HTMLElement>(figure, '.plot-area');
  const tip = demand<HTMLElement>(figure, '.tip');
  const drawings = [...plot.querySelectorAll('svg')];
  const last = points.length - 1;
  if (last < 0) return;
  let at = -1;

  /** Returns the drawing that is visible at the current width, and the factor by which it is scaled. */
  const shown = (): {
    readonly svg: SVGSVGElement;
    readonly places: readonly number[];
    readonly scale: number;
  } => {
    const index = Math.max(
      0,
      drawings.findIndex((svg) => svg.getBoundingClientRect().width > 0),
    );
    const svg = drawings[index] as SVGSVGElement;
    return {
      svg,
      places: places[index] ?? [],
      scale: svg.getBoundingClientRect().width / svg.viewBox.baseVal.width,
    };
  };
  const moveTo = (point: number): void => {
    at = Math.max(0, Math.min(last, point));
    const [text, election] = points[at] ?? ['', null];
    plot.setAttribute('aria-valuenow', String(at + 1));
    plot.setAttribute('aria-valuetext', text);
    tip.textContent = text;
    tip.classList.toggle('opens', election !== null);
    tip.hidden = false;
    const { svg, places: drawn, scale } = shown();
    const x = drawn[2 * at] ?? 0;
    const y = drawn[2 * at + 1] ?? 0;
    const cursor = svg.querySelector('.cursor') ?? svg.appendChild(makeCursor());
    cursor.setAttribute('cx', String(x));
    cursor.setAttribute('cy', String(y));
    // Place the tooltip above the point, or below it if it does not fit, and keep it inside the chart.
    const left = Math.max(0, Math.min(plot.clientWidth - tip.offsetWidth, x * scale - tip.offsetWidth / 2));
    const above = y * scale - tip.offsetHeight - 14;
    tip.style.transform = `translate(${left}px, ${above < -20 ? y * scale + 14 : above}px)`;
  };
  const openHere = (): void => {
    const election = points[at]?.[1] ?? null;
    if (election !== null) open(election);
  };
  const nearest = (event: MouseEvent): number => {
    const { svg, places: drawn, scale } = shown();
    const box = svg.getBoundingClientRect();
    const px = (event.clientX - box.left) / scale;
    const py = (event.clientY - box.top) / scale;
    let best = 0;
    let least = Number.POSITIVE_INFINITY;
    for (let point = 0; point <= last; point += 1) {
      // Weight horizontal distance more, because on a curve the user points at a time rather than a height.
      const distance = ((drawn[2 * point] ?? 0) - px) ** 2 + ((drawn[2 * point + 1] ?? 0) - py) ** 2 / 4;
      if (distance < least) [best, least] = [point, distance];
    }
    return best;
  };

  plot.tabIndex = 0;
  plot.setAttribute('role', 'slider');
  plot.setAttribute('aria-valuemin', '1');
  plot.setAttribute('aria-valuemax', String(last + 1));
  plot.setAttribute('aria-valuenow', '1');
  plot.setAttribute('aria-valuetext', points[0]?.[0] ?? '');
  plot.addEventListener('focus', () => {
    if (plot.matches(':focus-visible')) moveTo(at);
  });
  const hide = (): void => {
    tip.hidden = true;
    for (const cursor of plot.querySelectorAll('.cursor')) cursor.remove();
  };
  plot.addEventListener('blur', hide);
  plot.addEventListener('pointerleave', ({ pointerType }) => {
    // Touch input fires `pointerleave` after every tap, so only a mouse hides the tooltip.
    if (pointerType === 'mouse') hide();
  });
  plot.addEventListener('keydown', (event) => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const target = afterKey(event.key, at, last);
    if (target !== null) moveTo(target);
    else if (event.key === 'Enter' || event.key === ' ') openHere();
    else return;
    event.preventDefault();
  });
  plot.addEventListener('pointermove', (event) => {
    if (event.pointerType === 'mouse') moveTo(nearest(event));
  });
  plot.addEventListener('click', (event) => {
    // On a touch screen, the first tap shows the tooltip and the second opens the election. A mouse has
    // already hovered over the point.
    const isKnown = nearest(event) === at && !tip.hidden;
    moveTo(nearest(event));
    if (isKnown) openHere();
  });
}

function makeCursor(): SVGElement {
  const cursor = document.createElementNS('http://www.w3.org/2000/svg', 'circle');
  cursor.setAttribute('class', 'cursor');
  cursor.setAttribute('r', '9');
  return cursor;
}

/** Returns the index of the point that a navigation key moves to, or null for any other key. */
function afterKey(key: string, at: number, last: number): number | null {
  const page = Math.max(1, Math.round(last / 10));
  const steps: Readonly<Record<string, number>> = {
    ArrowRight: 1,
    ArrowUp: 1,
    ArrowLeft: -1,
    ArrowDown: -1,
    PageUp: page,
    PageDown: -page,
    Home: -last,
    End: last,
  };
  const step = steps[key];
  return step === undefined ? null : Math.max(0, at) + step;
}
