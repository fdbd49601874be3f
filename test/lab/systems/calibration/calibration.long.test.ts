/**
 * Calibrates `bench --system` and `stress --system`: each row runs a service that logs what really happened, and checks
 * the reported figures against that log, and the gates against the service's known defect. The rows with pauses
 * also cover clusters.
 */
import { testRequiring } from '../../../support/requirements.js';
import { costlyRows, defectiveRows } from './defective-rows.js';
import { healthyRows, loadedHealthyRows } from './healthy-rows.js';
import { calibratePauses, clusterPauseRows, systemPauseRows } from './pause-rows.js';
import { calibrate } from './row.js';

const test = testRequiring('/proc');

/** Each row has six processes, so more rows at a time would overload two cores. */
const maxRunning = 4;
const waiting: (() => void)[] = [];
let running = 0;

for (const row of [...loadedHealthyRows, ...costlyRows])
  test.serial(`${row.command} ${row.title}`, (t) => calibrate(t, row));

for (const row of clusterPauseRows)
  test.serial(`${row.command} ${row.title}`, (t) => calibratePauses(t, row));

for (const row of [...defectiveRows, ...healthyRows])
  test(`${row.command} ${row.title}`, (t) => inTurn(() => calibrate(t, row)));

for (const row of systemPauseRows)
  test(`${row.command} ${row.title}`, (t) => inTurn(() => calibratePauses(t, row)));

async function inTurn(work: () => Promise<void>): Promise<void> {
  if (running < maxRunning) running += 1;
  else await new Promise<void>((resolve) => void waiting.push(resolve));
  try {
    await work();
  } finally {
    const next = waiting.shift();
    if (next === undefined) running -= 1;
    else next();
  }
}
