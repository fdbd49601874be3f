/** The buttons, keys and gestures with which the user selects nodes and calls the cluster. */
import { setMarkup } from '../../browser/elements.js';
import { escapeMarkup } from '../../browser/escape.js';
import { actions, unusedName, type Action, type Call } from './actions.js';
import { attachGestures } from './gestures.js';
import { allowedMethods, clock, find, timeline } from './page-state.js';
import { goToPresent, play, replaySlowly, step } from './playback.js';
import { describeNode, type NodePosition } from './scene.js';

/** The node that the user selected. Null selects the current leader. */
export let selectedId: string | null = null;
export const selectedNode = (): string | null => selectedId ?? timeline.viewAt(clock.atMs).leader;
/** The nodes that the user has marked for a cut or a partition. */
export const marked: Set<string> = new Set();
/** Every node id that has appeared, and that a new node therefore cannot have. */
export const used: Set<string> = new Set();

/** Listens to the user. `places` returns where the nodes are drawn in `scene`. */
export function attachControls(scene: SVGSVGElement, places: () => readonly NodePosition[]): void {
  if (allowedMethods.size === 0) document.body.classList.add('watching');
  attachGestures(scene, places, {
    onSelect: (id) => (selectedId = id),
    onCut: (from, to) => void call('cut', from, to),
    onPartition: (ids) => void call('partition', [ids]),
  });
  document.addEventListener('click', ({ target }) => {
    const key = (target as Element).closest('[data-key]')?.getAttribute('data-key');
    if (key != null) press(key);
  });
  document.addEventListener('keydown', (event) => {
    const { key, altKey, ctrlKey, metaKey, target } = event;
    const isTyping = (target as Element).closest('input, select, dialog') !== null;
    const isPressing = key === ' ' && (target as Element).closest('button') !== null;
    if (altKey || ctrlKey || metaKey || isTyping || isPressing || !press(key)) return;
    event.preventDefault();
  });
  find('next').addEventListener('click', () => {
    const next = nextCall();
    if (next === null) return;
    void call(...next.request);
    selectedId = String(next.request[1]);
  });
}

/** Calls a method of the cluster, and shows its error. */
export async function call(...request: Call): Promise<void> {
  if (!allowedMethods.has(request[0])) return;
  if (clock.mode !== 'live') goToPresent();
  const problem = find('problem');
  const response = await fetch('call', { method: 'POST', body: JSON.stringify(request) }).catch(() => null);
  problem.textContent = response?.ok === true ? '' : ((await response?.text()) ?? 'The cluster has stopped.');
}

/** Shows the selected node, and the buttons that apply now. */
export function showControls(): void {
  const id = selectedNode();
  const view = timeline.viewAt(clock.atMs).nodes[id ?? ''];
  find('chosen').textContent =
    id === null || view === undefined ? 'No leader' : describeNode(id, view, clock.atMs);
  const buttonsFor = (to: Action['to'] | undefined): string[] =>
    actions
      .filter((verb) => verb.to === to && allowedMethods.has(verb.call('', '')[0]))
      .map(({ key, name, about }) => buttonMarkup(key, name, about));
  const others = [...marked].filter((other) => other !== id);
  const toNode = buttonsFor(view?.state);
  const toCluster = buttonsFor('cluster');
  if (view !== undefined)
    toNode.push(
      buttonMarkup('m', 'mark', 'mark the node, then cut its link to another node or partition it'),
    );
  if (others.length === 1)
    toNode.push(buttonMarkup('k', `cut ${id}–${others[0]}`, 'cut the link between these two nodes'));
  if (marked.size > 0)
    toCluster.push(buttonMarkup('g', 'partition marked', 'cut all links between marked and unmarked nodes'));
  setMarkup(find('to-node'), toNode.join(''));
  setMarkup(find('to-cluster'), toCluster.join(''));
  const next = nextCall();
  find('next').textContent = next?.label ?? 'No leader';
  find<HTMLButtonElement>('next').disabled = next === null;
}

function buttonMarkup(key: string, name: string, about: string): string {
  return `<button data-key="${key}" title="${about}">${escapeMarkup(name)} <kbd>${key}</kbd></button>`;
}

/** Returns the action of the main button: crash the leader or, without one, restart a crashed node. */
function nextCall(): { readonly label: string; readonly request: Call } | null {
  const cluster = timeline.viewAt(clock.atMs);
  const leader = cluster.leader;
  if (leader !== null) return { label: `Crash ${leader}, the leader`, request: ['crash', leader] };
  const down = Object.keys(cluster.nodes).find((id) => cluster.nodes[id]?.state === 'down');
  return down === undefined ? null : { label: `Restart ${down}`, request: ['restart', down] };
}

function press(key: string): boolean {
  const id = selectedNode();
  const verb = actions.find((each) => each.key === key);
  const other = [...marked].find((each) => each !== id);
  if (verb !== undefined && (id !== null || verb.to === 'cluster')) {
    void call(...verb.call(id ?? '', unusedName(used)));
  } else if (key === 'm' && id !== null) {
    if (!marked.delete(id)) marked.add(id);
  } else if (key === 'k' && id !== null && other !== undefined) void call('cut', id, other);
  else if (key === 'g' && marked.size > 0) void call('partition', [[...marked]]);
  else if (key === ' ' && clock.mode === 'paused') play();
  else if (key === ' ') clock.pause();
  else if (key === 'ArrowLeft') step(-1);
  else if (key === 'ArrowRight') step(1);
  else if (key === 'n') goToPresent();
  else if (key === 'w') replaySlowly();
  else return false;
  return true;
}
