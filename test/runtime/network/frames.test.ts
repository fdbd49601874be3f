/** Tests the parsing of frames between processes. */
import test from 'ava';
import { readFrame } from '../../../src/runtime/network/frames.js';

test('a request whose name or secret is not a UUID is malformed', (t) => {
  const request = { life: 'first', secret: crypto.randomUUID(), name: crypto.randomUUID() };
  const read = (fields: object): unknown =>
    readFrame(JSON.stringify({ type: 'exitSocket', request: { ...request, ...fields } }));
  t.deepEqual(read({}), { type: 'exitSocket', request });
  for (const fields of [{ name: '../other' }, { secret: 'two\r\nlines' }, { name: undefined }])
    t.throws(() => read(fields), { message: /invalid fields/u });
});
