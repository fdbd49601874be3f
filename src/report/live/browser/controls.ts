/** The buttons, keys and gestures with which the user selects nodes and calls the cluster. */
import { demand, setMarkup } from '../../browser/elements.js';
import { escapeMarkup } from '../../browser/escape.js';
import { unusedName, type Call } from './actions.js';
import { commandOfKey, controlsOf, type Command, type Controls } from './commands.js';
import { sendCall } from './connection.js';
import { attachGestures } from './gestures.js';
import { allowedMethods, clock, find, server, timeline } from './page-state.js';
import { goToPresent, playbackCommand } from './playback.js';
import type { NodePosition } from './layout.js';
import { describeNode } from './scene.js';

/** The node that the user selected last. */
let pickedId: string | null = null;
/** The nodes that the user has marked for a cut or a partition. */
export const marked: Set<string> = new Set();
/** Every node id that has appeared, and that a new node therefore cannot have. */
export const used: Set<string> = new Set();

/** Returns the selection and the commands at the playback position. */
export function currentControls(): Controls {
  return controlsOf({
    isLive: clock.mode === 'live',
    isStopped: server.isGone,
    cluster: timeline.viewAt(clock.atMs),
    pickedId,
    markedIds: marked,
    allowedMethods,
    unusedId: unusedName(used),
  });
}

/** Listens to the user. `places` returns where the nodes are drawn in `scene`. */
export function attachControls(scene: SVGSVGElement, places: () => readonly NodePosition[]): void {
  if (allowedMethods.size === 0) document.body.classList.add('watching');
  attachGestures(scene, places, {
    onSelect: (id) => (pickedId = id),
    onCut: (from, to) => void call('cut', from, to),
    onPartition: (ids) => void call('partition', [ids]),
  });
  document.addEventListener('click', ({ target }) => {
    const key = (target as Element).closest('[data-key]')?.getAttribute('data-key');
    if (key != null) press(key);
  });
  document.addEventListener('keydown', (event) => {
    if (isShortcut(event) && press(event.key)) event.preventDefault();
  });
  find('next').addEventListener('click', ({ detail: clickCount }) => {
    // The first click changes what the button does, so a double click would return to live and crash the leader.
    if (clickCount > 1) return;
    const { main } = currentControls();
    if (main.type === 'goLive') goToPresent();
    if (main.type !== 'call') return;
    void call(...main.call);
    pickedId = main.call[1];
  });
}

/** Calls a method of the cluster. Its outcome arrives with the server's state. */
export async function call(...request: Call): Promise<void> {
  if (!currentControls().canAct || !allowedMethods.has(request[0])) return;
  await sendCall(request);
}

/** Shows the selected node and the buttons, and disables all that may not act now. */
export function showControls({ selected, canAct, main, toNode, toCluster }: Controls): void {
  const view = timeline.viewAt(clock.atMs).nodes[selected ?? ''];
  const chosen =
    selected === null || view === undefined
      ? 'No node is selected'
      : describeNode(selected, view, clock.atMs);
  setMarkup(find('chosen'), escapeMarkup(chosen));
  setMarkup(find('to-node'), toNode.map(buttonMarkup).join(''));
  setMarkup(find('to-cluster'), toCluster.map(buttonMarkup).join(''));
  for (const { key, effect } of [...toNode, ...toCluster])
    demand(document, `[data-key=${key}]`).toggleAttribute('disabled', !canAct || effect === null);
  for (const slider of document.querySelectorAll('[data-slide]')) slider.toggleAttribute('disabled', !canAct);
  document.body.classList.toggle('cannot-act', !canAct);
  setMarkup(find('next'), escapeMarkup(main.label));
  find('next').toggleAttribute('disabled', main.type === 'none');
  find('slowly').toggleAttribute('disabled', playbackCommand('w') === undefined);
  find('present').hidden = playbackCommand('n') === undefined;
}

function buttonMarkup({ key, name, about }: Command): string {
  return `<button data-key="${key}" title="${about}">${escapeMarkup(name)} <kbd>${key}</kbd></button>`;
}

/** A key is no shortcut if the browser, the dialog or the control that has the focus needs it. */
function isShortcut({ key, altKey, ctrlKey, metaKey, target }: KeyboardEvent): boolean {
  if (altKey || ctrlKey || metaKey || document.querySelector('dialog[open]') !== null) return false;
  const focused = target as Element;
  if (key === ' ') return !focused.matches('button, select, summary');
  if (key.startsWith('Arrow')) return !focused.matches('input, select');
  return true;
}

/** Does what the button with this key does. Returns false if there is no such button, or if it is disabled. */
function press(key: string): boolean {
  const move = playbackCommand(key);
  if (move !== undefined) {
    move();
    return true;
  }
  const effect = commandOfKey(currentControls(), key)?.effect;
  if (effect == null) return false;
  if (effect.type === 'call') void call(...effect.call);
  else if (!marked.delete(effect.id)) marked.add(effect.id);
  return true;
}
