import { runInNewContext } from 'node:vm';
import test from 'ava';
import { isError, messageOf } from '../../src/base/errors.js';
import { isRecord } from '../../src/base/guards.js';

test('errors and plain objects of another realm are recognized', (t) => {
  t.is(messageOf(runInNewContext('new TypeError("foreign")')), 'foreign');
  t.false(isError({ message: 'not an error' }));
  t.true(isRecord(runInNewContext('({ a: 1 })')));
  for (const other of ['[]', 'new Map()', 'new (class {})()']) t.false(isRecord(runInNewContext(other)));
});
