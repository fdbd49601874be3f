/** Runs the observer with every fault of every command, over all pairs of its factors. */
import test from 'ava';
import { testAgreement } from './agreement.js';
import { factors, type Factor, type Scenario } from './observe.js';

const everywhere = ['crash', 'transfer', 'shutdown', 'hang', 'isolate', 'cut-out', 'cut-in', 'disk-stall'];
const faults = {
  bench: [...everywhere, 'kill', 'remove', 'start'],
  writes: [...everywhere, 'kill', 'remove'],
  stress: everywhere,
};
const commands = ['bench', 'writes', 'stress'] as const;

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
function isAccepted(command: Scenario['command'], fault: string | null, factor: Factor): boolean {
  if (command === 'stress' && factor === 'linkDelay') return false;
  if (fault === 'start') return !['priorities', 'linkDelay', 'clients'].includes(factor);
  return !(fault === 'cut-in' && factor === 'profile');
}

const scenarios = commands.flatMap((command) =>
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

test('the scenarios of each command cover every pair of factors, and every factor with every fault', (t) => {
  const missing = commands.flatMap((command) => {
    const own = scenarios.filter((scenario) => scenario.command === command);
    const settings = factors
      .filter((factor) => isAccepted(command, null, factor))
      .flatMap((factor) =>
        [true, false].map((isOn) => ({
          factor,
          name: `${isOn ? 'with' : 'without'} ${factor}`,
          holds: (scenario: Scenario) => scenario.factors.includes(factor) === isOn,
        })),
      );
    return settings.flatMap((a) => [
      ...settings
        .filter((b) => a.factor !== b.factor && !own.some((each) => a.holds(each) && b.holds(each)))
        .map((b) => `${command} ${a.name}, ${b.name}`),
      ...faults[command]
        .filter(
          (fault) =>
            isAccepted(command, fault, a.factor) &&
            !own.some((each) => each.fault === fault && a.holds(each)),
        )
        .map((fault) => `${command} ${a.name}, ${fault}`),
    ]);
  });
  t.deepEqual(missing, []);
});

for (const scenario of scenarios) testAgreement(scenario);

// Contention can silence a leader just as a fault does.
for (const given of [[], ['profile']] as const)
  testAgreement({ command: 'stress', fault: null, factors: given, contention: 'hog:600/1000@leader' });
