/** Checks of a trace, for both engines. */
import type { EventOf } from '../../src/cluster/wait-for.js';
import type { ClusterEvent } from '../../src/runtime/supervision/events.js';

/** Returns the turns among these events. */
export function turnsIn(events: readonly ClusterEvent[]): EventOf<'turn'>[] {
  return events.filter((event) => event.type === 'turn');
}

/** Describes each turn that overlaps the previous one of its node, follows an uncounted gap, or has impossible times. */
export function defectsOf(turns: readonly EventOf<'turn'>[]): string[] {
  const defects: string[] = [];
  const latest = new Map<string, EventOf<'turn'>>();
  for (const turn of turns) {
    const { node, incarnation, number, omitted, arrivedMs, beganMs, endedMs } = turn;
    const key = `${node}#${incarnation}`;
    const previous = latest.get(key);
    latest.set(key, turn);
    if (arrivedMs > beganMs || beganMs > endedMs) defects.push(`turn ${number} of ${key} runs backwards`);
    if (previous === undefined) continue;
    if (beganMs < previous.endedMs) defects.push(`turn ${number} of ${key} overlaps`);
    if (number !== previous.number + omitted + 1) defects.push(`turn ${number} of ${key} follows a gap`);
  }
  return defects;
}
