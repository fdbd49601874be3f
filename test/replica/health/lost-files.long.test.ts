/** Tests that a replica notices the deletion of its data folder, even without a write. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { eventually } from '../../cluster/support.js';
import { collectWarnings } from '../../cluster/warnings.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group } from '../group.js';

test.serial(
  'regression: an idle replica whose log is deleted warns, and fails its probe and calls',
  async (t) => {
    const warnings = collectWarnings(t);
    await using group = await Group.create();
    const [port] = await freePorts(1);
    const members = { a: group.members['a'] ?? '' };
    const replica = await group.start('a', { members, monitorAt: `127.0.0.1:${port}` });
    await replica.propose({ set: 'x', to: 1 });
    rmSync(join(group.path, 'a', 'a', 'wal'), { recursive: true });
    const lost = /was deleted while its node was running.*"Damaged files"/u;
    await eventually(async () => warnings.some((text) => lost.test(text)));
    await eventually(async () => (await fetch(`http://127.0.0.1:${port}/health`)).status === 503);
    await t.throwsAsync(replica.propose({ set: 'x', to: 2 }), { code: 'storeFailed', message: lost });
  },
);

for (const size of [2, 3]) {
  test.serial(
    `regression: an old copy in a group of ${size} keeps waiting to lead, and stops cleanly`,
    async (t) => {
      const warnings = collectWarnings(t);
      await using group = await Group.create();
      const members = Object.fromEntries(Object.entries(group.members).slice(0, size));
      const dataDir = join(group.path, 'a');
      const copy = join(group.path, 'copy');
      const run = async (): Promise<void> => {
        const replica = await group.start('a', { members });
        await replica.propose({ set: 'x', to: 1 });
        await replica.stop();
      };
      for (const id of Object.keys(members).slice(1)) await group.start(id, { members });
      await run();
      cpSync(dataDir, copy, { recursive: true });
      await run();
      const old = await group.start('a', { members, dataDir: copy });
      const failed = eventually(async () => warnings.some((text) => text.includes('old copy')));
      const leading = old.lead(() => t.fail());
      await failed;
      for (const id of Object.keys(members).slice(1)) await group.running.get(id)?.stop();
      await eventually(() =>
        old.waitForLeader().then(
          () => false,
          () => true,
        ),
      );
      await old.stop();
      await t.notThrowsAsync(leading);
      // This once left a second rejection unhandled, which ended the process.
      await t.throwsAsync(old.propose({ set: 'x', to: 2 }));
      await t.throwsAsync(old.read({ get: 'x' } as never));
      await setImmediate();
    },
  );
}
