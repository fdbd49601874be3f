/** Declares the tests in which a command must agree with the observer. */
import { testRequiring } from '../../support/requirements.js';
import { disagreementsOf } from './disagreements.js';
import { observe, titleOf, type Scenario } from './observe.js';
import { verdictDisagreements } from './stress-verdict.js';

export function testAgreement(scenario: Scenario): void {
  const needs = scenario.factors.includes('pause') ? (['posix'] as const) : [];
  testRequiring(...needs).serial(`the observer agrees with ${titleOf(scenario)}`, async (t) => {
    const observed = await observe(scenario);
    t.deepEqual(disagreementsOf(observed), [], observed.report);
    t.deepEqual(verdictDisagreements(observed), [], observed.report);
  });
}
