/** The ways to lose a leader: the faults that a benchmark injects, and those that only a script can. */
import { faults, type FaultName, type LossName } from './faults.js';

type Loss = Pick<(typeof faults)[FaultName], 'verb' | 'leader'>;

/** The wording of each loss, and what it does to the leader. */
export const losses: Readonly<Record<LossName, Loss>> = {
  ...faults,
  restart: { verb: 'is restarted', leader: 'ended' },
  partition: { verb: 'is partitioned from the majority', leader: 'silent' },
  links: { verb: 'loses its quorum to faulty links', leader: 'silent' },
  'slow-disk': { verb: 'gets a slow disk', leader: 'heard' },
  burden: { verb: 'is put under load', leader: 'silent' },
  followers: { verb: 'loses its quorum to faulty followers', leader: 'heard' },
};

/** Names the phase before the campaign. Nobody detects a failure at a cold start, or if the leader gives way. */
export function firstPhaseName(fault: LossName | null): 'failure detection' | 'handover' | 'initial wait' {
  const leader = fault === null ? 'silent' : losses[fault].leader;
  if (leader === 'none') return 'initial wait';
  return leader === 'givesWay' ? 'handover' : 'failure detection';
}
