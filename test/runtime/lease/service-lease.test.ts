/** The leader lease (`Mandate`) as the service sees it. The tests control the clocks. */
import test, { type ExecutionContext } from 'ava';
import { ServiceLease } from '../../../src/runtime/lease/service-lease.js';
import { SharedLease } from '../../../src/runtime/lease/shared-lease.js';
import { readOffsets } from '../../../src/runtime/lease/suspension.js';
import { asTerm } from '../../../src/raft/brands.js';
import { FakeLoop } from '../actor/fake-loop.js';

const nowMs = (): number => 1_000;

function service(t: ExecutionContext, { hasUptime = true } = {}) {
  const machine = { sleptMs: 0, setMs: 0 };
  const clocks = {
    calendarMs: () => machine.sleptMs + machine.setMs,
    uptimeMs: () => (hasUptime ? machine.sleptMs : null),
  };
  const lease = new SharedLease(SharedLease.allocate());
  const loop = new FakeLoop(nowMs());
  const serviceLease = new ServiceLease({ loop, clocks, lease, hostPatienceMs: 60_000, confirm: () => {} });
  t.teardown(() => serviceLease.close());
  const offsets = readOffsets(clocks, nowMs);
  const begin = (term: number, lengthMs = 500) => {
    lease.grant(asTerm(term), nowMs() + lengthMs, lengthMs);
    serviceLease.begin(asTerm(term), offsets);
    return serviceLease.current;
  };
  return { machine, serviceLease, begin };
}

test('a mandate that arrives after the service has resigned from its term never begins, and the next one does', (t) => {
  const { begin, serviceLease } = service(t);
  serviceLease.end(asTerm(5), 'handedOver');
  t.is(begin(5), null);
  const mandate = begin(6);
  t.is(mandate?.term, asTerm(6));
  serviceLease.end(asTerm(6), 'handedOver');
  t.true(mandate?.signal.aborted);
  t.is(serviceLease.current, null);
});

for (const hostPatienceMs of [500, 4_000, 10_000])
  test(`a block counts from no sooner than its start, with hostPatienceMs ${hostPatienceMs}`, (t) => {
    const intervalMs = Math.min(1_000, hostPatienceMs / 4);
    for (const share of [0, 0.5, 0.99, 1.5]) {
      const lease = new SharedLease(SharedLease.allocate());
      const loop = new FakeLoop();
      const clocks = { calendarMs: () => 0, uptimeMs: () => 0 };
      const serviceLease = new ServiceLease({ loop, clocks, lease, hostPatienceMs, confirm: () => {} });
      loop.advance(share * intervalMs);
      loop.stall(hostPatienceMs);
      t.true(lease.hostBlockedMs(loop.nowMs()) <= hostPatienceMs);
      loop.stall(intervalMs + 1);
      t.true(lease.hostBlockedMs(loop.nowMs()) > hostPatienceMs);
      serviceLease.close();
    }
  });

test('a wall clock adjustment is not taken for a suspension, and does not hide one', (t) => {
  const { begin, machine } = service(t);
  const mandate = begin(1);
  for (const setMs of [60, 3_600_000, -5_000]) {
    machine.setMs = setMs;
    t.true(mandate?.isCurrent());
  }
  Object.assign(machine, { sleptMs: 60, setMs: -9_000 });
  t.false(mandate?.isCurrent());
  t.like(mandate?.signal.reason, { details: { reason: 'suspended' } });
});

test('without an uptime clock, a forward jump of the wall clock ends the mandate, and the reason names both possible causes', (t) => {
  const { begin, machine } = service(t, { hasUptime: false });
  const mandate = begin(1);
  machine.setMs = -5_000;
  t.true(mandate?.isCurrent());
  machine.setMs += 60;
  t.false(mandate?.isCurrent());
  t.regex(String(mandate?.signal.reason), /suspended.*clock was set/);
});

test('a system sleep of a tenth of the effective lease ends the mandate', (t) => {
  for (const [lengthMs, isCurrent] of [
    [500, true],
    [300, false],
  ] as const) {
    const { begin, machine } = service(t);
    const mandate = begin(1, lengthMs);
    machine.sleptMs = 40;
    t.is(mandate?.isCurrent(), isCurrent);
  }
});

test('a mandate does not begin if the machine slept after the leases were granted', (t) => {
  const { begin, machine } = service(t);
  machine.sleptMs = 5_000;
  t.is(begin(1), null);
});
