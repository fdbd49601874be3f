import test from 'ava';
import { PackedList } from '../../src/base/packed-list.js';

test('a packed list of any length returns its records exactly, also after it has crossed a port', (t) => {
  for (const length of [0, 1, 127, 128, 129, 1000]) {
    const records = Array.from({ length }, (_, at) => ({ ms: at / 7, none: null }));
    const sent = new PackedList<object>();
    for (const record of records) sent.push(record);
    const list = new PackedList(structuredClone(sent.packed));
    t.is(list.length, length);
    t.deepEqual([...list], records);
    for (const from of [900, 0, 127, 128])
      t.deepEqual(list.slice(from, from + 130), records.slice(from, from + 130));
  }
});
