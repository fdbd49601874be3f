/** The page's connection to its server: it receives the events and the state of the actions, and sends calls. */
import type { ActionState } from './action-state.js';
import { showActions, showScript } from './action-view.js';
import type { Call } from './actions.js';
import { clock, find, server, timeline } from './page-state.js';
import { showSliders } from './sliders.js';

const stoppedText = 'The cluster has stopped. You can still step through or replay its history.';

let serverState: ActionState | null = null;
/** Why the latest call of this page did not become an action. */
let sendError = '';
let scheduledFrame = 0;
let unansweredCalls = 0;
/** The number that the server gave to the latest call of this page. */
let sentNumber = 0;
/** Calls are sent one at a time, because separate connections could reorder them. */
let lastSend: Promise<void> = Promise.resolve();

/**
 * Follows the server while the page is visible. A browser opens only six connections to a server, so a hidden tab
 * closes its own. Each new stream begins with the whole state.
 *
 * @param onEvents Receives each batch of timeline events, as JSON.
 */
export function followServer(onEvents: (json: string) => void): void {
  let source: EventSource | null = null;
  const connect = (): void => {
    source?.close();
    if (document.hidden) return;
    source = new EventSource('story');
    source.addEventListener('message', ({ data }) => onEvents(data as string));
    source.addEventListener('actions', ({ data }) => {
      serverState = JSON.parse(data as string) as ActionState;
      sendError = '';
      scheduleShow();
    });
    for (const type of ['open', 'error'])
      source.addEventListener(type, () => {
        server.isGone = type === 'error';
        // The timeline now ends with its last event. The first batch of a new stream starts the clock again.
        if (server.isGone) clock.sync(timeline.lastMs, performance.now(), 0);
        scheduleShow();
      });
  };
  document.addEventListener('visibilitychange', connect);
  connect();
}

/** Sends a call. Resolves when the server has numbered it. Its outcome arrives later, with the server's state. */
export function sendCall(request: Call): Promise<void> {
  unansweredCalls += 1;
  lastSend = lastSend.then(() => postCall(request));
  return lastSend;
}

async function postCall(request: Call): Promise<void> {
  try {
    const response = await fetch('call', { method: 'POST', body: JSON.stringify(request) });
    const text = await response.text();
    if (response.ok) sentNumber = Number(text);
    sendError = response.ok ? '' : text;
  } catch {
    sendError = stoppedText;
  }
  unansweredCalls -= 1;
  scheduleShow();
}

/** Renders at most once per frame, because a long script takes longer to lay out than states take to arrive. */
function scheduleShow(): void {
  cancelAnimationFrame(scheduledFrame);
  scheduledFrame = requestAnimationFrame(showServerState);
}

function showServerState(): void {
  const problem = server.isGone ? stoppedText : sendError || (serverState?.error ?? '');
  // A screen reader would announce the same text again.
  if (find('problem').textContent !== problem) find('problem').textContent = problem;
  if (serverState === null) return;
  showActions(serverState.actions);
  showScript(serverState.script);
  // A state from before this page's latest call would move its slider back.
  const isCurrent = unansweredCalls === 0 && (serverState.actions.at(-1)?.number ?? 0) >= sentNumber;
  if (isCurrent) showSliders(serverState.sliders);
}
