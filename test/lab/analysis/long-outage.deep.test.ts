/** The work of an analysis grows in proportion to the outage. The test counts calls, so that it needs no timer. */
import test from 'ava';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startMeter } from '../../../bench/support/cost-meter.js';

const meter = await startMeter();
const { analysesOf, outages } = await import('../../../bench/support/outages.js');

async function callsOf(work: () => Promise<unknown>): Promise<Record<string, number>> {
  const counts = { messages: 0, bytes: 0, callsOf: {} };
  await meter(counts, work);
  return counts.callsOf;
}

const total = (calls: Record<string, number>): number => Object.values(calls).reduce((a, b) => a + b, 0);

for (const [name, outage] of Object.entries(outages))
  test.serial(`ten times the outage takes at most fifteen times the calls: ${name}`, async (t) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'electorate-outage-'));
    const short = await analysesOf(outage, 5000, folder.path);
    const long = await analysesOf(outage, 50_000, folder.path);
    for (const command of ['up', 'replay', 'explain'] as const) {
      const few = await callsOf(short[command]);
      const many = await callsOf(long[command]);
      const [[busiest] = []] = Object.entries(many).toSorted(([, a], [, b]) => b - a);
      t.true(total(few) > 0);
      t.true(
        total(many) <= 15 * total(few),
        `${command}: ${total(few)} to ${total(many)}, most in ${busiest}`,
      );
    }
  });
