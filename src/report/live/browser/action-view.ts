/** Renders the list of actions and the script. */
import { setMarkup } from '../../browser/elements.js';
import { escapeMarkup } from '../../browser/escape.js';
import { describeOutcome, type ShownAction } from './action-state.js';
import { find } from './page-state.js';
import type { TimelineEvent } from './timeline.js';

/** Connects the button that copies the script. */
export function attachCopy(): void {
  find('copy').addEventListener('click', async () => {
    await navigator.clipboard.writeText(find('script').textContent ?? '');
    find('copy').textContent = 'Copied';
  });
}

/** Lists the actions, with the newest at the top as in the event log. */
export function showActions(shown: readonly ShownAction[]): void {
  const items = shown.map((action) => {
    const outcome = `<span class="outcome">${escapeMarkup(describeOutcome(action))}</span>`;
    const text = `${action.number}. <code>${escapeMarkup(action.text)}</code>`;
    return `<li data-outcome="${action.outcome}">${text} ${outcome}</li>`;
  });
  setMarkup(find('actions'), items.toReversed().join(''));
}

/** Shows a script in place of the earlier one. */
export function showScript(text: string): void {
  const shown = find('script');
  // Writing the same text again would clear the user's selection.
  if (shown.textContent === text) return;
  shown.textContent = text;
  find('copy').textContent = 'Copy';
}

/** Shows the script of a recording. One that lacks the whole script, as after a kill, has the line of each action. */
export function showRecordedScript(events: readonly TimelineEvent[]): void {
  const whole = events.findLast(({ wholeScript }) => wholeScript !== undefined)?.wholeScript;
  showScript(whole ?? events.flatMap(({ script }) => script ?? []).join('\n'));
}
