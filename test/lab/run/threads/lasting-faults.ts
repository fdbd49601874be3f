/** Every fault method of a cluster, in forms that outlast a measurement. */
import type { Cluster } from '../../../../src/cluster/cluster.js';
import type { FaultMethods } from '../../../../src/cluster/fault-methods.js';

type Inject = (cluster: Cluster, id: string) => Promise<unknown>;

const hourMs = 3_600_000;

/** The compiler asks for a row for each new fault method. */
export const lastingFaults: Readonly<
  Record<Exclude<keyof FaultMethods, 'heal' | 'resume'> | 'a timed stallDisk' | 'a flood', Inject>
> = {
  crash: (cluster, id) => cluster.crash(id),
  shutDown: (cluster, id) => cluster.shutDown(id),
  restart: (cluster, id) => cluster.restart(id),
  hang: (cluster, id) => cluster.hang(id),
  isolate: (cluster, id) => cluster.isolate(id),
  partition: (cluster, id) => cluster.partition([[id]]),
  cut: (cluster, id) => cluster.cut(id, '*', { oneWay: true }),
  setLink: (cluster, id) => cluster.setLink('*', id, { loss: 1 }),
  stallDisk: (cluster, id) => cluster.stallDisk(id),
  'a timed stallDisk': (cluster, id) => cluster.stallDisk(id, hourMs),
  slowDisk: (cluster, id) => cluster.slowDisk(id, 10_000),
  burden: (cluster, id) => cluster.burden(id, { type: 'hog', forMs: 10_000, everyMs: 10_001 }),
  'a flood': (cluster, id) => cluster.burden(id, { type: 'flood', fill: 0.1 }),
};
