/** A rolling upgrade and its rollback, while leaders hang. Only a leader's node hangs, so its job reports its true end. */
import { join } from 'node:path';
import { eventually } from '../cluster/support.js';
import { Processes } from '../replica/processes.js';
import { testRequiring } from '../support/requirements.js';
import { buildRelease, releaseFolder } from './build.js';
import { release } from './release.js';
import { history } from './sources.js';

const released = { program: join(releaseFolder, 'dist/test/child-programs/replica.js') };
type Version = Parameters<Processes['start']>[1];

buildRelease();

testRequiring('posix', history).serial(
  `three replicas go from ${release.version} to this version and back, with a hung leader during each step and after it: no write is lost, and no two jobs overlap`,
  async (t) => {
    t.timeout(900_000);
    await using processes = await Processes.create({
      electionTimeoutMs: 500,
      counts: true,
      snapshotAfter: 200,
    });
    const versions = new Map<string, Version>(processes.ids.map((id) => [id, released]));
    const restart = async (id: string): Promise<void> => {
      await processes.kill(id);
      await processes.start(id, versions.get(id));
    };
    const checkWrites = async (): Promise<void> => {
      await Promise.all(processes.ids.map((id) => processes.writes(id)));
      for (const id of processes.ids) t.deepEqual(await processes.wrongWrites(id), []);
    };
    /** The hung leader stays, with its exit sockets, until another job has started. */
    const hangLeader = async (replaced?: string): Promise<void> => {
      const { id: leader } = await processes.leading();
      const lost = processes.until((id, [word]) => id === leader && word === 'lost');
      const next = processes.until((id, [word]) => id !== leader && word === 'leads');
      processes.tell(leader, 'thread hang');
      if (replaced !== undefined && replaced !== leader) await restart(replaced);
      await Promise.all([lost, next]);
      await restart(leader);
      await checkWrites();
    };
    const hasClaim = async (id: string): Promise<boolean> =>
      (await processes.status(id)).node?.configuration.claim !== undefined;

    await Promise.all(processes.ids.map((id) => processes.start(id, released)));
    await checkWrites();
    for (const [version, endsWithClaim] of [
      [{}, true],
      [{ allowRollback: true }, false],
      [released, false],
    ] as const) {
      for (const id of processes.ids) {
        versions.set(id, version);
        await hangLeader(id);
        await hangLeader();
      }
      for (const id of processes.ids) await eventually(async () => (await hasClaim(id)) === endsWithClaim);
    }
    t.log(processes.summary);
    t.deepEqual(processes.overlaps, []);
  },
);
