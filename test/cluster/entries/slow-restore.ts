/** A state machine whose `restore` takes longer than a start may take by default. */
import { setTimeout as sleep } from 'node:timers/promises';
import { startTimeoutMs } from '../../../src/base/limits.js';
import { clusterTable } from '../../../src/base/options/cluster-table.js';
import Mortal from './mortal.js';

export default class SlowRestore extends Mortal {
  override async restore(snapshot: [number, boolean]): Promise<void> {
    await sleep(startTimeoutMs(clusterTable.stateMachineTimeoutMs.default) + 500);
    super.restore(snapshot);
  }
}
