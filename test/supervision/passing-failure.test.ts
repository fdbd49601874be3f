import test from 'ava';
import { isPassing } from '../../src/supervision/passing-failure.js';

test('a shortage, an I/O error and a held lock may pass, in the words of Node.js and of LevelDB', (t) => {
  for (const reason of [
    "ENFILE: file table overflow, open '/data/snapshot'",
    'ENOMEM: not enough memory, write',
    'Worker initialization failure: EAGAIN',
    'EIO: i/o error, fdatasync',
    'EDQUOT: disk quota exceeded, write',
    'IO error: /data/LOCK: Too many open files',
  ])
    t.true(isPassing(reason), reason);
  t.true(isPassing('another process has it open', 'storeLocked'));
});

test('a bug, a full heap, a missing permission and a damaged store do not pass', (t) => {
  t.false(isPassing('it threw: SERIOUS is not defined'));
  t.false(isPassing('Worker terminated due to reaching memory limit: JS heap out of memory'));
  t.false(isPassing('EACCES: permission denied, open', 'dataDirUnusable'));
  t.false(isPassing('`wal/000000000001.wal` is damaged at byte 4', 'storeLost'));
});

test("regression: the code of a state machine's own error is not taken for a failure of the disk", (t) => {
  for (const text of ['connect ETIMEDOUT', 'EIO: i/o error', 'ENOSPC'])
    t.false(isPassing(`its state machine died: ${text}`));
  t.true(isPassing('its state machine died: EMFILE: too many open files'));
});
