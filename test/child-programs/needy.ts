/** Tests with met and unmet needs, which `requirements.long.test.ts` runs in an AVA of their own. */
import { testRequiring } from '../support/requirements.js';

const missing = { program: 'no-such-program' };

testRequiring({ trait: 'a CPU', isPresent: true })('met', (t) => t.is(t.title, 'met'));
testRequiring({ trait: 'wings', isPresent: false }, missing)('trait', (t) => t.fail('it ran'));
testRequiring(missing).serial('tool', (t) => t.is(t.title, 'tool'));
