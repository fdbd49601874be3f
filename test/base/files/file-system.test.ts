import test from 'ava';
import { findMount } from '../../../src/base/files/file-system.js';

test('the mount table of Linux gives the innermost and latest mount of a path', (t) => {
  const table = [
    '/dev/sda1 / ext4 rw,relatime 0 0',
    '/dev/sdb1 /data/my\\040disk xfs rw 0 0',
    '/dev/sdc1 /data btrfs rw 0 0',
    '/dev/sdd1 /tmp xfs rw 0 0',
    '/dev/zram1 /tmp ext2 rw 0 0',
  ].join('\n');
  t.deepEqual(findMount(table, '/database'), { type: 'ext4', inMemory: false });
  t.is(findMount(table, '/data')?.type, 'btrfs');
  t.is(findMount(table, '/data/my disk/a')?.type, 'xfs');
  t.deepEqual(findMount(table, '/tmp/a'), { type: 'ext2', inMemory: true });
  t.is(findMount('', '/tmp'), undefined);
});

test('the mount table of macOS is read too', (t) => {
  const table = [
    '/dev/disk3s1s1 on / (apfs, sealed, local, read-only, journaled)',
    'map auto_home on /System/Volumes/Data/home (autofs, automounted, nobrowse)',
    'tmpfs on /Volumes/My Scratch (tmpfs, local)',
  ].join('\n');
  t.deepEqual(findMount(table, '/private/var/folders/a'), { type: 'apfs', inMemory: false });
  t.deepEqual(findMount(table, '/Volumes/My Scratch/a'), { type: 'tmpfs', inMemory: true });
});
