/** Tests the group observer on stub groups, and the options that are rejected before anything starts. */
import { setTimeout } from 'node:timers/promises';
import test from 'ava';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { measureSystems } from '../../../src/lab/systems/measure.js';
import { GroupObserver } from '../../../src/lab/systems/group-observer.js';
import { testRequiring } from '../../support/requirements.js';

const { signal } = new AbortController();
const never = (): Promise<never> => new Promise(() => {});

test('a write that hangs at a dead leader blocks no later write, and is aborted', async (t) => {
  const signals: AbortSignal[] = [];
  const write = async (_: string, own: AbortSignal): Promise<void> => {
    if (signals.push(own) === 1) await never();
    t.false(signals[0]?.aborted);
  };
  await new GroupObserver({ leads: never, write }).firstWrite(['a'], signal);
  t.true(signals[0]?.aborted);
});

test('a successor became leader between its last negative and first positive poll, whatever other members do', async (t) => {
  let asked = 0;
  let ledMs = 0;
  const leads = async (id: string): Promise<boolean> => {
    if (id === 'a') await never();
    asked += 1;
    if (asked === 2) ledMs = sharedNowMs();
    if (asked === 3) throw new Error('An error is no denial');
    return asked > 3;
  };
  const { id, deniedMs, seenMs } = await new GroupObserver({ leads, write: never }).successor(
    ['a', 'b'],
    signal,
  );
  t.is(id, 'b');
  t.true(deniedMs !== null && deniedMs <= ledMs && ledMs < seenMs);
});

test('a group has not settled while a member rejects writes, two members lead, or the leader changes during the wait', async (t) => {
  // Each attempt to settle starts with a write through a, and checks the leader before and after its wait.
  const attempts = [['ab'], ['a', 'b'], ['b', 'b']];
  let attempt = -1;
  let asked = 0;
  let refusals = 2;
  const watch = new GroupObserver({
    leads: async (id) => {
      t.true(refusals < 0);
      return attempts[attempt]?.[asked++ < 2 ? 0 : 1]?.includes(id) === true;
    },
    write: async (id) => {
      if (id === 'a') [attempt, asked] = [attempt + 1, 0];
      if (id === 'b' && refusals-- > 0) throw new Error('down');
    },
  });
  t.is(await watch.settle(['a', 'b'], 1, signal), 'b');
  t.is(attempt, 2);
});

test('members are polled in turn, and not again while a poll is outstanding', async (t) => {
  let polled = '';
  const leads = async (id: string): Promise<boolean> => {
    polled += id;
    return id === 'a' ? await never() : polled.length === 5;
  };
  const { id } = await new GroupObserver({ leads, write: never }).successor(['a', 'b', 'c'], signal, 1);
  t.deepEqual([id, polled], ['c', 'abcbc']);
});

testRequiring('posix')('options that a system does not support are rejected by name', async (t) => {
  for (const [options, message] of [
    [{ cluster: { heartbeatMs: 31 } }, /`heartbeatMs` to be at most a fifth .* for etcd, got 31/u],
    [{ cluster: { heartbeatMs: 2.5 } }, /`heartbeatMs` to be whole/u],
    [{ cluster: { electionTimeoutMs: 50_005 } }, /at most 50000/u],
    [{ cluster: { electionTimeoutMs: 'adaptive' } }, /to be a number/u],
    [{ cluster: { rules: { exitNotice: true } } }, /`exitNotice` to be left out/u],
    [{ engine: 'simulation' }, /`engine` to be left out/u],
    [{ fault: 'isolate' }, /`fault` to be kill, crash, hang or transfer/u],
    [{ system: 'zookeeper' }, /electorate, etcd or the path/u],
    [{ system: 'dist/src/base/errors.js' }, /default export/u],
    [{ system: 'examples/redis-lock.js', fault: 'transfer' }, /cannot transfer leadership/u],
  ] as const)
    await t.throwsAsync(measureSystems([{ system: 'etcd', ...options }]), { code: 'invalidOption', message });
});

/** A member without an entry never replies. */
async function leadsFor(ms: number, replies: Record<string, boolean>): Promise<boolean> {
  const leads = async (id: string): Promise<boolean> => replies[id] ?? (await never());
  const members = { first: 'a', ids: ['a', 'b'], followsLeader: false };
  return (
    (await new GroupObserver({ leads, write: never }).leaderAt(sharedNowMs() + ms, members, signal)) === 'a'
  );
}

test('the wait for the moment of a fault ends on time without any reply, and early if the leader has changed', async (t) => {
  const beganMs = sharedNowMs();
  t.true(await leadsFor(30, { a: true, b: false }));
  t.true(sharedNowMs() >= beganMs + 30);
  t.true(await leadsFor(30, {}));
  t.false(await leadsFor(60_000, { a: false }));
  t.false(await leadsFor(60_000, { b: true }));
});

test('a fault that follows the leader hits the latest claimant, or nobody', async (t) => {
  for (const [replies, expected] of [
    [{ b: true }, 'b'],
    [{ a: true, b: true }, 'b'],
    [{ a: false, b: true }, 'b'],
    [{ a: false, b: false }, null],
    [{ b: false }, 'a'],
  ] as [Record<string, boolean>, string | null][]) {
    let polls = 0;
    const leads = async (id: string): Promise<boolean> => {
      polls += 1;
      return replies[id] ?? (await never());
    };
    const members = { first: 'a', ids: ['a', 'b'], followsLeader: true };
    const leader = await new GroupObserver({ leads, write: never }).leaderAt(
      sharedNowMs() + 30,
      members,
      signal,
    );
    // A stall can outlast the whole wait.
    t.is(leader, polls === 0 ? 'a' : expected, JSON.stringify(replies));
  }
});

test('regression: a leader that does not reply during its rest does not prolong the rest', async (t) => {
  // The first poll of the rest hangs. It follows one check of the leader and 40 polls that open connections.
  const signals: AbortSignal[] = [];
  let hasTimedOut = false;
  const leads = async (_: string, own: AbortSignal): Promise<boolean> => {
    if (signals.push(own) === 42) await never();
    hasTimedOut ||= signals[41]?.aborted === true;
    return true;
  };
  t.is(await new GroupObserver({ leads, write: async () => {} }).settle(['a'], 350, signal), 'a');
  t.false(hasTimedOut);
  t.is(signals.length, 43, 'only the final check follows a poll that is outstanding');
});

test('regression: a leader that is replaced while its reply is delayed does not pass for the only leader', async (t) => {
  let isReplaced = false;
  const leads = async (id: string): Promise<boolean> => {
    if (id === 'b') return isReplaced;
    if (isReplaced) return false;
    await setTimeout(60);
    isReplaced = true;
    return true;
  };
  t.is(await new GroupObserver({ leads, write: async () => {} }).serving(['a', 'b'], signal), 'b');
});

test('a group whose replies are all slow has a leader', async (t) => {
  const observer = new GroupObserver({ leads: (id) => setTimeout(60, id === 'a'), write: async () => {} });
  t.is(await observer.settle(['a', 'b'], 1, signal), 'a');
});
