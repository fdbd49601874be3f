/** The tests that a mutant must get past. */
import { posix } from 'node:path';

/** The tests for each folder of `src`, fastest first. */
const suites: Readonly<Record<string, readonly string[]>> = {
  raft: [
    ...'succession resend first-election survey campaign votes transfer election suspicion follower leader roles step options lease invariants adaptive-timeout peak membership'.split(
      ' ',
    ),
    ...'messages time log progress configuration random ballot replay reads snapshots halt service identity starved-replica others-bugs'.split(
      ' ',
    ),
  ]
    .map((name) => `raft/${name}.test.js`)
    .concat(
      'scenarios/scenarios.test.js',
      'simulation/networks.test.js',
      'simulation/replay.test.js',
      'simulation/apply-lag.test.js',
      'simulation/replication.test.js',
      'simulation/slow-disks.test.js',
      'simulation/slow-links.test.js',
      'simulation/replicas.test.js',
    ),
  actor:
    'mailbox send-window backpressure packed reporter clock timers parse-message interpreter actor applier snapshotter direct-channel'
      .split(' ')
      .map((name) => `actor/${name}.test.js`)
      .concat('replica/replacement.test.js'),
  base: ['actor/clock.test.js', 'actor/timers.test.js', 'actor/actor.test.js'],
  mandate: ['simulation/replicas.test.js', 'mandate/lease-manager.test.js', 'mandate/mandates.test.js'],
  machine: ['sessions', 'state-machine-host', 'halt', 'outcomes', 'machine-thread', 'stuck.long'].map(
    (name) => `machine/${name}.test.js`,
  ),
  network: ['liveness', 'peer-connection', 'admission', 'exit-socket'].map(
    (name) => `network/${name}.test.js`,
  ),
  replica: ['replica/replacement.test.js'],
  supervision: ['cluster/random-calls/random-calls.test.js'],
  storage: [
    ...'wal/segment wal/log-writer wal/read-log wal/create-log snapshot-file memory-store'.split(' '),
    ...'writer-thread open-here disk-store format-1/level-files format-1/level-records format-1/journal'.split(
      ' ',
    ),
  ].map((name) => `storage/${name}.test.js`),
};

/**
 * Returns the compiled tests for a source file, relative to `dist/test`, in batches that run one after the other. The
 * file's own tests come first: they are the most likely to fail, and their titles say the most. Tests on real
 * threads come last, and in a batch of their own, because AVA would run their `test.serial` before all others.
 */
export function suiteOf(file: string): string[][] {
  const suite = suites[file.slice(0, file.indexOf('/'))] ?? [];
  const rankOf = (test: string): number => {
    if (posix.basename(test, '.test.js') === posix.basename(file, '.ts')) return 0;
    return /^(?:replica\/|actor\/(?:actor|backpressure)\.)/u.test(test) ? 2 : 1;
  };
  return [0, 1, 2]
    .map((rank) => suite.filter((test) => rankOf(test) === rank))
    .filter((batch) => batch.length > 0);
}
