import { join } from 'node:path';
import test from 'ava';
import type { Cgroup } from '../../../../src/base/cpu/cgroup.js';
import { TemporaryCgroup, removeGroup } from '../../../../src/lab/contention/cgroup/temporary-cgroup.js';
import { skipSleeps } from '../../../support/replace.js';
import { FakeKernel, root } from '../fake-kernel.js';

const own = (version: 1 | 2): Cgroup => ({ version, folder: root, mount: root });
const mine = join(root, 'mine');

test('cgroup v1: a quota is set in the two files of the cgroup, and removed', async (t) => {
  const kernel = new FakeKernel(1);
  const group = new TemporaryCgroup(own(1), mine, kernel);
  group.admit(42);
  group.limit(50, 100);
  t.is(kernel.read(join(mine, 'cpu.cfs_period_us')), '100000');
  t.is(kernel.read(join(mine, 'cpu.cfs_quota_us')), '50000');
  group.lift();
  t.is(kernel.read(join(mine, 'cpu.cfs_quota_us')), '-1');
  kernel.write(join(mine, 'cpu.stat'), 'nr_periods 5\nnr_throttled 3\nthrottled_time 2000000\n');
  t.deepEqual(group.read(), { periods: 5, throttledPeriods: 3, throttledMs: 2 });
  await removeGroup(mine, own(1), kernel);
  t.is(kernel.folderOf(42), root);
  t.deepEqual(kernel.children(root), []);
});

test('cgroup v2: one file holds the quota and its period', (t) => {
  const kernel = new FakeKernel(2);
  kernel.write(join(root, 'cgroup.subtree_control'), '+cpu');
  const group = new TemporaryCgroup(own(2), mine, kernel);
  group.limit(150, 20.5);
  t.is(kernel.read(join(mine, 'cpu.max')), '30750 20500');
  group.lift();
  t.is(kernel.read(join(mine, 'cpu.max')), 'max');
  kernel.write(
    join(mine, 'cpu.stat'),
    'usage_usec 9\nnr_periods 5\nnr_throttled 3\nthrottled_usec 2000\nnr_bursts 0\n',
  );
  t.deepEqual(group.read(), { periods: 5, throttledPeriods: 3, throttledMs: 2 });
});

test.serial(
  'a briefly busy cgroup is removed on a retry, and one that is already gone is no error',
  async (t) => {
    skipSleeps(t);
    const kernel = new FakeKernel(1);
    kernel.make(mine);
    kernel.busy = 3;
    await removeGroup(mine, own(1), kernel);
    t.deepEqual(kernel.children(root), []);
    await t.notThrowsAsync(removeGroup(mine, own(1), kernel));
    await t.notThrowsAsync(removeGroup(join(mine, 'container'), own(1), kernel));
  },
);

test('if creating cgroups is not permitted, the OS error is reported', (t) => {
  for (const version of [1, 2] as const) {
    for (const code of ['EACCES', 'EPERM', 'EROFS']) {
      const kernel = new FakeKernel(version);
      kernel.beforeChange = () => code;
      t.throws(() => new TemporaryCgroup(own(version), mine, kernel), { code });
    }
  }
});
