/** Runs the observer with the scenarios of `bench --writes`. */
import { testAgreement } from './agreement.js';
import { scenarios } from './pairs.js';

for (const scenario of scenarios) if (scenario.command === 'writes') testAgreement(scenario);
