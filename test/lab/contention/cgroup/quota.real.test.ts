/** A quota on a system whose cgroup calls fail. */
import { join } from 'node:path';
import test from 'ava';
import type { HeldProcess } from '../../../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { ExternalLoad } from '../../../../src/lab/contention/load-generator.js';
import { membersOf, type CgroupFolders } from '../../../../src/lab/contention/cgroup/cgroup-folders.js';
import { holdInQuota } from '../../../../src/lab/contention/cgroup/quota.js';
import { removeGroup, TemporaryCgroup } from '../../../../src/lab/contention/cgroup/temporary-cgroup.js';
import { FakeKernel, root } from '../fake-kernel.js';

/** Fakes cgroup v1 as a kernel provides it, except that the given calls fail. */
function placeThat(refuses: ReadonlySet<keyof CgroupFolders>): Parameters<typeof holdInQuota>[2] {
  const orRefuse = (call: keyof CgroupFolders): void => {
    if (refuses.has(call)) throw Object.assign(new Error(`EBUSY: ${call}`), { code: 'EBUSY' });
  };
  const folders: CgroupFolders = {
    make: () => orRefuse('make'),
    remove: () => orRefuse('remove'),
    write: () => orRefuse('write'),
    children: () => [],
    checkWritable: () => {},
    read: (path) => {
      orRefuse('read');
      return path.endsWith('cpu.stat') ? 'nr_periods 5\nnr_throttled 3\nthrottled_time 2000000\n' : '';
    },
  };
  return { own: { version: 1, folder: '/cg', mount: '/cg' }, folders };
}

let lastPid = 4242;

function holdIn(refuses: ReadonlySet<keyof CgroupFolders>): {
  readonly held: Set<string>;
  readonly outside: Promise<ExternalLoad>;
} {
  const held = new Set<string>();
  const watchdog: HeldProcess['watchdog'] = {
    holdCgroup: ({ folder }) => void held.add(folder),
    releaseCgroup: (folder) => void held.delete(folder),
  };
  const limit = { percent: 50, periodMs: 100, isAbove: false };
  lastPid += 1;
  return { held, outside: holdInQuota(limit, { pid: lastPid, watchdog }, placeThat(refuses)) };
}

test('a cgroup that cannot be removed is reported', async (t) => {
  const own = { version: 1, folder: root, mount: root } as const;
  const mine = join(root, 'mine');
  const kernel = new FakeKernel(1);
  new TemporaryCgroup(own, mine, kernel).admit(9);
  kernel.stuck.add(9);
  await t.throwsAsync(removeGroup(mine, own, kernel), { code: 'EBUSY' });
  t.deepEqual(membersOf(mine, kernel), [9]);
});

test('a cgroup that cannot be removed is reported, and the watchdog keeps tracking it', async (t) => {
  const { held, outside } = holdIn(new Set(['remove']));
  await t.throwsAsync((await outside)[Symbol.asyncDispose](), { code: 'leftBehind', message: /EBUSY/u });
  t.is(held.size, 1);
});

test('when a process cannot be moved into its cgroup, everything else is released', async (t) => {
  for (const call of ['make', 'write'] as const) {
    const { held, outside } = holdIn(new Set([call]));
    await t.throwsAsync(outside, { code: 'startFailed', message: new RegExp(`EBUSY: ${call}`, 'u') });
    t.is(held.size, 0);
  }
});

test('a quota that cannot be set or removed is a failure, and an unreadable one gives no evidence', async (t) => {
  const refuses = new Set<keyof CgroupFolders>();
  const [unset, unlifted, unread] = await Promise.all([1, 2, 3].map(() => holdIn(refuses).outside));
  unlifted?.begin(1);
  unread?.begin(1);
  refuses.add('write');
  t.throws(() => unset?.begin(1), { code: 'startFailed' });
  await t.throwsAsync(async () => await unlifted?.end(), { code: 'leftBehind' });
  refuses.clear();
  refuses.add('read');
  t.like(await unread?.end(), { exerted: false });
});
