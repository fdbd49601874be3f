/** Steps that the tests of older copies of a node's folder share. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { quick, temporaryFolder, valuesAt } from '../support.js';

export const onDisk: ClusterOptions = { ...quick, store: 'disk' };

/** The error for a folder that is older than the last run of its node. */
export const refusalOf = (id: string): { code: string; message: RegExp } => ({
  code: 'storeLost',
  message: new RegExp(`is an older copy: ${id} has run since.*Put back the folder that ${id} last ran`, 'u'),
});

/** Copies a file or folder, and returns the function that puts the copy back in its place. */
export async function backUp(t: ExecutionContext, path: string): Promise<() => void> {
  const folder = await temporaryFolder();
  t.teardown(() => folder[Symbol.asyncDispose]());
  cpSync(path, join(folder.path, 'copy'), { recursive: true });
  return () => {
    rmSync(path, { recursive: true });
    cpSync(join(folder.path, 'copy'), path, { recursive: true });
  };
}

/** Runs the cluster once and commits one value. */
export async function run(options: ClusterOptions, value: string): Promise<void> {
  await using cluster = await Cluster.start(options);
  await cluster.propose(value);
}

/** The values in the log of a node, once it has caught up. */
export async function valuesOf(cluster: Cluster, id: string): Promise<unknown[]> {
  await cluster.propose('last');
  await cluster.settle();
  const values = new Set(await valuesAt(cluster, id));
  if (!values.delete('last')) throw new Error(`${id} lacks the last value`);
  return [...values];
}

/** Declares the plain case for one placement of the nodes. */
export function testEarlierRun(placement: 'threads' | 'processes'): void {
  test.serial(
    `${placement}: a folder from an earlier run is refused until the last one is back`,
    async (t) => {
      await using folder = await temporaryFolder();
      const options = { ...onDisk, placement, dataDir: folder.path };
      await run(options, 'first');
      const putOldBack = await backUp(t, join(folder.path, 'n2'));
      await run(options, 'second');
      const putLastBack = await backUp(t, join(folder.path, 'n2'));
      putOldBack();
      await t.throwsAsync(Cluster.start(options), refusalOf('n2'));
      await t.throwsAsync(Cluster.start(options), refusalOf('n2'), 'a refused start does not mark the copy');
      putLastBack();
      await using cluster = await Cluster.start(options);
      t.deepEqual(await valuesOf(cluster, 'n2'), ['first', 'second']);
    },
  );
}
