/** The sliders that add link delay, message loss, disk latency and CPU load. */
import type { Call } from './actions.js';
import { sliderCalls, type SliderName, type SliderValues } from './slider-calls.js';

const sliderInputs = [...document.querySelectorAll<HTMLInputElement>('[data-slide]')];
/** The slider under the user's pointer, which the server's values must not move. */
let heldSlider: HTMLInputElement | null = null;

/** Connects the sliders to the cluster, and removes those whose method is not allowed. */
export function attachSliders(allowed: ReadonlySet<string>, send: (...request: Call) => unknown): void {
  for (const slider of sliderInputs) {
    const callFor = sliderCalls[slider.dataset['slide'] as SliderName];
    if (!allowed.has(callFor(0)[0])) slider.parentElement?.remove();
    slider.addEventListener('pointerdown', () => (heldSlider = slider));
    slider.addEventListener('input', () => showSliderValue(slider));
    slider.addEventListener('change', () => void send(...callFor(Number(slider.value))));
  }
  for (const type of ['pointerup', 'pointercancel'])
    document.addEventListener(type, () => (heldSlider = null));
}

/** Moves the sliders to the server's values. */
export function showSliders(values: SliderValues): void {
  for (const slider of sliderInputs) {
    if (slider === heldSlider) continue;
    slider.value = String(values[slider.dataset['slide'] as SliderName]);
    showSliderValue(slider);
  }
}

function showSliderValue(slider: HTMLInputElement): void {
  const output = slider.nextElementSibling;
  if (output !== null) output.textContent = `${slider.value} ${slider.dataset['unit']}`;
}
