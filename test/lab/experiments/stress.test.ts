/** Tests how the options of `stress` become cases. */
import test from 'ava';
import { stressCells } from '../../../src/lab/experiments/stress.js';

test('the control of a stress test gets the placement that its load needs', (t) => {
  const cells = stressCells({ contentions: ['none', 'stop:400/1000@n3'] });
  t.deepEqual(
    cells.map(({ cluster }) => cluster?.placement),
    ['processes', 'processes'],
  );
});
