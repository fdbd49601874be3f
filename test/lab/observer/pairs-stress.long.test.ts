/** Runs the observer with the scenarios of `stress`. */
import { testAgreement } from './agreement.js';
import { scenarios } from './pairs.js';

for (const scenario of scenarios) if (scenario.command === 'stress') testAgreement(scenario);

// Contention can silence a leader just as a fault does.
for (const given of [[], ['profile']] as const)
  testAgreement({ command: 'stress', fault: null, factors: given, contention: 'hog:600/1000@leader' });
