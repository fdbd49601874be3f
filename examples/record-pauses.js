// Appends each stall of the event loop above 20 ms to pauses.csv, for `--contention stop:pauses.csv@current-leader`.
//   node --import ./record-pauses.js my-service.js   records that service
//   node record-pauses.js                            records the machine until Ctrl-C
import { appendFileSync, statSync } from 'node:fs';
import { parse, resolve } from 'node:path';
import { isMainThread } from 'node:worker_threads';

// A forked child inherits `--import`, and its pauses are not those of its parent.
const file = resolve(process.send ? `pauses-${process.pid}.csv` : 'pauses.csv');
const tickMs = 2;
const minPauseMs = 20;
let dueMs = performance.now() + tickMs;
let hasFailed = false;

// A synchronous write survives a crash. A failed one must not end the service.
function append(row) {
  try {
    appendFileSync(file, statSync(file, { throwIfNoEntry: false })?.size ? row : `start,duration_ms\n${row}`);
  } catch (error) {
    if (!hasFailed) console.error(`record-pauses: ${error}`);
    hasFailed = true;
  }
}

function check() {
  const startMs = performance.timeOrigin + dueMs;
  const lateMs = performance.now() - dueMs;
  dueMs += lateMs + tickMs;
  if (lateMs > minPauseMs) append(`${new Date(startMs).toISOString()},${lateMs.toFixed(1)}\n`);
}

if (isMainThread) {
  append('');
  const timer = setInterval(check, tickMs);
  if (parse(process.argv[1] ?? '').name !== parse(import.meta.filename).name) timer.unref();
  process.on('exit', check);
}
