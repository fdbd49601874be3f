/** The sliders that add link delay, message loss, disk latency and CPU load. */
import type { Call } from './actions.js';

/** The cluster call for each slider. One `*` means every node, and two mean every link. */
const sliderCalls: Readonly<Record<string, (valueOf: (name: string) => number) => Call>> = {
  delay: (valueOf) => ['setLink', '*', '*', { delay: { type: 'fixed', ms: valueOf('delay') } }],
  loss: (valueOf) => ['setLink', '*', '*', { loss: valueOf('loss') / 100 }],
  disk: (valueOf) => ['slowDisk', '*', { type: 'fixed', ms: valueOf('disk') }],
  busy: (valueOf) => {
    const forMs = valueOf('busy');
    return ['burden', '*', forMs === 0 ? null : { type: 'hog', forMs, everyMs: 100, random: true }];
  },
  burn: (valueOf) => ['burn', valueOf('burn')],
};

/**
 * Connects the sliders to the cluster, and removes those whose method is not allowed.
 *
 * @returns A function that resets the sliders whose faults `heal()` undoes.
 */
export function attachSliders(
  allowedMethods: ReadonlySet<string>,
  call: (...request: Call) => Promise<void>,
): () => void {
  const sliders = [...document.querySelectorAll<HTMLInputElement>('[data-slide]')];
  const valueOf = (name: string): number =>
    Number(sliders.find((slider) => slider.dataset['slide'] === name)?.value);
  for (const slider of sliders) {
    const slide = sliderCalls[slider.dataset['slide'] ?? ''];
    if (slide === undefined || !allowedMethods.has(slide(valueOf)[0])) {
      slider.parentElement?.remove();
      continue;
    }
    slider.addEventListener('input', () => showValue(slider));
    slider.addEventListener('change', () => void call(...slide(valueOf)));
  }
  return () => {
    for (const slider of sliders) {
      if (slider.dataset['slide'] === 'burn') continue;
      slider.value = '0';
      showValue(slider);
    }
  };
}

function showValue(slider: HTMLInputElement): void {
  const output = slider.nextElementSibling;
  if (output !== null) output.textContent = `${slider.value} ${slider.dataset['unit']}`;
}
