import test from 'ava';
import { findCgroup, throttlingFiles } from '../../../../src/base/cpu/cgroup.js';

const lines = (...all: string[]): string => `${all.join('\n')}\n`;

test('cgroup v1: finds the hierarchy that has the controller, alone or with others', (t) => {
  const mountinfo = lines(
    '31 23 0:28 / /sys/fs/cgroup rw,relatime - tmpfs tmpfs rw,mode=755',
    '33 31 0:30 / /sys/fs/cgroup/cpuset rw,relatime - cgroup cgroup rw,cpuset',
    '32 31 0:29 / /sys/fs/cgroup/cpu,cpuacct rw,relatime shared:9 - cgroup cgroup rw,cpu,cpuacct',
    '41 31 0:38 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw',
  );
  const cgroup = lines('9:name=systemd:/', '3:cpuset:/a', '2:cpu,cpuacct:/jobs/one', '0::/user');
  t.deepEqual(findCgroup('cpu', { mountinfo, cgroup }), {
    version: 1,
    folder: '/sys/fs/cgroup/cpu,cpuacct/jobs/one',
    mount: '/sys/fs/cgroup/cpu,cpuacct',
  });
});

test('cgroup v1 in a container: only the container’s part of the hierarchy is mounted', (t) => {
  const mountinfo = lines('32 31 0:29 /docker/c0ffee /sys/fs/cgroup/cpu ro - cgroup cgroup rw,cpu');
  const of = (path: string): string | undefined =>
    findCgroup('cpu', { mountinfo, cgroup: lines(`2:cpu:${path}`) })?.folder;
  t.is(of('/docker/c0ffee'), '/sys/fs/cgroup/cpu');
  t.is(of('/docker/c0ffee/mine'), '/sys/fs/cgroup/cpu/mine');
  t.is(of('/elsewhere'), '/sys/fs/cgroup/cpu');
});

test('cgroup v2: finds the unified hierarchy, whose mount path may contain a space', (t) => {
  const mountinfo = lines(String.raw`29 22 0:26 / /mnt/control\040groups rw shared:4 - cgroup2 cgroup2 rw`);
  t.deepEqual(findCgroup('cpu', { mountinfo, cgroup: lines('0::/user.slice/mine') }), {
    version: 2,
    folder: '/mnt/control groups/user.slice/mine',
    mount: '/mnt/control groups',
  });
});

test('the quotas of a cgroup and all its ancestors are read, up to the root of the hierarchy', (t) => {
  for (const version of [1, 2] as const)
    t.deepEqual(throttlingFiles({ version, folder: '/cg/pod/one', mount: '/cg' }), [
      '/cg/pod/one/cpu.stat.local',
      '/cg/pod/one/cpu.stat',
      '/cg/pod/cpu.stat',
      '/cg/cpu.stat',
    ]);
});

test('no cgroup is found if none is mounted or the process is in none', (t) => {
  const mountinfo = lines('29 22 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw');
  t.is(
    findCgroup('cpu', { mountinfo: lines('31 23 0:28 / / rw - ext4 disk rw'), cgroup: lines('0::/') }),
    null,
  );
  t.is(findCgroup('cpu', { mountinfo, cgroup: '' }), null);
});
