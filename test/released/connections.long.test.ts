/** Replicas of the latest release and of this checkout ping at different rates, and must keep each other's connections. */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Processes } from '../replica/processes.js';
import { SlowLinks } from '../replica/slow-links.js';
import { testRequiring } from '../support/requirements.js';
import { buildRelease, releaseFolder } from './build.js';
import { release } from './release.js';
import { history } from './sources.js';

const released = { program: join(releaseFolder, 'dist/test/child-programs/replica.js') };
/** Longer than any connection goes without a ping. */
const watchMs = 12_000;

buildRelease();

for (const counts of [false, true])
  testRequiring('posix', history).serial(
    `a rolling upgrade from ${release.version} and back, ${counts ? 'under writes' : 'idle'}, closes no healthy connection`,
    async (t) => {
      t.timeout(600_000);
      await using links = await SlowLinks.open(Processes.ids, {});
      await using processes = await Processes.create({ electionTimeoutMs: 1_000, counts }, links.places);
      await Promise.all(processes.ids.map((id) => processes.start(id, released)));
      for (const version of [{ allowRollback: true }, released]) {
        await processes.leading();
        // Each version leads once beside the other: the first replacement is a follower, and the second the leader.
        const [first = '', last = ''] = processes.followers;
        for (const id of [first, processes.leader, last]) {
          await processes.end(id);
          await processes.leading();
          await processes.start(id, version);
          await processes.untilAllWatch('local');
          const before = links.sockets;
          await setTimeout(watchMs);
          t.deepEqual(
            links.sockets,
            before,
            `after the replacement of ${id}, while ${processes.leader} leads`,
          );
          if (counts) t.deepEqual(await processes.wrongWrites(id), []);
        }
      }
      t.deepEqual(processes.overlaps, []);
    },
  );
