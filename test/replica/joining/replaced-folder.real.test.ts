/** A replica writes only into the folder that it has started with, even if a volume is mounted over it later. */
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { checkAddress } from '../../../src/base/options/address.js';
import { claim, holdsIdentity } from '../../../src/runtime/data-dir/identity.js';
import { eventually } from '../../cluster/support.js';
import { collectWarnings } from '../../cluster/warnings.js';
import { Group, settledMandate } from '../group.js';

const members = { voters: ['a'], learners: [] };
const replaced = {
  code: 'storeForeign',
  message: /was emptied or replaced after the replica had begun to start/u,
};

const changes = {
  emptied: [mkdirSync, replaced],
  replaced: [(path: string) => claim(mkdirSync(path, { recursive: true }) ?? path, members), replaced],
  // Unlike a missing permission, a loop of links also stops root.
  'made unreadable': [
    (path: string) => symlinkSync(path, path),
    { code: 'dataDirUnusable', message: /ELOOP/u },
  ],
} as const;

for (const [name, [change, expected]] of Object.entries(changes))
  test.serial(
    `a start refuses a folder that was ${name} during its wait, and adds nothing to it`,
    async (t) => {
      await using group = await Group.create();
      const dataDir = join(group.path, 'a');
      const other = createServer().listen(checkAddress('a', group.members['a'], null));
      await once(other, 'listening');
      const starting = group.start('a', { predecessorTimeoutMs: 600_000 });
      await eventually(async () => holdsIdentity(dataDir));
      rmSync(dataDir, { recursive: true });
      change(dataDir);
      other.close();
      await t.throwsAsync(starting, expected);
      if (expected === replaced) t.false(readdirSync(dataDir).includes('a'));
    },
  );

test.serial("a start on another replica's folder names that replica", async (t) => {
  await using group = await Group.create();
  await (await group.start('a')).stop();
  await t.throwsAsync(group.start('b', { dataDir: join(group.path, 'a') }), {
    code: 'storeForeign',
    message: /belongs to replica a$/u,
  });
});

for (const isMember of [true, false])
  test.serial(
    `a replica that waits for its group leaves alone a ${isMember ? "member's" : 'new'} folder that replaces its own`,
    async (t) => {
      collectWarnings(t);
      await using group = await Group.create();
      const dataDir = join(group.path, 'a');
      const volume = join(group.path, 'volume');
      if (isMember) {
        await settledMandate(await group.startAll());
        await group.stopAll();
      } else changes.replaced[0](dataDir);
      renameSync(dataDir, volume);
      const content = () => [readdirSync(dataDir), readFileSync(join(dataDir, 'electorate.json'), 'utf8')];

      const early = await group.start('a');
      renameSync(dataDir, join(group.path, 'hidden'));
      renameSync(volume, dataDir);
      const before = content();
      const others = await Promise.all([group.start('b'), group.start('c')]);
      await eventually(async () => {
        const { waitsFor, node } = await early.status();
        return node !== null || replaced.message.test(waitsFor ?? '');
      });
      await early.stop();
      t.deepEqual(content(), before);
      if (isMember) await settledMandate([await group.start('a'), ...others]);
    },
  );

test.serial('a replica that waits for its group reports an emptied folder, and adds nothing', async (t) => {
  collectWarnings(t);
  await using group = await Group.create();
  const dataDir = join(group.path, 'a');
  const early = await group.start('a');
  renameSync(dataDir, join(group.path, 'hidden'));
  mkdirSync(dataDir);
  await Promise.all([group.start('b'), group.start('c')]);
  await eventually(async () => (await early.status()).waitsFor?.includes(dataDir) === true);
  t.regex((await early.status()).waitsFor ?? '', replaced.message);
  t.deepEqual(readdirSync(dataDir), []);
});
