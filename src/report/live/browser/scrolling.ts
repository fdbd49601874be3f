/** Keeps the lines that matter in sight: the newest ones on the live page, and the current one in a replay. */
import { clock, find } from './page-state.js';

let isAiming = false;

/** Scrolls the script to its newest line whenever its text or its size changes, and releases the log's waiting lines. */
export function attachScrolling(): void {
  const changes = { childList: true, characterData: true, subtree: true };
  new MutationObserver(scrollScriptToEnd).observe(find('script'), changes);
  new ResizeObserver(scrollScriptToEnd).observe(find('script'));
  find('told').addEventListener('pointermove', ({ target, pointerType }) => {
    setAiming(pointerType !== 'touch' && (target as Element).matches('button'));
  });
  for (const type of ['pointerleave', 'click']) find('told').addEventListener(type, () => setAiming(false));
}

/** Whether the pointer is on a button of the event log. New lines wait meanwhile, because they would move it. */
export function isAimingAtLog(): boolean {
  return isAiming;
}

function setAiming(isAimingNow: boolean): void {
  isAiming = isAimingNow;
  if (!isAiming) for (const line of find('told').querySelectorAll('[hidden]')) line.removeAttribute('hidden');
}

/** Scrolls the event log and the script to their newest lines. A log that is at its top stays there as lines arrive. */
export function scrollToNewest(): void {
  find('told').scrollTop = 0;
  scrollScriptToEnd();
}

/** Marks the latest line of the event log that a replay has reached, and scrolls to it if it is out of sight. */
export function showLogPosition(): void {
  const log = find('told');
  const lines = clock.mode === 'live' ? [] : [...log.querySelectorAll('li')];
  const line = lines.find(({ dataset }) => Number(dataset['ms']) <= clock.atMs);
  if (line?.hasAttribute('aria-current') === true) return;
  log.querySelector('[aria-current]')?.removeAttribute('aria-current');
  if (line === undefined) return;
  line.setAttribute('aria-current', 'time');
  const top = line.offsetTop - log.scrollTop;
  if (!isAiming && (top < 0 || top + line.offsetHeight > log.clientHeight))
    log.scrollTop = line.offsetTop - (log.clientHeight - line.offsetHeight) / 2;
}

function scrollScriptToEnd(): void {
  const script = find('script');
  script.scrollTop = script.scrollHeight;
}
