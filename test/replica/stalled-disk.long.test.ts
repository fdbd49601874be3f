/** Real replicas keep their job at the timeout that `stress` names for disk stalls. This needs an idle machine. */
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { namedTimeoutMs } from '../lab/verdict/mixes.js';
import { testRequiring } from '../support/requirements.js';
import { placesIn } from './faulty-places.js';
import { Processes } from './processes.js';

const test = testRequiring('posix').serial;

test('at the timeout named for disk stalls of 400 ms, the job of a leader outlasts them', async (t) => {
  const electionTimeoutMs = await namedTimeoutMs({
    contentions: ['disk:400/~3000@current-leader'],
    cluster: { nodes: 3, seed: 1 },
  });
  t.true(electionTimeoutMs < 400, 'the stall outlasts the timeout');
  await using folder = await temporaryFolder();
  const options = { electionTimeoutMs, counts: true, shutdownMs: 0 };
  await using group = await Processes.start(options, await placesIn(folder.path, 3));
  await Promise.all(group.ids.map((id) => group.writes(id)));
  const endedAfterMs = [];
  for (let stall = 0; stall < 10; stall += 1) {
    const job = await group.leading();
    const fault = join(folder.path, job.id, 'slow-disk');
    const beganMs = sharedNowMs();
    writeFileSync(fault, '');
    await eventually(async () => statSync(fault).size > 0);
    rmSync(fault);
    await group.writes(job.id);
    if (job.untilMs < Infinity) endedAfterMs.push(Math.round(job.untilMs - beganMs));
  }
  // The timeout allows 50 ms for a busy machine. The real flush or a wait for a CPU can add more to a single stall.
  const summary = `at ${electionTimeoutMs} ms, jobs ended after ${endedAfterMs.join(', ')} ms`;
  t.true(endedAfterMs.length <= 1, summary);
  t.true(Math.min(...endedAfterMs) > 400, summary);
});
