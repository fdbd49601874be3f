/** The last exit handlers and threads of a leader's process end before the next leader begins. */
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { eventually } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { endlessLeases, Processes } from '../processes.js';

const options = {
  program: fileURLToPath(new URL('../../child-programs/slow-exit.js', import.meta.url)),
  mayFail: true,
};
const unwatched = { ...options, hidesMachine: true };

/** Ends the leader, and returns how long after its last work the next leader began, in ms. */
async function gapAfter(processes: Processes, command: string): Promise<number> {
  const { leader } = processes;
  const worked = processes.until((_, [word]) => word === 'works');
  const next = processes.until((id, [word]) => id !== leader && word === 'leads');
  await processes.end(leader, `end ${command}`);
  const [[, workedMs], [, , beganMs]] = await Promise.all([worked, next]);
  return Number(beganMs) - Number(workedMs);
}

async function untilAllFollow(processes: Processes): Promise<void> {
  for (const id of processes.ids)
    await eventually(async () => (await processes.status(id)).node?.leaderId === processes.leader);
}

// The handlers take longer than this election timeout, so the node must keep sending heartbeats meanwhile.
const timeout = { electionTimeoutMs: 1_000 };

for (const [command, timing] of [
  ['earlyHandler exit', timeout],
  ['laterHandler throw', timeout],
  ['lastMomentHandler exit', timeout],
  ['lastMomentHandler throw', timeout],
  ['lastMomentHandler signal', timeout],
  ['signalExit exit', timeout],
  ['thread exit', endlessLeases],
  ['thread throw', endlessLeases],
] as const) {
  testRequiring('posix').serial(
    `an exit socket announces the exit after the last work: ${command}`,
    async (t) => {
      await using processes = await Processes.start({ ...options, ...timing });
      await processes.untilAllWatch('local');
      t.true((await gapAfter(processes, command)) > 0);
      t.not(processes.noticed.length, 0);
    },
  );
}

test.serial('without an exit socket, a goodbye follows the last exit handler', async (t) => {
  await using processes = await Processes.start({ ...unwatched, ...endlessLeases });
  await untilAllFollow(processes);
  t.true((await gapAfter(processes, 'laterHandler exit')) > 0);
  for (const id of processes.ids.filter((each) => processes.isUp(each)))
    t.deepEqual((await processes.status(id)).exitSockets, {});
});

for (const command of ['lastMomentHandler exit', 'signalExit exit']) {
  test.serial(`without an exit socket, no goodbye precedes an exit handler: ${command}`, async (t) => {
    await using processes = await Processes.start({ ...unwatched, ...timeout });
    await untilAllFollow(processes);
    t.true((await gapAfter(processes, command)) > 0);
    t.deepEqual(processes.noticed, []);
  });
}
