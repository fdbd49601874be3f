/** Counts each kind of load and each target from outside, on real clusters. It needs an idle machine. */
import { setTimeout } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { sharedNowMs } from '../../../../src/base/time/clock.js';
import { Cluster } from '../../../../src/cluster/cluster.js';
import { Watchdog } from '../../../../src/cluster/watchdog.js';
import { Commands } from '../../../../src/lab/client/commands.js';
import { whyUnavailable } from '../../../../src/lab/contention/availability.js';
import { ExternalLoads } from '../../../../src/lab/contention/containers/external-loads.js';
import { followProcesses } from '../../../../src/lab/contention/containers/follow-processes.js';
import { startContention } from '../../../../src/lab/contention/start-contention.js';
import { generatorsOf } from '../../../../src/lab/contention/generators.js';
import { median } from '../../../../src/lab/result/statistics/statistics.js';
import { kinds } from '../../../../src/lab/load/kinds.js';
import { needsProcess } from '../../../../src/lab/load/load.js';
import { testRequiring } from '../../../support/requirements.js';
import * as meters from './meters.js';
import { lengthOf, overlapMs, reportedPauses, situations, type Pause } from './pauses.js';

const forMs = 100;
const everyMs = 400;
const periods = 5;
const reported: meters.PauseMeter = ({ cluster }) => reportedPauses(cluster);

/** Each periodic load with its meter, and its pauses per period. `simulated.deep.test.ts` has more targets. */
const periodic: Record<string, [meters.PauseMeter, number]> = {
  'hog:100/400@current-leader': [reported, 1],
  'hog:100/400@all+main:500/700': [reported, 3],
  'disk:100/400@current-leader': [reported, 1],
  'stop:100/400@leader': [meters.stoppedProcesses, 1],
  'stop:100/400@follower': [meters.stoppedProcesses, 1],
  'stop:100/400@current-leader': [meters.stoppedProcesses, 1],
  'stop:100/400@n1:n3': [meters.stoppedProcesses, 2],
  'stop:100/400@all': [meters.stoppedProcesses, 3],
  'stop:100/~400@all': [meters.stoppedProcesses, 3],
  'stop:100/400': [meters.bystanderGaps, 1],
  'freeze:100/400': [meters.bystanderGaps, 1],
  'quota:75/400': [meters.bystanderGaps, 1],
  'quota:75/400@pod': [meters.bystanderGaps, 1],
  'realtime:100/400': [meters.occupiedCpus, 1],
  'main:100/400': [meters.ownGaps, 1],
};

/** Each steady load with its meter, and the bounds of its mean level or of its increase per second. */
const steady: Record<string, [meters.LevelMeter, 'level' | 'rate', number, number]> = {
  'burners:2': [meters.busyThreads, 'level', 1.9, 2.1],
  'burners:1@current-leader': [meters.busyProcesses, 'level', 0.95, 1],
  'burners:1@all': [meters.busyProcesses, 'level', 2.85, 3],
  'processes:2': [meters.busyProcesses, 'level', 1.9, 2],
  'spawns:2': [meters.liveProcesses, 'level', 2, 2],
  'flushes:2': [meters.liveProcesses, 'level', 2, 2],
  // A seventh hash, of one iteration, measures how long a job waits.
  'pool:6': [meters.queuedHashes, 'level', 6, 7],
  'starve:1@leader': [meters.starvedNodes, 'level', 0.9, 1],
  'starve:1@all': [meters.starvedNodes, 'level', 2.8, 3],
  'memory:10@current-leader': [meters.loadedNodes, 'level', 1, 1.1],
  'memory:10': [meters.loadedNodes, 'level', 3, 3],
  'disk:5@current-leader': [meters.loadedNodes, 'level', 1, 1.1],
  // The node uses a part of its quota, and each new leader begins with a full one.
  'quota:40@current-leader+burners:1@current-leader': [meters.burnedMs, 'rate', 250, 480],
  'quota:40@follower+burners:1@follower': [meters.burnedMs, 'rate', 250, 430],
  'quota:30@all+burners:1@all': [meters.burnedMs, 'rate', 560, 960],
  // Six links carry two bursts of 20 messages ten times a second, unless a node is down. Raft adds about 200.
  'flood:0.02x': [meters.messages, 'rate', 2000, 2900],
};

const texts = Object.keys({ ...periodic, ...steady });
const available = new Set<string>();
for (const text of texts) if ((await whyUnavailable(text)) === null) available.add(text);
const withLoad = (text: string) => testRequiring('/proc', { trait: text, isPresent: available.has(text) });

test('every kind of load is counted', (t) => {
  t.deepEqual(
    [...new Set(texts.map((text) => text.split(':')[0]))].toSorted(),
    Object.keys(kinds).toSorted(),
  );
});

for (const [text, [meter, perPeriod]] of Object.entries(periodic))
  withLoad(text).serial(`${text} delivers its pauses`, async (t) => {
    const windows: { situation: string; fromMs: number; untilMs: number }[] = [];
    const all: Pause[] = await inEachSituation(t, text, meter, async (situation) => {
      const fromMs = sharedNowMs();
      await setTimeout(periods * everyMs);
      windows.push({ situation, fromMs, untilMs: sharedNowMs() });
    });
    for (const { situation, fromMs, untilMs } of windows) {
      const pauses = all.filter((pause) => pause.untilMs > fromMs && pause.untilMs <= untilMs);
      const expected = (perPeriod * (untilMs - fromMs)) / everyMs;
      const lengthMs = median(pauses.map(lengthOf));
      const about = `${pauses.length} pauses of ${lengthMs.toFixed(0)} ms with ${situation}, for ${expected.toFixed(1)}`;
      t.log(about);
      // A window can gain or lose one pause at its ends, and a node that is down gets none.
      const slack = text.includes('~') ? 3 : 1.2;
      const missed = situation === 'restarts' && text.includes('@') ? Math.min(2, perPeriod) : 0;
      t.true(pauses.length <= expected + slack && pauses.length >= expected - slack - missed, about);
      t.true(Math.abs(lengthMs - forMs) < (text.startsWith('quota') ? 25 : 12), about);
      t.true(overlapMs(pauses) < forMs / 4, about);
    }
  });

for (const [text, [meter, figure, min, max]] of Object.entries(steady))
  withLoad(text).serial(`${text} keeps its ${figure}`, async (t) => {
    await inEachSituation(t, text, meter, async (situation, read) => {
      const fromMs = sharedNowMs();
      const samples = [await read()];
      while (sharedNowMs() < fromMs + periods * everyMs) samples.push(await setTimeout(10).then(read));
      const value =
        figure === 'level'
          ? samples.reduce((sum, each) => sum + each) / samples.length
          : (1000 * (Number(samples.at(-1)) - Number(samples[0]))) / (sharedNowMs() - fromMs);
      t.log(`${value.toFixed(2)} with ${situation}`);
      t.true(value >= min && value <= max, `${value} with ${situation}`);
    });
  });

/** Starts a load as a stress run does, and calls `measure` while each situation lasts. Returns the meter's result. */
async function inEachSituation<Reading>(
  t: ExecutionContext,
  text: string,
  meter: (scene: meters.Scene) => Reading | Promise<Reading>,
  measure: (situation: string, reading: Reading) => Promise<void>,
): Promise<Reading> {
  const contention = generatorsOf(text);
  const placement = contention.some(needsProcess) ? 'processes' : 'threads';
  // With a timeout this long, only the situations change the leader.
  await using cluster = await Cluster.start({ nodes: 3, placement, electionTimeoutMs: 250, heartbeatMs: 30 });
  await using watchdog = await Watchdog.start();
  await using loads = new ExternalLoads(contention, watchdog, 1);
  const { id: leader } = await cluster.waitForLeader();
  const reading = await meter({ cluster, loads, teardown: (step) => t.teardown(() => void step()) });
  let updated: Promise<void> | undefined;
  const followed = await followProcesses(
    cluster,
    leader,
    (now) => void (updated = loads.containers.update(now)),
  );
  await updated;
  loads.begin();
  const load = await startContention(contention, cluster, { commands: new Commands(), leader, seed: 1 });
  try {
    for (const [situation, disturb] of Object.entries(situations)) {
      const measured = measure(situation, reading).then(() => true);
      const restMs = situation === 'restarts' ? 900 : 270;
      do await disturb(cluster);
      while (!(await Promise.race([measured, setTimeout(restMs, false)])));
    }
  } finally {
    await Promise.all([load.end(), followed.end(), loads.end()]);
  }
  return reading;
}
