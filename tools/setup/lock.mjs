/**
 * Lets one process at a time install or build. Each contender creates `.build-PID.lock`, and backs off if it then sees
 * that of another live process. No two share a file, so removing the lock of a killed process cannot race.
 */
import { readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { removePath } from './held-files.mjs';

/** The holder renews its lock each second. An older one is abandoned, even if a new process has the same id. */
const expiryMs = 30_000;
/** This folder is a sibling of `dist`, so that the relative paths in source maps fit both. */
const staging = `.build-${process.pid}`;
const lock = `${staging}.lock`;

// By default, a signal skips the exit hooks.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(name, () => process.exit(128 + constants.signals[name]));

/** Calls `work` under the lock, with the path of a staging folder that is removed afterwards. */
export async function withLock(work) {
  process.on('exit', release);
  await acquire();
  const renewal = setInterval(renew, 1000);
  try {
    await work(staging);
  } finally {
    clearInterval(renewal);
    process.off('exit', release);
    release();
  }
}

async function acquire() {
  for (let attempt = 0; ; attempt += 1) {
    writeFileSync(lock, '');
    const others = readdirSync('.').filter(
      (name) => /^\.build-\d+(?:\.lock|\.cache)?$/u.test(name) && name !== lock,
    );
    const held = others.find(isHeld);
    if (held === undefined) return others.forEach(remove);
    remove(lock);
    if (attempt === 3) console.error(`Waiting for the build of process ${pidOf(held)}.`);
    await sleep(100 + Math.random() * 200);
  }
}

function isHeld(name) {
  const renewedMs = statSync(name, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return name.endsWith('.lock') && Date.now() - renewedMs < expiryMs && isOwnerAlive(name);
}

function isOwnerAlive(name) {
  try {
    return process.kill(pidOf(name), 0);
  } catch (error) {
    // The process of another user is alive, but cannot be signalled.
    return error.code === 'EPERM';
  }
}

function pidOf(name) {
  return Number(/\d+/u.exec(name)[0]);
}

function renew() {
  try {
    utimesSync(lock, new Date(), new Date());
  } catch {
    console.error('Another build took over while this one was suspended. Run the command again.');
    process.exit(1);
  }
}

function release() {
  [staging, `${staging}.cache`, lock].forEach(remove);
}

function remove(path) {
  try {
    removePath(path);
  } catch (error) {
    // The compiler of a killed build may still be writing. The next build removes its files.
    if (error.code !== 'ENOTEMPTY') throw error;
  }
}
