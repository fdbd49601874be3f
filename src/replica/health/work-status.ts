/** The states of a replica's job, and why each makes the replica unwilling to lead. */
import { isCount, isRecord } from '../../base/guards.js';
import type { WorkStatus } from '../../runtime/supervision/events.js';

/** The text for `unwilling` in each state. */
export const unwillingReasons: Readonly<Record<WorkStatus['state'], string | null>> = {
  none: 'the service has not called `lead`',
  blocked: "the service's event loop has been blocked for longer than `hostPatienceMs`",
  stopping: 'the replica is stopping or transferring leadership',
  failed: 'a `lead` callback has thrown: call `lead` again, or restart the service',
  overdue: 'the job of an earlier term still runs: make it end when its signal has aborted',
  ended: 'the last `lead` call or `leadership()` loop has ended',
  running: null,
  returned: null,
  waiting: null,
};

/** The status of a replica that has just started. */
export const noWork: WorkStatus = {
  state: 'none',
  isRunning: false,
  unwilling: unwillingReasons.none,
  failures: 0,
  lastError: null,
};

/** Corrects the last status that a service reported before its event loop was blocked. */
export function whileBlocked(work: WorkStatus): WorkStatus {
  if (work.state === 'none') return work;
  return { ...work, state: 'blocked', isRunning: false, unwilling: unwillingReasons.blocked };
}

/** Validates the status from another process. Its texts still need sanitizing before display. */
export function isWorkStatus(value: unknown): value is WorkStatus {
  if (!isRecord(value)) return false;
  const { state, isRunning, unwilling, failures, lastError, ignored } = value;
  return (
    typeof state === 'string' &&
    Object.hasOwn(unwillingReasons, state) &&
    typeof isRunning === 'boolean' &&
    isCount(failures) &&
    (ignored === undefined ||
      (isRecord(ignored) && isCount(ignored['count']) && typeof ignored['lastError'] === 'string')) &&
    [unwilling, lastError].every((text) => text === null || typeof text === 'string')
  );
}
