/** Every runner with the user's commands tests `snapshot` and `restore` by default. */
import { classNames, runnerNames, testRestore } from './final-restore.js';

for (const runner of runnerNames) for (const name of classNames) testRestore(runner, name);

for (const options of [{ placement: 'processes' }, { store: 'memory' }, { snapshotAfter: 5 }] as const)
  for (const name of ['sound', 'forgetful'] as const) testRestore('stress', name, options);

testRestore('stress', 'sound', { snapshotAfter: 5000 }, [
  'flawed-counter.js?none',
  true,
  /0 snapshots and 0 restores, so .* untested\. Lower `snapshotAfter`/u,
]);
