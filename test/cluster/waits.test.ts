import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import test from 'ava';
import { Cluster } from '../../src/index.js';
import { Group } from '../replica/group.js';

for (const profile of ['standard', 'vanilla'] as const) {
  test.serial(
    `${profile}: settle skips a leader with a fault, and waits for it to catch up afterwards`,
    async (t) => {
      await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, profile });
      const faults: Record<string, readonly ((id: string) => Promise<unknown>)[]> = {
        isolate: [(id) => cluster.isolate(id), () => cluster.heal()],
        loss: [(id) => cluster.setLink(id, '*', { loss: 1 }), () => cluster.heal()],
        hang: [(id) => cluster.hang(id), (id) => cluster.resume(id)],
        crash: [(id) => cluster.crash(id), (id) => cluster.restart(id)],
      };
      for (const [name, [inject, undo]] of Object.entries(faults)) {
        const { id } = await cluster.settle();
        await inject?.(id);
        t.not((await cluster.settle()).id, id, name);
        const { index } = await cluster.propose(name);
        await undo?.(id);
        await cluster.settle();
        t.true((await cluster.node(id).status()).appliedIndex >= index, name);
      }
    },
  );
}

test.serial('timeoutMs ends every call of a replica that waits', async (t) => {
  await using group = await Group.create();
  const replica = await group.start('a');
  const limit = { timeoutMs: 5 };
  const calls = [
    replica.waitForLeader(limit),
    replica.leadership(limit).next(),
    replica.propose(1, limit),
    replica.read(null as never, limit),
    replica.changeMembers(group.members, limit),
  ];
  await Promise.all(
    calls.map((call) => t.throwsAsync(call, { code: 'timedOut', message: /a knows no leader/u })),
  );
});

const entry = (path: string): string => JSON.stringify(new URL(`../../src/${path}`, import.meta.url).href);

test.serial(
  'a script that leaves load, faults and a wait behind exits, but an awaited wait holds it',
  async (t) => {
    const script = `import { Cluster } from ${entry('index.js')};
    import { burn } from ${entry('lab/index.js')};
    for (const stops of [true, false]) {
      const cluster = await Cluster.start({ nodes: 1, store: 'memory' });
      await cluster.waitFor('healed', { timeoutMs: 50 }).catch(({ code }) => console.log(code));
      cluster.waitFor('healed', { timeoutMs: Infinity });
      await cluster.hang('n1');
      if (stops) await cluster.stop();
    }
    await burn(1);
    await burn(0);
    await burn(1);
    console.log('end');`;
    const flags = ['--input-type=module', '--eval', script];
    const output = await promisify(execFile)(process.execPath, flags, { timeout: 60_000 });
    t.deepEqual({ ...output }, { stdout: 'timedOut\ntimedOut\nend\n', stderr: '' });
  },
);
