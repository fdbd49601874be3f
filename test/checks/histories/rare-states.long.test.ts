/** The simulation proves nothing about a state that it never reaches. */
import test from 'ava';
import { countRareStates } from './rare-states.js';

test('400 histories reach every rare state', (t) => {
  const counts = countRareStates(1, 400, { profile: 'mixed', nodes: [3, 4, 5, 6, 7] });
  t.log(counts);
  t.deepEqual(
    [...counts.keys()].filter((name) => counts.get(name) === 0),
    [],
  );
});
