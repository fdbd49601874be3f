/** Says what the latency of the writes hides: attempts that failed, and time that passed in the client itself. */
import type { Run } from '../lab/result/run.js';
import { inMs } from '../base/text/format.js';
import { say, type Block } from './blocks.js';
import type { Contended } from './stress-cases.js';
import { counted } from './words.js';

/** The number of different errors that a report names. */
const maxErrors = 3;

/** The client's lateness matters from these times on, if it is also half of the latency. A busy machine causes less. */
const minLateMs = { p50Ms: 10, p99Ms: 100 } as const;

/** Names the commonest errors, each with the case that had the most failed attempts. */
export function failedAttemptWarnings(cases: readonly Contended[]): Block[] {
  const failing = cases
    .flatMap(({ name, runs }) => {
      const all = runs.flatMap(({ clients }) => clients ?? []);
      const [error] = all
        .flatMap(({ commonestError }) => commonestError ?? [])
        .toSorted((a, b) => b.count - a.count);
      const failed = all.reduce((sum, { failedAttempts = 0 }) => sum + failedAttempts, 0);
      const sent = all.reduce((sum, clients) => sum + clients.sent, 0);
      return error === undefined ? [] : { name, failed, sent, message: error.message };
    })
    .toSorted((a, b) => b.failed - a.failed);
  return failing
    .filter(({ message }, at) => failing.findIndex((each) => each.message === message) === at)
    .slice(0, maxErrors)
    .map(({ name, failed, sent, message }) =>
      say(
        `The client retried ${counted(failed, 'failed attempt')} for its ${counted(sent, 'write')} ${placeOf(name)}. The commonest error: ${message}`,
        'warning',
      ),
    );
}

/** Names the case in which the client was latest, if its write latency is mostly its own. */
export function latenessWarning(cases: readonly Contended[]): Block[] {
  const [worst] = cases
    // The loads of a cluster are meant to hit its process, in which the client runs too.
    .filter(({ system, contention }) => system !== null || contention === 'none')
    .flatMap((each) => each.runs.flatMap((run) => latenessOf(run).map((late) => ({ ...late, each }))))
    .toSorted((a, b) => b.lateMs - a.lateMs);
  if (worst === undefined) return [];
  const { each, statistic, lateMs, ms } = worst;
  const remedy = each.system === null ? '' : ", or make the adapter's `write` cheaper";
  const text = `The client fell behind ${placeOf(each.name)}: it sent its writes ${inMs(lateMs)} late at the ${statistic}, so the write ${statistic} of ${inMs(ms)} mostly measures the client. Raise \`--client-interval\`${remedy}.`;
  return [say(text, 'warning')];
}

function latenessOf({ clients }: Run): { statistic: string; lateMs: number; ms: number }[] {
  return (['p50Ms', 'p99Ms'] as const).flatMap((key) => {
    const [lateMs = 0, ms = 0] = [clients?.lateness?.[key], clients?.latency?.[key]];
    return lateMs >= Math.max(minLateMs[key], ms / 2) ? { statistic: key.slice(0, 3), lateMs, ms } : [];
  });
}

function placeOf(name: string): string {
  return name === 'none' ? 'without contention' : `(${name})`;
}
