import test from 'ava';
import { readContention } from '../../../../src/lab/contention/contentions.js';
import { PauseTally } from '../../../../src/lab/run/contended/pause-tally.js';
import type { KeptEvent } from '../../../../src/lab/watch/recorder.js';

test('each pause counts once, and as a hit if its node was the last one elected', (t) => {
  const text = 'hog:10/~100@all';
  const events = [{ type: 'elected', node: 'n2', atMs: 250 }] as KeptEvent[];
  const tally = new PauseTally(readContention(`${text}+main:1/2`), 'n1', { events });
  const pause = (turn: number, dueMs: number) => ({
    text,
    turn,
    target: [`n${turn + 1}`],
    dueMs,
    fromMs: dueMs,
    untilMs: dueMs + 10,
    isOver: true,
  });
  tally.add([pause(0, 100), pause(1, 200)]);
  tally.add([
    pause(0, 100),
    pause(0, 300),
    pause(1, 200),
    pause(1, 400),
    { ...pause(0, 5), text: 'main:1/2' },
  ]);
  t.deepEqual([...tally.counts], [[text, { all: 4, onLeader: 2, longestMs: 10 }]]);
});
