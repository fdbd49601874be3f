/** Draws the target and the length of each fault, and injects it: alone, or during a step of a replacement. */
import { setTimeout as sleep } from 'node:timers/promises';
import { drawInt } from '../../../src/checks/histories/faults.js';
import { faults, overlappingKinds, type Scene } from './faults.js';
import { pick } from './history.js';

type Setting = Pick<Scene, 'group' | 'clients' | 'random' | 'timeoutMs'>;

/** From the start of a membership change to the fault. An undisturbed change takes some tens of ms. */
const delaysMs = [0, 10, 30, 100];

export class Injector {
  readonly #setting: Setting;
  readonly #onFault: (kind: string, node: string) => void;

  /** @param onFault is called as each fault begins */
  constructor(setting: Setting, onFault: (kind: string, node: string) => void) {
    this.#setting = setting;
    this.#onFault = onFault;
  }

  /** Waits for a leader, which is the target of most faults. */
  async drawScene(): Promise<Scene> {
    const { group, random, timeoutMs } = this.#setting;
    const leader = await group.leader();
    const node = drawInt(random, 4) > 0 ? leader : pick(random, group.ids());
    const others = group.ids().filter((id) => id !== node);
    return {
      ...this.#setting,
      node,
      others,
      second: pick(random, others),
      forMs: drawInt(random, 4 * timeoutMs),
      duringFault: (step) => this.#duringFault(step),
    };
  }

  /** Resolves when the fault has ended and all links are healed. */
  async inject(kind: string, scene: Scene, label: string = kind): Promise<void> {
    this.#onFault(label, scene.node);
    await faults[kind]?.(scene);
    await scene.group.heal();
  }

  async #duringFault(step: () => Promise<unknown>): Promise<void> {
    const scene = await this.drawScene();
    const kind = pick(scene.random, overlappingKinds);
    const delayMs = pick(scene.random, delaysMs);
    await Promise.all([step(), sleep(delayMs).then(() => this.inject(kind, scene, `${kind} in replace`))]);
  }
}
