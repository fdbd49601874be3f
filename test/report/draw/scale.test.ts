import test from 'ava';
import { scaleOf } from '../../../src/report/draw/scale.js';

test('regression: the axis of a single value is wide enough for short tick labels', (t) => {
  t.deepEqual(scaleOf([500, 500, 500]), { type: 'linear', domain: [480, 520] });
  t.deepEqual(scaleOf([0]), { type: 'linear', domain: [0, 0.001] });
});
