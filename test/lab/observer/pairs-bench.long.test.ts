/** Runs the observer with the scenarios of `bench`, and checks that those of all commands cover every pair. */
import test from 'ava';
import { testAgreement } from './agreement.js';
import { factors, type Scenario } from './observe.js';
import { commands, faults, isAccepted, scenarios } from './pairs.js';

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

for (const scenario of scenarios) if (scenario.command === 'bench') testAgreement(scenario);
