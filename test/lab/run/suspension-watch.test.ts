/** Tests in virtual time which pauses count as a suspension. */
import test from 'ava';
import { SuspensionWatch } from '../../../src/lab/run/suspension-watch.js';
import { FakeLoop } from '../../runtime/actor/fake-loop.js';

for (const [what, stallMs, signalAfterMs, lengthsMs] of [
  ['a stall with SIGCONT is a suspension', 27_000, 0, [27_000]],
  ['a suspension is found if timers run before its signal', 27_000, 150, [27_000]],
  ['starvation is no suspension', 27_000, null, []],
  ['a SIGCONT long after a stall is no suspension', 27_000, 1000, []],
  ['a short pause is no suspension', 200, 0, []],
] as const)
  test.serial(what, (t) => {
    const loop = new FakeLoop();
    let lostMs = 0;
    using watch = new SuspensionWatch({ nowMs: () => loop.nowMs() + lostMs, after: loop.after.bind(loop) });
    const seen: boolean[] = [];
    const look = (): void => watch.whenDecided(() => seen.push(watch.signal.aborted));
    look();
    t.deepEqual(seen, [false]);
    lostMs = stallMs;
    look();
    loop.advance(signalAfterMs ?? 1000);
    if (signalAfterMs !== null) process.emit('SIGCONT');
    t.deepEqual(seen, [false, lengthsMs.length > 0]);
    t.deepEqual(watch.lengthsMs, [...lengthsMs]);
  });

test.serial('many watches share one listener, and the last removes it', (t) => {
  const watches = Array.from({ length: 12 }, () => new SuspensionWatch(new FakeLoop()));
  for (const watch of watches) {
    t.is(process.listenerCount('SIGCONT'), 1);
    watch[Symbol.dispose]();
  }
  t.is(process.listenerCount('SIGCONT'), 0);
});
