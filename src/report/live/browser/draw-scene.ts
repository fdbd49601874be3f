/** Updates the page's SVG from a scene. Unchanged elements stay, so that a node keeps keyboard focus. */
import { setMarkup } from '../../browser/elements.js';
import { sceneOf } from './scene.js';
import type { NodePosition } from './layout.js';
import type { SceneOptions } from './scene.js';
import type { ClusterTimeline } from './timeline.js';

/** Draws links and messages into the first group of `svg`, and nodes into the second. Returns the nodes. */
export function drawScene(
  svg: SVGSVGElement,
  timeline: ClusterTimeline,
  options: SceneOptions,
): readonly NodePosition[] {
  const { between, nodes } = sceneOf(timeline, options, svg.clientWidth, svg.clientHeight);
  const [behind, front] = svg.children as unknown as [SVGGElement, SVGGElement];
  setMarkup(behind, between.join(''));
  behind.style.setProperty('--flown', `${(-(options.atMs * 0.05) % 16).toFixed(1)}px`);
  for (const group of front.querySelectorAll('[data-node]')) {
    if (!nodes.some(({ id }) => id === group.getAttribute('data-node'))) group.remove();
  }
  for (const [at, { id, x, y, classes, label, markup }] of nodes.entries()) {
    const group = front.querySelector(`[data-node="${CSS.escape(id)}"]`) ?? addNode(front, id, at);
    const attributes = {
      class: classes,
      transform: `translate(${x} ${y})`,
      'aria-label': label,
      'aria-pressed': String(options.selected === id),
    };
    for (const [name, value] of Object.entries(attributes)) {
      if (group.getAttribute(name) !== value) group.setAttribute(name, value);
    }
    setMarkup(group, markup);
  }
  return nodes;
}

function addNode(parent: SVGGElement, id: string, at: number): Element {
  const group = document.createElementNS('http://www.w3.org/2000/svg', 'g');
  for (const [name, value] of [['data-node', id], ['role', 'button'], ['tabindex', '0']] as const) group.setAttribute(name, value); // prettier-ignore
  parent.insertBefore(group, parent.children[at] ?? null);
  return group;
}
