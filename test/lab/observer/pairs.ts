/** The observer's scenarios: every fault of every command, over all pairs of its factors. */
import { factors, type Factor, type Scenario } from './observe.js';

const everywhere = ['crash', 'transfer', 'shutdown', 'hang', 'isolate', 'cut-out', 'cut-in', 'disk-stall'];
export const faults: Readonly<Record<Scenario['command'], readonly string[]>> = {
  bench: [...everywhere, 'kill', 'remove', 'start'],
  writes: [...everywhere, 'kill', 'remove'],
  stress: everywhere,
};
export const commands = ['bench', 'writes', 'stress'] as const;

/** Each fault runs with one of these sets and with its complement. Any two factors share one set, and not another. */
const halves: readonly (readonly Factor[])[] = [
  ['priorities', 'linkDelay', 'clients'],
  ['priorities', 'profile', 'list'],
  ['priorities', 'linkDelay', 'pause'],
  ['priorities', 'clients', 'list'],
  ['priorities', 'profile', 'pause'],
  ['priorities', 'linkDelay', 'list'],
  ['priorities', 'clients', 'profile'],
  ['priorities', 'list', 'pause'],
];

/** Whether the command accepts the factor with this fault. */
export function isAccepted(command: Scenario['command'], fault: string | null, factor: Factor): boolean {
  if (command === 'stress' && factor === 'linkDelay') return false;
  if (fault === 'start') return !['priorities', 'linkDelay', 'clients'].includes(factor);
  return !(fault === 'cut-in' && factor === 'profile');
}

export const scenarios: readonly Scenario[] = commands.flatMap((command) =>
  faults[command].flatMap((fault, at) =>
    [true, false].map((isInHalf): Scenario => ({
      command,
      fault,
      factors: factors.filter(
        (factor) =>
          halves[at % halves.length]?.includes(factor) === isInHalf && isAccepted(command, fault, factor),
      ),
    })),
  ),
);
