/** The observer's quick scenarios: one for each command, with the options under which figures are most easily wrong. */
import { testAgreement } from './agreement.js';

testAgreement({ command: 'stress', fault: 'hang', factors: ['priorities', 'clients', 'list'] });
testAgreement({ command: 'writes', fault: null, factors: ['linkDelay'] });
testAgreement({ command: 'bench', fault: 'crash', factors: ['profile', 'linkDelay', 'clients'] });
