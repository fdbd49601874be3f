/** Tests the remedies for cgroup v1. cgroup-v2.test.ts has those for v2. */
import test from 'ava';
import { remedyFor } from '../../../../src/lab/contention/cgroup/remedies.js';
import { FakeKernel, root } from '../fake-kernel.js';

test("regression: cgroup v1 refuses a quota above the command's own, and the remedy says so", (t) => {
  const folders = new FakeKernel(1);
  const error = Object.assign(new Error('invalid argument'), { code: 'EINVAL' });
  const own = { version: 1, folder: root, mount: root } as const;
  t.regex(remedyFor(error, 'cpu', own, folders) ?? '', /smaller quota/u);
  t.is(remedyFor(error, 'freezer', own, folders), null);
  t.is(remedyFor(error, 'cpu', { ...own, version: 2 }, folders), null);
});
